import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { customResourceDefinitions, deployments } from '@wherry/api';
import { afterEach, beforeEach, expect, test } from 'vitest';
import {
  gatewayDefinitionsManifest,
  smallGatewayDefinitions,
  toManifest,
} from '@wherry/harness/control-plane/gateway-definitions';
import { type Cluster, startCluster } from '@wherry/harness/control-plane/simulated-cluster';
import { Progress } from '../../host/progress.ts';
import { runCommand } from '../../testing/run-command.ts';
import { readAddOnRecords } from '../add-on-record.ts';
import { keepAddOnsCurrent } from '../keep-add-ons-current.ts';
import { releaseOf } from './definition-plan.ts';
import { pinnedRelease } from './install-definitions.ts';
import { gatewayGroup, gateways } from './resources.ts';

const inSystem = { namespace: 'kube-system' };
const progress = new Progress(new PassThrough().resume() as unknown as NodeJS.WriteStream);

let cluster: Cluster;
let folder: string;
let env: Record<string, string>;
/** Serves the definitions. As the proxy of the commands, it also keeps them from reaching the Internet. */
let mirror: http.Server;
let mirrorUrl: string;
beforeEach(async () => {
  cluster = await startCluster({ nodes: 0, scheduler: false, controllers: false });
  folder = await mkdtemp(join(tmpdir(), 'wherry-gateway-'));
  mirror = http.createServer(({ url }, response) => response.end(url === '/real' ? gatewayDefinitionsManifest() : ''));
  await once(mirror.listen(0, '127.0.0.1'), 'listening');
  mirrorUrl = `http://127.0.0.1:${(mirror.address() as AddressInfo).port}`;
  env = { KUBECONFIG: await cluster.writeKubeconfig(join(folder, 'config')), HTTPS_PROXY: mirrorUrl };
});
afterEach(async () => {
  mirror.close();
  await cluster.stop();
  await rm(folder, { recursive: true });
});

const wherry = (...argv: string[]) => runCommand(argv, { folder, env });
const enable = (...flags: string[]) => wherry('addon', 'enable', 'gateway', '--timeout=0', ...flags);
const update = () => keepAddOnsCurrent(cluster.client, { names: ['ingress', 'gateway'], progress });

async function fileWith(text: string): Promise<string> {
  await writeFile(join(folder, 'file.yaml'), text);
  return 'file.yaml';
}

async function enableRelease(release: string, ...flags: string[]) {
  return enable('--definitions', await fileWith(toManifest(smallGatewayDefinitions(release))), ...flags);
}

async function installedReleases(): Promise<string[]> {
  const { items } = await cluster.client.resource(customResourceDefinitions).list();
  return [...new Set(items.filter(({ spec }) => spec.group === gatewayGroup).map(releaseOf))];
}

async function hasProvider(): Promise<boolean | undefined> {
  const { spec } = await cluster.client.resource(deployments).get('traefik', inSystem);
  return spec.template.spec?.containers[0]?.args?.includes('--providers.kubernetesgateway=true');
}

test('Traefik has the provider only while the add-on is enabled, and the objects of users outlive the add-on', async () => {
  await wherry('addon', 'enable', 'ingress', '--timeout=0');
  expect(await hasProvider()).toBe(false);
  expect(await enable('--definitions', await fileWith(gatewayDefinitionsManifest()))).toEqual({
    code: 0,
    out: expect.stringMatching(/^definitions of Gateway API v1\S+ installed\nadd-on gateway enabled\n$/),
    err: '',
  });
  expect((await update()).flatMap(({ messages }) => messages)).toEqual([]);
  expect(await hasProvider()).toBe(true);
  const mine = { apiVersion: 'gateway.networking.k8s.io/v1', metadata: { name: 'mine', namespace: 'default' } };
  const listeners = [{ name: 'web', protocol: 'HTTP', port: 8000 }];
  const objects = [
    { ...mine, kind: 'Gateway', spec: { gatewayClassName: 'traefik', listeners } },
    { ...mine, kind: 'HTTPRoute', spec: { parentRefs: [{ name: 'mine' }] } },
  ];
  await wherry('create', '-f', await fileWith(toManifest(objects)));
  const status = JSON.stringify({ status: { addresses: [{ value: '192.0.2.1' }] } });
  await wherry('patch', 'gateway/mine', '--subresource=status', '--type=merge', '-p', status);

  expect((await wherry('addon', 'disable', 'ingress')).err).toContain('disable gateway first');
  expect(await wherry('addon', 'disable', 'gateway')).toEqual({
    code: 0,
    out: 'add-on gateway disabled\n',
    err: 'Warning: Gateway default/mine is no longer served\n',
  });
  expect(await hasProvider()).toBe(false);
  const left = await wherry('get', 'gatewayclasses,gateways,httproutes', '-A', '-o', 'name');
  expect(left.out).toBe('gateway.gateway.networking.k8s.io/mine\nhttproute.gateway.networking.k8s.io/mine\n');
  expect((await wherry('get', 'gateway/mine', '-o', 'jsonpath={.status.addresses}')).out).toBe('');
  // The definitions are there, so nothing is downloaded.
  expect(await enable()).toEqual({ code: 0, out: 'add-on gateway enabled\n', err: '' });
});

test('changes of a user to the default Gateway are kept', async () => {
  await enable('--definitions', await fileWith(gatewayDefinitionsManifest()));
  const patch = [
    { op: 'replace', path: '/spec/listeners/0/allowedRoutes/namespaces/from', value: 'Same' },
    { op: 'add', path: '/spec/listeners/-', value: { name: 'b', protocol: 'HTTP', port: 8000, hostname: 'b.test' } },
  ];
  const resource = cluster.client.resource(gateways);
  const { spec } = await resource.patch('traefik', patch, { type: 'json', fieldManager: 'me', ...inSystem });
  expect((await update()).flatMap(({ messages }) => messages)).toEqual([
    'Gateway kube-system/traefik: kept .spec.listeners[name="web"].allowedRoutes.namespaces.from as it is, because it was changed by "me"',
  ]);
  expect((await resource.get('traefik', inSystem)).spec).toEqual(spec);
});

test('definitions are upgraded, and never downgraded', async () => {
  await enableRelease('v1.5.1');
  expect((await enableRelease('v1.6.0')).out).toContain('definitions of Gateway API v1.6.0 installed');
  expect(await enableRelease('v1.5.1')).toEqual({
    code: 0,
    out: 'add-on gateway enabled\n',
    err: expect.stringContaining('is kept, because its release v1.6.0 is newer than v1.5.1'),
  });
  expect(await installedReleases()).toEqual(['v1.6.0']);
});

test('older definitions of other software are upgraded only with --force-conflicts', async () => {
  const old = await fileWith(toManifest(smallGatewayDefinitions('v1.2.0').slice(2, 5)));
  await wherry('apply', '--server-side', '--field-manager=helm', '-f', old);
  expect((await enableRelease('v1.5.1')).err).toContain('has the release v1.2.0, which "helm" installed');
  expect(await installedReleases()).toEqual(['v1.2.0']);
  expect((await enableRelease('v1.5.1', '--force-conflicts')).code).toBe(0);
  expect(await installedReleases()).toEqual(['v1.5.1']);
});

test('an update after the deletion of a definition removes the provider, and names the remedy', async () => {
  await enableRelease('v1.5.1');
  await wherry('delete', 'crd', 'tlsroutes.gateway.networking.k8s.io');
  expect(await update()).toMatchObject([
    { state: 'updated' },
    { state: 'failed', messages: [expect.stringContaining('install them with "wherry addon enable gateway"')] },
  ]);
  expect(await hasProvider()).toBe(false);
  await wherry('delete', 'crd', '--all');
  expect(await wherry('addon', 'disable', 'gateway')).toEqual({ code: 0, out: 'add-on gateway disabled\n', err: '' });
});

test('Traefik gets no provider if the GatewayClass belongs to other software', async () => {
  await wherry('create', '-f', await fileWith(toManifest(smallGatewayDefinitions())));
  await wherry('wait', 'crd', '--all', '--for=condition=Established');
  const kind = { apiVersion: 'gateway.networking.k8s.io/v1', kind: 'GatewayClass' };
  await wherry('create', '-f', await fileWith(toManifest([{ ...kind, metadata: { name: 'traefik' }, spec: {} }])));
  expect((await enable()).err).toContain('GatewayClass traefik already exists and does not belong to the add-on');
  await update();
  expect(await hasProvider()).toBe(false);
});

test('a wrong file, a wrong checksum and a missing network change nothing', async () => {
  const refusal = async (source: string): Promise<string> => (await enable('--definitions', source)).err;
  const definitions = smallGatewayDefinitions();
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'a' } };
  expect(await refusal('absent.yaml')).toContain('error reading absent.yaml');
  expect(await refusal(await fileWith('a: ['))).toContain('error parsing file.yaml');
  expect(await refusal(await fileWith('<html>'))).toContain('document 1 of file.yaml is not part of Gateway API');
  expect(await refusal(await fileWith(toManifest([...definitions, secret])))).toContain('document 8 of file.yaml');
  expect(await refusal(await fileWith(toManifest(definitions.slice(0, 6))))).toContain('does not define tlsroutes');
  expect(await refusal(`${mirrorUrl}/other`)).toContain(`instead of ${pinnedRelease.sha256}`);
  await once(mirror.close(), 'close');
  expect(await refusal(mirrorUrl)).toMatch(/this host seems to be offline[^]*--definitions=standard-install.yaml/);
  expect((await wherry('addon', 'enable', 'dns', '--definitions=a')).err).toContain('only for the add-on gateway');
  const recordOf = await readAddOnRecords(cluster.client);
  expect([await installedReleases(), recordOf('gateway').enabled, recordOf('ingress').enabled]).toEqual([
    [],
    undefined,
    undefined,
  ]);
});

test.runIf(process.env['WHERRY_GATEWAY_API'])('the file of the pinned release has the pinned checksum', async () => {
  const { out, err } = await enable('--definitions', `${mirrorUrl}/real`);
  expect(err + out).toBe(`definitions of Gateway API ${pinnedRelease.version} installed\nadd-on gateway enabled\n`);
});
