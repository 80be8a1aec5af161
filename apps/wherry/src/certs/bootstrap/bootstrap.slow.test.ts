import { X509Certificate } from 'node:crypto';
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { configMaps, nodes, secrets } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { createCa, ensureClusterPki, ensureEtcdPki } from '@wherry/pki';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Cluster, startCluster } from '@wherry/harness/control-plane/simulated-cluster';
import { evaluateClocks } from '../../checks/host/check-clock.ts';
import type { ClockDifference } from '../../host/clock.ts';
import { withDefaults } from '../../config/cluster-configuration.ts';
import { ensureBootstrapObjects, publishRanges } from './bootstrap-objects.ts';
import { caCertHash } from './ca-cert-hash.ts';
import { downloadCertificates, generateCertificateKey, uploadCertificates } from './certificates-secret.ts';
import { discoverClusterInfo } from './discover.ts';
import { requestClientCertificate } from './request-client-certificate.ts';
import { createBootstrapToken, defaultBootstrapTokenGroup } from './token.ts';

let cluster: Cluster;
let ca: string;
let folder: string;
const server = () => cluster.url.replace('https://', '');
const pins = () => [caCertHash(ca)];
const limits = {
  ttlMs: 3_600_000,
  usages: ['signing', 'authentication'],
  groups: [defaultBootstrapTokenGroup],
  description: '',
};
const impatient = { signatureTimeoutMs: 1_500 };

beforeAll(async () => {
  const names = [
    'certificatesigningrequest-approving-controller',
    'certificatesigningrequest-signing-controller',
    'token-cleaner-controller',
    'bootstrap-signer-controller',
    'garbage-collector-controller',
  ];
  cluster = await startCluster({ nodes: 0, scheduler: false, controllers: { names } });
  ca = cluster.config.ca ?? '';
  folder = await mkdtemp(join(tmpdir(), 'wherry-bootstrap-'));
  const contents = { clusterInfoServers: [cluster.url], caPem: ca, configuration: { kind: 'ClusterConfiguration' } };
  await ensureBootstrapObjects(cluster.client, contents);
  // An interrupted `init` that is repeated calls the function again.
  await ensureBootstrapObjects(cluster.client, contents);
});
afterAll(async () => {
  await cluster.stop();
  await rm(folder, { recursive: true });
});

test('a new host verifies the cluster, and its kubelet and kube-proxy get certificates without manual approval', async () => {
  const token = await createBootstrapToken(cluster.client, limits);
  const clocks: ClockDifference[] = [];
  const checkClock = (clock: ClockDifference) => void clocks.push(clock);
  const found = await discoverClusterInfo({ server: server(), token, caCertHashes: pins(), checkClock });
  expect(found).toEqual({ caPem: ca, servers: [cluster.url] });
  expect(evaluateClocks(clocks)).toMatchObject([{ check: `clock of https://${server()}`, ok: true }]);
  await using joining = new RestClient({ servers: found.servers, ca: found.caPem, token });
  const commonName = 'system:node:new';
  const signerName = 'kubernetes.io/kube-apiserver-client-kubelet';
  const pair = await requestClientCertificate(joining, { commonName, organizations: ['system:nodes'], signerName });
  expect(new X509Certificate(pair.cert).subject).toBe('O=system:nodes\nCN=system:node:new');
  await using kubelet = new RestClient({ servers: found.servers, ca: found.caPem, ...pair });
  await kubelet.resource(nodes).create({ metadata: { name: 'new' }, spec: {} });
  const facts = await joining.resource(configMaps).get('wherry-config', { namespace: 'kube-system' });
  expect(facts.data?.['ClusterConfiguration']).toBe('kind: ClusterConfiguration\n');
  const proxy = await requestClientCertificate(joining, {
    commonName: 'system:kube-proxy',
    signerName: 'kubernetes.io/kube-apiserver-client',
  });
  expect(new X509Certificate(proxy.cert).subject).toBe('CN=system:kube-proxy');
});

test('a network add-on finds the ranges in kubeadm-config without a YAML parser', async () => {
  const networking = { podSubnet: 'fd00:1::/56,10.1.0.0/16', serviceSubnet: 'fd00:2::/112,10.2.0.0/16' };
  await publishRanges(cluster.client, withDefaults({ networking }));
  const { data } = await cluster.client.resource(configMaps).get('kubeadm-config', { namespace: 'kube-system' });
  expect(data?.['ClusterConfiguration']).toContain(`podSubnet: ${networking.podSubnet}\n`);
  expect(data?.['ClusterConfiguration']).toContain(`serviceSubnet: ${networking.serviceSubnet}\n`);
});

test('a bootstrap token grants only the permissions that a new host needs', async () => {
  const token = await createBootstrapToken(cluster.client, limits);
  await using joining = new RestClient({ servers: [cluster.url], ca, token });
  const refused = { status: { reason: 'Forbidden' } };
  await expect(joining.resource(secrets).list({ namespace: 'kube-system' })).rejects.toMatchObject(refused);
  await expect(joining.resource(configMaps).list({ namespace: 'kube-system' })).rejects.toMatchObject(refused);
  await expect(joining.resource(nodes).create({ metadata: { name: 'x' }, spec: {} })).rejects.toMatchObject(refused);
});

test('anonymous requests can read only cluster-info and the health endpoints', async () => {
  await using anonymous = new RestClient({ servers: [cluster.url], ca });
  const maps = anonymous.resource(configMaps);
  const { data } = await maps.get('cluster-info', { namespace: 'kube-public' });
  expect(Object.keys(data ?? {})).toContain('kubeconfig');
  expect(data?.['kubeconfig']).not.toContain('client-');
  await expect(anonymous.request({ method: 'GET', path: '/healthz' })).resolves.toBe('ok');
  await expect(anonymous.request({ method: 'GET', path: '/version' })).resolves.toHaveProperty('gitVersion');
  const closed = [
    '/api/v1/namespaces/kube-public/configmaps',
    '/api/v1/namespaces/kube-public/configmaps?watch=true',
    '/api/v1/namespaces/kube-public/configmaps/kube-root-ca.crt',
    '/api/v1/namespaces/kube-system/configmaps/wherry-config',
    '/api/v1/namespaces/kube-system/configmaps/cluster-info',
    '/api/v1/namespaces/kube-system/secrets/kubeadm-certs',
    '/api/v1/nodes',
    '/apis',
    '/metrics',
    '/openapi/v2',
  ];
  for (const path of closed) {
    const response = anonymous.request({ method: 'GET', path });
    await expect(response, path).rejects.toMatchObject({ status: { code: 403 } });
  }
  for (const method of ['PUT', 'PATCH', 'DELETE'] as const) {
    const path = '/api/v1/namespaces/kube-public/configmaps/cluster-info';
    const contentType = method === 'PATCH' ? 'application/merge-patch+json' : undefined;
    const response = anonymous.request({ method, path, contentType, body: { data: {} } });
    await expect(response, method).rejects.toMatchObject({ status: { code: 403 } });
  }
});

test('a wrong CA certificate hash ends the discovery at once', async () => {
  const token = await createBootstrapToken(cluster.client, limits);
  const wrong = caCertHash((await createCa('other')).cert);
  await expect(discoverClusterInfo({ server: server(), token, caCertHashes: [wrong] })).rejects.toThrow(
    `cluster CA found in cluster-info ConfigMap is invalid: public key ${caCertHash(ca)} is not pinned`,
  );
  await expect(discoverClusterInfo({ server: server(), token, caCertHashes: [] })).rejects.toThrow('can be unsafe');
  await expect(discoverClusterInfo({ server: server(), token, caCertHashes: ['sha1:00'] })).rejects.toThrow(
    'unknown hash format "sha1"',
  );
  await expect(
    discoverClusterInfo({ server: server(), token, caCertHashes: [], unsafeSkipCaVerification: true }),
  ).resolves.toHaveProperty('caPem', ca);
});

test('the error messages distinguish unknown and expired tokens from wrong ones', async () => {
  const options = { server: server(), caCertHashes: pins(), ...impatient };
  await expect(discoverClusterInfo({ ...options, token: 'aaaaaa.0123456789abcdef' })).rejects.toThrow(
    'could not find a JWS signature in the cluster-info ConfigMap for token ID "aaaaaa"',
  );
  const token = await createBootstrapToken(cluster.client, { ...limits, ttlMs: 1_000 });
  await cluster.waitFor(
    secrets,
    { namespace: 'kube-system', name: `bootstrap-token-${token.slice(0, 6)}` },
    (secret) => secret === undefined,
  );
  await expect(discoverClusterInfo({ ...options, token })).rejects.toThrow(
    'the token is invalid for this cluster or it has expired',
  );
  await using late = new RestClient({ servers: [cluster.url], ca, token });
  await expect(late.request({ method: 'GET', path: '/api' })).rejects.toMatchObject({ status: { code: 401 } });
  const other = await createBootstrapToken(cluster.client, limits);
  // The cluster has signed cluster-info with the token by now.
  await discoverClusterInfo({ server: server(), caCertHashes: pins(), token: other, signatureTimeoutMs: 20_000 });
  const forged = `${other.slice(0, 6)}.${'0'.repeat(16)}`;
  await expect(discoverClusterInfo({ ...options, token: forged })).rejects.toThrow(
    "failed to verify JWS signature of received cluster info object, can't trust this API Server",
  );
  await expect(discoverClusterInfo({ ...options, token: 'ABC.def' })).rejects.toThrow(
    'the bootstrap token was not of the form',
  );
});

test('a token without the usage "signing" cannot be used for discovery', async () => {
  const token = await createBootstrapToken(cluster.client, { ...limits, usages: ['authentication'] });
  await expect(discoverClusterInfo({ server: server(), token, caCertHashes: pins(), ...impatient })).rejects.toThrow(
    'could not find a JWS signature',
  );
});

test('the discovery fails after a time limit if the server does not respond', async () => {
  const options = { token: 'aaaaaa.0123456789abcdef', caCertHashes: pins(), timeoutMs: 1_500 };
  const startMs = performance.now();
  await expect(discoverClusterInfo({ ...options, server: '127.0.0.1:1' })).rejects.toThrow(
    "couldn't validate the identity of the API Server: failed to request the cluster-info ConfigMap",
  );
  expect(performance.now() - startMs).toBeLessThan(20_000);
});

test('an existing token is rejected, except when an interrupted init is repeated', async () => {
  const token = await createBootstrapToken(cluster.client, { ...limits, description: 'first' });
  await expect(createBootstrapToken(cluster.client, { ...limits, token })).rejects.toThrow(
    `a token with id "${token.slice(0, 6)}" already exists`,
  );
  await createBootstrapToken(cluster.client, { ...limits, token, replace: true, description: 'second' });
  const name = `bootstrap-token-${token.slice(0, 6)}`;
  const { data } = await cluster.client.resource(secrets).get(name, { namespace: 'kube-system' });
  expect(Buffer.from(data?.['description'] ?? '', 'base64').toString()).toBe('second');
  await expect(createBootstrapToken(cluster.client, { ...limits, usages: ['cooking'] })).rejects.toThrow(
    'invalid usages: cooking, valid usage options: authentication, signing',
  );
  await expect(createBootstrapToken(cluster.client, { ...limits, groups: ['system:masters'] })).rejects.toThrow(
    'bootstrap group "system:masters" is invalid',
  );
});

test('encrypted certificates are shared between control planes and deleted with their token', async () => {
  const [from, to] = [join(folder, 'first'), join(folder, 'second')];
  const now = new Date();
  await ensureClusterPki({ dir: from, dnsNames: ['a'], ipAddresses: ['127.0.0.1'], now });
  await ensureEtcdPki({ dir: from, commonName: 'a', dnsNames: ['a'], ipAddresses: [], now });
  const key = generateCertificateKey();
  const id = (await createBootstrapToken(cluster.client, limits)).slice(0, 6);
  await uploadCertificates(cluster.client, from, generateCertificateKey(), id);
  await uploadCertificates(cluster.client, from, key);
  await expect(downloadCertificates(cluster.client, to, generateCertificateKey())).rejects.toThrow(
    'error decrypting secret data with provided key',
  );
  await expect(downloadCertificates(cluster.client, to, 'abc')).rejects.toThrow('not hexadecimal');
  await expect(downloadCertificates(cluster.client, to, 'abcd')).rejects.toThrow('has 2 bytes, but must have 32');
  await expect(stat(to)).rejects.toThrow('ENOENT');
  const token = await createBootstrapToken(cluster.client, limits);
  await using joining = new RestClient({ servers: [cluster.url], ca, token });
  await downloadCertificates(joining, to, key);
  await downloadCertificates(joining, to, key);
  for (const file of ['ca.key', 'ca.crt', 'sa.pub', 'sa.key', 'etcd/ca.key', 'front-proxy-ca.crt'])
    expect(await readFile(join(to, file), 'utf8')).toBe(await readFile(join(from, file), 'utf8'));
  expect((await stat(join(to, 'etcd/ca.key'))).mode & 0o777).toBe(0o600);
  await expect(stat(join(to, 'apiserver.crt'))).rejects.toThrow('ENOENT');
  await writeFile(join(to, 'sa.pub'), 'other');
  await expect(downloadCertificates(joining, to, key)).rejects.toThrow('sa.pub belongs to another cluster');
  const secretReference = { namespace: 'kube-system', name: 'kubeadm-certs' };
  const secret = await cluster.client.resource(secrets).get(secretReference.name, secretReference);
  const owner = secret.metadata.ownerReferences?.[0]?.name ?? '';
  await cluster.client.resource(secrets).delete(owner, { namespace: 'kube-system' });
  await cluster.waitFor(secrets, secretReference, (found) => found === undefined);
  await expect(downloadCertificates(joining, to, key)).rejects.toThrow('This Secret might have expired');
});
