import { once } from 'node:events';
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { createConnection, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from 'node:tls';
import { certificateSigningRequests, clusterRoleBindings, nodes, secrets } from '@wherry/api';
import { RestClient, clusterEntryOf, loadKubeconfig } from '@wherry/client';
import { createCa, issue } from '@wherry/pki';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { startCluster, type Cluster } from '@wherry/harness/control-plane/simulated-cluster';
import { eventually } from '@wherry/harness/wait';
import { KubeletServer, type KubeletServerOptions } from '../server/server.ts';
import { CertificateFiles } from './certificate-files.ts';
import { openClientCredentials, type ClientCredentialsOptions } from './client-credentials.ts';
import { keepServingCertificateRenewed, findServingCertificate } from './serving-renewal.ts';

const token = 'abcdef.0123456789abcdef';
const signers = ['certificatesigningrequest-approving-controller', 'certificatesigningrequest-signing-controller'];
const quiet = { nodes: 0, scheduler: false };
const yearMs = 365 * 86_400_000;
let cluster: Cluster;
/** A cluster whose certificates expire after two seconds. */
let shortLivedCluster: Cluster;
let folder: string;
let dir: string;
let stop: AbortController;
const messages: string[] = [];
const note = (_: object, message = ''): void => void messages.push(message);
const log = { debug: note, info: note, warn: note, error: note };

beforeAll(async () => {
  [cluster, shortLivedCluster] = await Promise.all([
    startCluster({ ...quiet, controllers: { names: signers } }),
    startCluster({ ...quiet, controllers: { names: signers, clusterSigningDuration: 2_000 } }),
  ]);
  await Promise.all([allowJoining(cluster), allowJoining(shortLivedCluster)]);
  folder = await mkdtemp(join(tmpdir(), 'wherry-kubelet-bootstrap-'));
});
afterAll(async () => {
  await Promise.all([cluster.stop(), shortLivedCluster.stop()]);
  await rm(folder, { recursive: true });
});
beforeEach(async () => {
  dir = await mkdtemp(join(folder, 'host-'));
  stop = new AbortController();
  messages.length = 0;
});
afterEach(() => stop.abort());

/** Creates the token and the permissions for joining nodes, like `wherry init`. */
async function allowJoining({ client }: Cluster): Promise<void> {
  const apiGroup = 'rbac.authorization.k8s.io';
  const approval = 'system:certificates.k8s.io:certificatesigningrequests';
  const bindings: [role: string, group: string][] = [
    ['system:node-bootstrapper', 'system:bootstrappers:test'],
    [`${approval}:nodeclient`, 'system:bootstrappers:test'],
    [`${approval}:selfnodeclient`, 'system:nodes'],
  ];
  for (const [name, group] of bindings)
    await client.resource(clusterRoleBindings).create({
      metadata: { name: `test:${name}` },
      roleRef: { apiGroup, kind: 'ClusterRole', name },
      subjects: [{ apiGroup, kind: 'Group', name: group }],
    });
  const [id, secret] = token.split('.');
  const data = {
    'token-id': id,
    'token-secret': secret,
    'usage-bootstrap-authentication': 'true',
    'auth-extra-groups': 'system:bootstrappers:test',
  };
  await client.resource(secrets).create({
    metadata: { name: `bootstrap-token-${id}`, namespace: 'kube-system' },
    type: 'bootstrap.kubernetes.io/token',
    data: Object.fromEntries(Object.entries(data).map(([key, text]) => [key, Buffer.from(text!).toString('base64')])),
  });
}

async function writeBootstrap(
  { config }: Pick<Cluster, 'config'>,
  servers: readonly string[] = config.servers,
  tokenInFile = token,
) {
  const ca = Buffer.from(config.ca ?? '').toString('base64');
  const path = join(dir, 'bootstrap.kubeconfig');
  const file = {
    clusters: [
      {
        name: 'c',
        cluster: { ...clusterEntryOf(servers), 'certificate-authority-data': ca, 'proxy-url': config.proxyUrl },
      },
    ],
    users: [{ name: 'u', user: { token: tokenInFile } }],
    contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
    'current-context': 'x',
  };
  await writeFile(path, JSON.stringify(file));
  return path;
}

const optionsOf = (given: Partial<ClientCredentialsOptions> = {}): ClientCredentialsOptions => ({
  kubeconfig: join(dir, 'kubelet.kubeconfig'),
  bootstrapKubeconfig: join(dir, 'bootstrap.kubeconfig'),
  rotate: true,
  files: new CertificateFiles(join(dir, 'pki'), 'kubelet-client'),
  nodeName: 'n1',
  log,
  now: Date.now,
  maxSleepMs: 20,
  ...given,
});
const requestsOf = async ({ client }: Cluster) =>
  (await client.resource(certificateSigningRequests).list()).items.map(({ metadata }) => metadata.name);

test('a new node gets its certificate with a bootstrap token, and uses it again at the next start', async () => {
  await writeBootstrap(cluster);
  const first = await openClientCredentials(optionsOf(), stop.signal);
  await using client = new RestClient(first.config);
  await client.resource(nodes).create({ metadata: { name: 'n1' }, spec: {} });
  const { raw } = loadKubeconfig({ path: join(dir, 'kubelet.kubeconfig') });
  const current = join(dir, 'pki/kubelet-client-current.pem');
  expect(raw.users).toEqual([{ name: 'default', user: { 'client-certificate': current, 'client-key': current } }]);
  expect(await readFile(join(dir, 'kubelet.kubeconfig'), 'utf8')).not.toContain(token);
  const asked = await requestsOf(cluster);
  await rm(join(dir, 'bootstrap.kubeconfig'));
  const second = await openClientCredentials(optionsOf(), stop.signal);
  expect(second.config.cert).toBe(first.config.cert);
  expect(await requestsOf(cluster)).toEqual(asked);
});

test('a new node keeps using the proxy of its bootstrap kubeconfig', async () => {
  const { hostname, port } = new URL(cluster.config.servers[0]!);
  await using proxy = createServer().on('connect', (_request, socket) => {
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    const upstream = createConnection(Number(port), hostname).on('error', () => socket.destroy());
    socket.on('error', () => upstream.destroy());
    socket.pipe(upstream).pipe(socket);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const proxyUrl = `http://me:secret@127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  await writeBootstrap({ config: { ...cluster.config, proxyUrl } });
  const options = optionsOf({ nodeName: 'behind-proxy' });
  const { config } = await openClientCredentials(options, stop.signal);
  expect(config.proxyUrl).toBe(proxyUrl);
  expect((await stat(options.kubeconfig)).mode & 0o777).toBe(0o600);
});

test('a certificate is renewed before it expires, and the existing client uses the new one', async () => {
  await writeBootstrap(cluster);
  let passedMs = 0;
  const now = (): number => Date.now() + passedMs;
  const options = optionsOf({ nodeName: 'n2', now });
  const credentials = await openClientCredentials(options, stop.signal);
  await using client = new RestClient(credentials.config);
  const before = await options.files.current();
  const running = credentials.keepRenewed(client, stop.signal);
  passedMs = 0.6 * yearMs;
  await sleep(100);
  expect(messages).not.toContain('certificate renewed');
  passedMs = 0.95 * yearMs;
  await eventually(() => messages.includes('certificate renewed'));
  const after = await options.files.current();
  expect(after?.cert).not.toBe(before?.cert);
  expect(after?.key).not.toBe(before?.key);
  expect(credentials.expiresAtMs()).toBe(after?.notAfterMs);
  await client.resource(nodes).create({ metadata: { name: 'n2' }, spec: {} });
  stop.abort();
  await running;
  const next = await openClientCredentials(options, new AbortController().signal);
  expect(next.config.cert).toContain(after?.cert.trim());
});

test('a node keeps its access while its certificates are renewed many times', async () => {
  await using brief = await startCluster({ ...quiet, controllers: { names: signers, clusterSigningDuration: 10_000 } });
  await allowJoining(brief);
  await writeBootstrap(brief);
  // The earliest possible renewal leaves the most time on a busy host.
  const credentials = await openClientCredentials(optionsOf({ nodeName: 'n3', random: () => 0 }), stop.signal);
  await rm(join(dir, 'bootstrap.kubeconfig'));
  await using client = new RestClient(credentials.config);
  await client.resource(nodes).create({ metadata: { name: 'n3' }, spec: {} });
  const running = credentials.keepRenewed(client, stop.signal);
  const firstEndMs = credentials.expiresAtMs() ?? 0;
  const renewals = (): number => messages.filter((message) => message === 'certificate renewed').length;
  while (Date.now() < firstEndMs + 1_000 || renewals() < 2) {
    await client.resource(nodes).get('n3');
    await sleep(50);
  }
  expect(messages).not.toContain('certificate not renewed');
  stop.abort();
  await running;
});

test('a node whose certificate expired while it was off requests a new one, or explains what to do', async () => {
  await writeBootstrap(shortLivedCluster);
  const options = optionsOf({ nodeName: 'n4' });
  const first = await openClientCredentials(options, stop.signal);
  await eventually(() => Date.now() > (first.expiresAtMs() ?? 0));
  const second = await openClientCredentials(options, stop.signal);
  expect(second.config.cert).not.toBe(first.config.cert);
  await rm(join(dir, 'bootstrap.kubeconfig'));
  await eventually(() => Date.now() > (second.expiresAtMs() ?? 0));
  await expect(openClientCredentials(options, stop.signal)).rejects.toThrow(
    /the client certificate of .* expired at 20.*Z, and .*bootstrap.kubeconfig does not exist, .*Run "wherry token create --print-join-command"/,
  );
  await expect(openClientCredentials({ ...options, bootstrapKubeconfig: '' }, stop.signal)).rejects.toThrow(
    'no --bootstrap-kubeconfig is given',
  );
});

test('a certificate that expired while the node ran is requested with the bootstrap token, if that still exists', async () => {
  await writeBootstrap(shortLivedCluster);
  const options = optionsOf({ nodeName: 'n5' });
  const credentials = await openClientCredentials(options, stop.signal);
  await using client = new RestClient(credentials.config);
  await eventually(() => Date.now() > (credentials.expiresAtMs() ?? 0));
  const running = credentials.keepRenewed(client, stop.signal);
  await eventually(() => messages.includes('certificate renewed'));
  await client.resource(nodes).create({ metadata: { name: 'n5' }, spec: {} });
  stop.abort();
  await running;
});

test('a damaged certificate is requested again, or the error names its file', async () => {
  await writeBootstrap(cluster);
  const options = optionsOf({ nodeName: 'n9' });
  const first = await openClientCredentials(options, stop.signal);
  await writeFile(options.files.path, (first.config.cert ?? '').slice(0, 300));
  const second = await openClientCredentials(options, stop.signal);
  await using client = new RestClient(second.config);
  await client.resource(nodes).create({ metadata: { name: 'n9' }, spec: {} });
  await writeFile(options.files.path, '');
  await rm(join(dir, 'bootstrap.kubeconfig'));
  await expect(openClientCredentials(options, stop.signal)).rejects.toThrow(
    /kubelet.kubeconfig cannot be read: .* no new certificate can be requested/,
  );
});

test('an unknown token ends the start of a kubelet, and an apiserver that cannot be reached does not', async () => {
  await writeBootstrap(cluster, cluster.config.servers, 'abcdef.fedcba9876543210');
  await expect(openClientCredentials(optionsOf(), stop.signal)).rejects.toThrow(
    /the apiserver rejected the token in .*: it is invalid or has expired. Run "wherry token create/,
  );
  await writeBootstrap(cluster, ['https://127.0.0.1:1']);
  const waiting = openClientCredentials(optionsOf(), stop.signal);
  await eventually(() => messages.includes('apiserver not reachable, will retry'));
  stop.abort();
  await expect(waiting).rejects.toThrow('aborted');
});

test('a dropped connection and a busy apiserver do not end the request for the first certificate', async () => {
  const failures = ['drop', 504, 500, 429];
  await using apiserver = createServer((request, response) => {
    const failure = failures.shift() ?? 401;
    if (typeof failure === 'number') response.writeHead(failure).end();
    else request.socket.destroy();
  }).listen(0, '127.0.0.1');
  await once(apiserver, 'listening');
  await writeBootstrap(cluster, [`http://127.0.0.1:${(apiserver.address() as AddressInfo).port}`]);
  await expect(openClientCredentials(optionsOf(), stop.signal)).rejects.toThrow('the apiserver rejected the token');
});

test('without a kubeconfig and a bootstrap kubeconfig, the error names the missing file', async () => {
  await expect(openClientCredentials(optionsOf({ bootstrapKubeconfig: '' }), stop.signal)).rejects.toThrow(
    /stat .*kubelet.kubeconfig: no such file or directory, and no --bootstrap-kubeconfig is given/,
  );
});

test('a certificate that was renewed for another node, or is older than the given one, is not used', async () => {
  const { cert = '', key = '', ca = '', servers } = await cluster.clientConfig('system:node:n6', ['system:nodes']);
  const base64 = (text: string): string => Buffer.from(text).toString('base64');
  const file = {
    clusters: [{ name: 'c', cluster: { server: servers[0], 'certificate-authority-data': base64(ca) } }],
    users: [{ name: 'u', user: { 'client-certificate-data': base64(cert), 'client-key-data': base64(key) } }],
    contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
    'current-context': 'x',
  };
  await writeFile(join(dir, 'kubelet.kubeconfig'), JSON.stringify(file));
  const options = optionsOf({ nodeName: 'n6' });
  const other = await createCa('other');
  const years = { usages: ['client' as const], days: 3_000 };
  await options.files.store(await issue(other, { commonName: 'system:node:n7', ...years }), new Date());
  expect((await openClientCredentials(options, stop.signal)).config.cert).toBe(cert);
  const short = await issue(other, { commonName: 'system:node:n6', usages: ['client'], days: 1 });
  await options.files.store(short, new Date());
  expect((await openClientCredentials(options, stop.signal)).config.cert).toBe(cert);
});

test('the cluster signs a serving certificate, which the node uses for new connections', async () => {
  const { client } = cluster;
  await client.resource(nodes).create({ metadata: { name: 'n8' }, spec: {} });
  await using kubelet = new RestClient(await cluster.clientConfig('system:node:n8', ['system:nodes']));
  const own = await issue(await createCa('self'), { commonName: 'n8', usages: ['server'] });
  const server = new KubeletServer({
    configuration: {},
    host: '127.0.0.1',
    port: 0,
    ...own,
    clientCa: cluster.config.ca,
    parts: { client: kubelet, nodeName: 'n8' },
    log,
  } as unknown as KubeletServerOptions);
  await server.listen(stop.signal);
  expect(await servedCertificate(server.port)).toContain('CN=n8');
  const files = new CertificateFiles(join(dir, 'pki'), 'kubelet-server');
  let passedMs = 0;
  const options = {
    files,
    nodeName: 'n8',
    addresses: ['192.0.2.8'],
    log,
    now: () => Date.now() + passedMs,
    maxSleepMs: 20,
    use: (pair: { cert: string; key: string }) => server.useCertificate(pair),
  };
  const running = keepServingCertificateRenewed(options, kubelet, stop.signal);
  // The request can come before the node's addresses are known. It is not signed then.
  await eventually(async () => (await requestsOf(cluster)).length > 0);
  const node = await client.resource(nodes).get('n8');
  const addresses = [
    { type: 'InternalIP', address: '192.0.2.8' },
    { type: 'Hostname', address: 'n8' },
  ];
  await kubelet.resource(nodes).updateStatus({ ...node, status: { ...node.status, addresses } });
  await eventually(async () => (await servedCertificate(server.port)).includes('CN=system:node:n8'));
  const first = await findServingCertificate(options, Date.now());
  expect([first?.covers('n8'), first?.covers('192.0.2.8'), first?.covers('n9')]).toEqual([true, true, false]);
  expect(await findServingCertificate({ ...options, addresses: ['192.0.2.9'] }, Date.now())).toBeUndefined();
  passedMs = 0.95 * yearMs;
  await eventually(async () => (await files.current())?.cert !== first?.cert);
  stop.abort();
  await running;
});

function servedCertificate(port: number): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false }, () => {
      const certificate = socket.getPeerX509Certificate();
      socket.destroy();
      resolve(certificate?.subject ?? '');
    });
    socket.once('error', reject);
  });
}
