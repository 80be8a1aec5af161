import { X509Certificate } from 'node:crypto';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { configMaps, secrets } from '@wherry/api';
import { loadKubeconfig } from '@wherry/client';
import {
  createCa,
  ensureClusterPki,
  ensureEtcdPki,
  ensureLeafCertificate,
  issue,
  type KeyPair,
  readKeyPair,
} from '@wherry/pki';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { type Cluster, startCluster } from '@wherry/harness/control-plane/simulated-cluster';
import { ensureBootstrapObjects } from '../../certs/bootstrap/bootstrap-objects.ts';
import { certificateUser, writeKubeconfig, writeKubeconfigs } from '../../host/kubeconfigs/kubeconfigs.ts';
import { type ClusterPaths, clusterPaths } from '../../host/paths.ts';
import { type CommandResult, runCommand } from '../../testing/run-command.ts';

const made = new Date('2026-01-01T00:00:00Z');
const later = new Date('2026-12-20T12:00:00Z');
let folder: string;
let paths: ClusterPaths;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'wherry-certs-'));
});
afterAll(() => rm(folder, { recursive: true }));
beforeEach(async () => {
  paths = clusterPaths(await mkdtemp(join(folder, 'home-')));
});

const certs = (...argv: string[]): Promise<CommandResult> =>
  runCommand(['certs', ...argv, '--home', paths.home], { folder, now: () => later });

async function makeControlPlane(): Promise<KeyPair> {
  const { ca } = await ensureClusterPki({ dir: paths.pki, dnsNames: ['a'], ipAddresses: ['192.0.2.1'], now: made });
  await ensureEtcdPki({ dir: paths.pki, commonName: 'a', dnsNames: ['a'], ipAddresses: ['192.0.2.1'], now: made });
  await writeKubeconfigs(paths, { ca, nodeName: 'a', servers: ['https://a:6443'], now: made });
  for (const name of ['controller-manager', 'scheduler', 'kubelet'])
    await ensureLeafCertificate(paths.pki, name, ca, made, { commonName: name, usages: ['server'] });
  return ca;
}

const contentOf = async (): Promise<Record<string, string>> => {
  const files = await readdir(paths.home, { recursive: true, withFileTypes: true });
  const names = files.filter((file) => file.isFile()).map((file) => join(file.parentPath, file.name));
  return Object.fromEntries(await Promise.all(names.map(async (path) => [path, await readFile(path, 'utf8')])));
};

test('all certificates and CAs of a control plane are listed with their expiration dates, like with kubeadm', async () => {
  await makeControlPlane();
  await rm(join(paths.pki, 'etcd/peer.crt'));
  await writeFile(join(paths.pki, 'front-proxy-client.crt'), 'damaged');
  const { out, code } = await certs('check-expiration');
  expect(code).toBe(0);
  const rows = out.split('\n').map((line) => line.trimEnd().replaceAll(/ {2,}/g, ' | '));
  const end = 'Jan 01, 2027 00:00 UTC | 11d';
  expect(rows).toEqual([
    'CERTIFICATE | EXPIRES | RESIDUAL TIME | CERTIFICATE AUTHORITY | EXTERNALLY MANAGED',
    `admin.kubeconfig | ${end} | ca | no`,
    `apiserver | ${end} | ca | no`,
    `apiserver-etcd-client | ${end} | etcd-ca | no`,
    `apiserver-kubelet-client | ${end} | ca | no`,
    `controller-manager | ${end} | ca | no`,
    `controller-manager.kubeconfig | ${end} | ca | no`,
    `etcd-healthcheck-client | ${end} | etcd-ca | no`,
    '!MISSING! etcd-peer',
    `etcd-server | ${end} | etcd-ca | no`,
    expect.stringMatching(/^!INVALID! front-proxy-client \| .*PEM/) as string,
    `kube-proxy.kubeconfig | ${end} | ca | no`,
    `kubelet | ${end} | ca | no`,
    `kubelet.kubeconfig | ${end} | ca | no`,
    `scheduler | ${end} | ca | no`,
    `scheduler.kubeconfig | ${end} | ca | no`,
    `super-admin.kubeconfig | ${end} | ca | no`,
    '',
    'CERTIFICATE AUTHORITY | EXPIRES | RESIDUAL TIME | EXTERNALLY MANAGED',
    'ca | Dec 30, 2035 00:00 UTC | 9y | no',
    'etcd-ca | Dec 30, 2035 00:00 UTC | 9y | no',
    'front-proxy-ca | Dec 30, 2035 00:00 UTC | 9y | no',
    '',
  ]);
});

test('renewed certificates keep their subjects and are valid for a year, and the CAs do not change', async () => {
  await makeControlPlane();
  const before = await contentOf();
  const { code, out, err } = await certs('renew', 'all');
  expect([code, err]).toEqual([0, '']);
  expect(out).toContain('the certificate for serving the Kubernetes API renewed\n');
  expect(out).toContain(
    'You must restart apiserver, controller-manager, kube-proxy, kubelet and scheduler on this host, so that they',
  );
  const after = await contentOf();
  expect(Object.keys(after).sort()).toEqual(Object.keys(before).sort());
  const same = Object.keys(after).filter((path) => after[path] === before[path]);
  expect(same.map((path) => path.slice(paths.home.length + 1)).sort()).toEqual([
    'pki/ca.crt',
    'pki/ca.key',
    'pki/etcd/ca.crt',
    'pki/etcd/ca.key',
    'pki/front-proxy-ca.crt',
    'pki/front-proxy-ca.key',
    'pki/sa.key',
    'pki/sa.pub',
  ]);
  const { config } = loadKubeconfig({ path: paths.adminKubeconfig });
  const admin = new X509Certificate(config.cert ?? '');
  expect(admin.subject).toBe('O=system:masters\nCN=kubernetes-admin');
  expect(admin.validToDate.toISOString()).toBe('2027-12-20T12:00:00.000Z');
  // `up` creates the kubeconfig from this key pair.
  expect((await readKeyPair(paths.pki, 'admin-client'))?.cert).toBe(config.cert);
  const serving = new X509Certificate(after[join(paths.pki, 'apiserver.crt')] ?? '');
  expect(serving.checkIP('192.0.2.1')).toBe('192.0.2.1');
  expect((await certs('check-expiration')).out).toMatch(/^apiserver +Dec 20, 2027 12:00 UTC +365d|1y/m);
});

test('one certificate can be renewed alone, without a restart if its user reads it each time', async () => {
  await makeControlPlane();
  const before = await contentOf();
  const { out } = await certs('renew', 'etcd-healthcheck-client');
  expect(out).toBe('the certificate for "wherry etcd" and liveness probes renewed\n');
  const after = await contentOf();
  const changed = Object.keys(after).filter((path) => after[path] !== before[path]);
  const name = join(paths.pki, 'etcd/healthcheck-client');
  expect(changed.sort()).toEqual([`${name}.crt`, `${name}.key`]);
});

test("without the CA's key, nothing is renewed, and the message explains who can renew it", async () => {
  await makeControlPlane();
  await rm(join(paths.pki, 'etcd/ca.key'));
  const before = await contentOf();
  const { out, code } = await certs('renew', 'etcd-server', 'kubelet-client-current');
  expect(code).toBe(0);
  expect(out.split('\n')).toEqual([
    "Detected external etcd-ca, the certificate for serving the store can't be renewed: the private key of etcd-ca is not on this host",
    "Detected external ca, the client certificate of the kubelet can't be renewed: the kubelet renews it automatically, after 70 to 90 % of its lifetime",
    '',
  ]);
  expect(await contentOf()).toEqual(before);
  expect((await certs('check-expiration')).out).toMatch(/^etcd-server .* etcd-ca +yes/m);
});

test('invalid requests are rejected with a reason', async () => {
  expect(await certs('check-expiration')).toMatchObject({
    code: 1,
    err: expect.stringContaining('does not belong to a cluster'),
  });
  await makeControlPlane();
  expect((await certs('renew')).err).toContain('specify "all", or the names of the certificates to renew');
  expect((await certs('renew', 'apiservr')).err).toContain(
    'unknown certificate "apiservr"; valid names are: all, admin',
  );
});

test('a damaged kubeconfig is written again before the renewal', async () => {
  await makeControlPlane();
  await writeFile(join(paths.config, 'scheduler.kubeconfig'), 'clusters: [');
  const { code, err, out } = await certs('renew', 'scheduler.kubeconfig', 'apiserver');
  expect([code, err]).toEqual([0, expect.stringContaining('scheduler.kubeconfig is damaged; written again')]);
  expect(out).toContain('the certificate for serving the Kubernetes API renewed');
});

test("certificates are uploaded for other control planes, and a worker's kube-proxy gets its certificate from the cluster", async () => {
  const names = ['certificatesigningrequest-approving-controller', 'certificatesigningrequest-signing-controller'];
  const cluster: Cluster = await startCluster({ nodes: 0, scheduler: false, controllers: { names } });
  await using _ = cluster;
  await makeControlPlane();
  await cluster.writeKubeconfig(join(paths.config, 'super-admin.kubeconfig'));
  expect((await certs('upload')).err).toContain('hosts can join only a cluster of "wherry init"');
  await cluster.client.resource(configMaps).create({ metadata: { name: 'cluster-info', namespace: 'kube-public' } });
  const { out, err } = await certs('upload');
  expect([out, err]).toEqual([expect.stringMatching(/^[0-9a-f]{64}\n$/), '']);
  const { data } = await cluster.client.resource(secrets).get('kubeadm-certs', { namespace: 'kube-system' });
  expect(Object.keys(data ?? {})).toContain('etcd-ca.key');

  paths = clusterPaths(await mkdtemp(join(folder, 'worker-')));
  const caPem = cluster.config.ca ?? '';
  await ensureBootstrapObjects(cluster.client, { clusterInfoServers: [cluster.url], caPem, configuration: {} });
  await mkdir(paths.pki, { recursive: true });
  await writeFile(join(paths.pki, 'ca.crt'), caPem);
  const node = await cluster.clientConfig('system:node:w', ['system:nodes']);
  const other = await issue(await createCa('before'), {
    commonName: 'system:kube-proxy',
    usages: ['client'],
    now: made,
  });
  writeKubeconfig(paths, 'kubelet', caPem, [cluster.url], certificateUser({ cert: node.cert!, key: node.key! }));
  writeKubeconfig(paths, 'kube-proxy', caPem, [cluster.url], certificateUser(other));
  const shown = (await certs('check-expiration')).out;
  expect(shown.split('\n').filter((line) => line.includes('MISSING'))).toEqual([]);
  expect(shown).toMatch(/^kube-proxy\.kubeconfig +Jan 01, 2027 00:00 UTC +11d +ca +yes/m);
  const renewed = await certs('renew', 'all');
  expect(renewed.out).toContain('the certificate embedded in the kubeconfig file for kube-proxy to use renewed\n');
  expect(renewed.out).toContain(
    "the certificate embedded in the kubeconfig file for the kubelet to use can't be renewed",
  );
  const { config } = loadKubeconfig({ path: join(paths.config, 'kube-proxy.kubeconfig') });
  expect(config.cert).not.toBe(other.cert);
  expect(new X509Certificate(config.cert ?? '').subject).toBe('CN=system:kube-proxy');

  await cluster.stop();
  const advice = { code: 1, err: expect.stringMatching(/does not work .*"wherry status"/) as string };
  expect(await certs('renew', 'kube-proxy.kubeconfig')).toMatchObject(advice);
  writeKubeconfig(paths, 'admin', caPem, [cluster.url], certificateUser(other));
  expect(await certs('upload')).toMatchObject(advice);
});
