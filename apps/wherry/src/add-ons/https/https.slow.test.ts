import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { configMaps, deployments, secrets } from '@wherry/api';
import { acmeRecordOf, ingressCertificates } from '@wherry/api/ingress-certificates';
import { type Cluster, startCluster } from '@wherry/harness/control-plane/simulated-cluster';
import { createCa } from '@wherry/pki';
import { beforeEach, expect, test } from 'vitest';
import { type CommandResult, runCommand } from '../../testing/run-command.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { readAddOnRecords } from '../add-on-record.ts';
import { keepAddOnsCurrent } from '../keep-add-ons-current.ts';

const { namespace, name, credentialsName } = ingressCertificates;
const email = '--acme-email=me@example.com';
const dns = ['--acme-dns-provider=rfc2136', '--acme-dns-domains=Example.com.,*.example.com'];
const success = { code: 0, err: '' };

let cluster: Cluster;
let folder: string;
let enable: (...flags: string[]) => Promise<CommandResult>;
beforeEach(async () => {
  cluster = await startCluster({ nodes: 0, scheduler: false, controllers: false });
  folder = temporaryFolder();
  const kubeconfig = await cluster.writeKubeconfig(join(folder, 'config'));
  const command = ['addon', 'enable', 'ingress', '--timeout=0', `--kubeconfig=${kubeconfig}`];
  enable = (...flags) => runCommand([...command, ...flags], { folder });
  return () => cluster.stop();
});

const settings = async () => acmeRecordOf(await cluster.client.resource(configMaps).get(name, { namespace })).settings;
const workloads = async () => (await cluster.client.resource(deployments).list()).items.map(({ spec }) => spec);

test('an upgrade and later commands keep the settings, and replace no pod', async () => {
  await cluster.client.resource(secrets).create({ metadata: { name: credentialsName, namespace } });
  expect(await enable(email, '--redirect-http', ...dns)).toMatchObject(success);
  const before = await workloads();
  expect(await keepAddOnsCurrent(cluster.client, { names: ['ingress'] })).toMatchObject([{ messages: [] }]);
  expect(await enable('--acme-dns-resolvers=192.0.2.1,2001:db8::1,ns.test:5353')).toMatchObject(success);
  expect(await workloads()).toEqual(before);
  expect((await settings())?.dns).toEqual({
    provider: 'rfc2136',
    domains: ['example.com', '*.example.com'],
    resolvers: ['192.0.2.1:53', '[2001:db8::1]:53', 'ns.test:5353'],
  });
});

test('turning HTTPS off gives the add-on its first state', async () => {
  await enable();
  const plain = await workloads();
  await enable(email, '--redirect-http');
  expect(await workloads()).toHaveLength(2);
  expect((await enable('--acme-email=')).err).toContain('turn that off with --redirect-http=false');
  expect(await enable('--redirect-http=false')).toMatchObject(success);
  expect(await workloads()).toEqual(plain);
});

test('only the certificates of a file are stored, and only for their server', async () => {
  const { cert, key } = await createCa('private');
  const file = join(folder, 'ca.pem');
  writeFileSync(file, `\uFEFF${key}\n${cert}`.replaceAll('\n', '\r\n'));
  await enable(email, '--acme-server=https://ca.test/dir', `--acme-ca-file=${file}`);
  await enable();
  expect((await settings())?.ca?.trim()).toBe(cert.trim());
  await enable('--acme-server=');
  expect(await settings()).not.toHaveProperty('ca');
});

test('bad flags change nothing', async () => {
  const cases = {
    'is not an e-mail address': ['--acme-email=me'],
    '--acme-server needs --acme-email': ['--acme-server=https://ca.test'],
    'must be an https URL': [email, '--acme-server=http://ca.test'],
    'without a user name': [email, '--acme-server=https://me:secret@ca.test'],
    'has no certificate in PEM format': [email, `--acme-ca-file=${join(folder, 'config')}`],
    '--acme-dns-domains needs --acme-dns-provider': [email, dns[1]!],
    'needs the names to order': [email, dns[0]!],
    '"*.*.test" is not a name': [email, ...dns, '--acme-dns-domains=*.*.test'],
    '"udp://a" is not an address': [email, ...dns, '--acme-dns-resolvers=udp://a'],
    'create secret generic acme-dns-credentials': [email, ...dns],
  };
  for (const [message, flags] of Object.entries(cases))
    expect(await enable(...flags)).toMatchObject({ code: 1, err: expect.stringContaining(message) });
  expect((await readAddOnRecords(cluster.client))('ingress')).toEqual({});
});

test('the command names the arguments that a changed Traefik lacks', async () => {
  const addArgument = (value: unknown) => {
    const patch = [{ op: 'add', path: '/spec/template/spec/containers/0/args/-', value }];
    return cluster.client.resource(deployments).patch('traefik', patch, { type: 'json', namespace });
  };
  await enable();
  await addArgument('--accesslog=true');
  const { code, err } = await enable('--redirect-http');
  expect(code).toBe(1);
  for (const argument of /add (.+) to them/.exec(err)![1]!.split(' ')) await addArgument(argument);
  expect(await enable()).toMatchObject({ code: 0 });
});
