import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { createServer as createHttpsServer } from 'node:https';
import { connect, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json, text } from 'node:stream/consumers';
import { configMaps, deployments, namespaces, nodes, persistentVolumeClaims, pods, serviceAccounts } from '@wherry/api';
import { retry, runProgram } from '@wherry/basics';
import { customResource, RestClient } from '@wherry/client';
import { createCa, issue } from '@wherry/pki';
import { mainFileOf } from '@wherry/harness/programs';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { stringify } from 'yaml';
import { eventually } from '@wherry/harness/wait';
import { kubeconfigOf } from '../cluster/kubeconfig.ts';
import { apply, waitFor } from '../index.ts';
import { freePort } from '@wherry/harness/free-port';

vi.setConfig({ testTimeout: 120_000, hookTimeout: 60_000 });

const wherry = mainFileOf('wherry');
const namespace = 'default';
const patience = { timeoutMs: 60_000 };
const containers = [{ name: 'c', image: 'x', securityContext: { privileged: true } }];
let work = '';
let assets = '';

beforeAll(async () => {
  work = await mkdtemp(join(tmpdir(), "wherry envtest's-"));
  assets = (await runProgram(process.execPath, [wherry, 'envtest'], { env: { XDG_CACHE_HOME: work } })).trim();
});
afterAll(() => rm(work, { recursive: true, force: true }));

async function isListening(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1');
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}

/** Starts a program as envtest does: in a process group of its own. Its PATH has no Node. */
function start(program: string, args: string[], env: NodeJS.ProcessEnv = {}) {
  const child = spawn(program, args, { detached: true, env: { ...process.env, PATH: '/nowhere', ...env } });
  let log = '';
  child.stderr.on('data', (data: Buffer) => (log += data.toString()));
  onTestFinished(() => void child.kill('SIGKILL'));
  return { child, log: () => log };
}

async function stop(child: ChildProcess): Promise<unknown> {
  child.kill('SIGTERM');
  return (await once(child, 'exit'))[0];
}

/** Creates the files and the default flags of controller-runtime 0.24. */
async function prepare() {
  const dir = await mkdtemp(join(work, 'plane-'));
  const [etcdPort, port] = [await freePort(), await freePort()];
  const [ca, clientCa, signer] = await Promise.all([createCa('serving'), createCa('client'), createCa('signer')]);
  const serving = await issue(ca, { commonName: 'localhost', ipAddresses: ['127.0.0.1'], usages: ['server'] });
  const admin = await issue(clientCa, { commonName: 'admin', organizations: ['system:masters'], usages: ['client'] });
  const files = {
    'apiserver.crt': serving.cert,
    'apiserver.key': serving.key,
    'sa-signer.crt': signer.cert,
    'sa-signer.key': signer.key,
    'client-cert-auth-ca.crt': clientCa.cert,
  };
  for (const [name, pem] of Object.entries(files)) await writeFile(join(dir, name), pem);
  const [etcdUrl, url] = [`http://127.0.0.1:${etcdPort}`, `https://127.0.0.1:${port}`];
  const etcdFlags = [
    `--advertise-client-urls=${etcdUrl}`,
    `--data-dir=${join(dir, 'etcd')}`,
    `--listen-client-urls=${etcdUrl}`,
    '--listen-peer-urls=http://127.0.0.1:0',
    '--unsafe-no-fsync=true',
  ];
  const flags = [
    '--allow-privileged=true',
    '--authorization-mode=RBAC',
    '--bind-address=127.0.0.1',
    `--cert-dir=${dir}`,
    `--client-ca-file=${join(dir, 'client-cert-auth-ca.crt')}`,
    '--disable-admission-plugins=ServiceAccount',
    `--etcd-servers=${etcdUrl}`,
    `--secure-port=${port}`,
    `--service-account-issuer=${url}/`,
    `--service-account-key-file=${join(dir, 'sa-signer.crt')}`,
    `--service-account-signing-key-file=${join(dir, 'sa-signer.key')}`,
    '--service-cluster-ip-range=10.0.0.0/24',
  ];
  return { dir, etcdPort, port, etcdUrl, etcdFlags, flags, config: { servers: [url], ca: ca.cert, ...admin } };
}

async function startEnvironment(extraFlags: string[] = [], env: NodeJS.ProcessEnv = {}) {
  const plane = await prepare();
  const etcd = start(join(assets, 'etcd'), plane.etcdFlags);
  expect((await retry(() => fetch(`${plane.etcdUrl}/health`), patience)).status).toBe(200);
  const startApiserver = async () => {
    const apiserver = start(join(assets, 'kube-apiserver'), [...plane.flags, ...extraFlags], env);
    await using anonymous = new RestClient({ servers: plane.config.servers, ca: plane.config.ca });
    const isTemporary = (): boolean => apiserver.child.exitCode === null;
    await retry(() => anonymous.raw({ method: 'GET', path: '/healthz' }), { ...patience, isTemporary }).catch(
      (cause: unknown) => Promise.reject(new Error(apiserver.log(), { cause })),
    );
    return apiserver;
  };
  const apiserver = await startApiserver();
  const client = new RestClient(plane.config);
  onTestFinished(() => client.close());
  return { ...plane, etcd, apiserver, client, startApiserver };
}

test('the help texts make envtest pass --unsafe-no-fsync, but not --insecure-port', async () => {
  expect(await runProgram(join(assets, 'etcd'), ['--help'])).toMatch(/^\s*--unsafe-no-fsync\b/m);
  const help = await runProgram(join(assets, 'kube-apiserver'), ['--help']);
  expect(help).toMatch(/^\s*--cert-dir\b/m);
  expect(help).not.toMatch(/^\s*--insecure-port\b/m);
});

test('the default flags give an apiserver without controllers, whose data survives its restart', async () => {
  const { client, apiserver, etcd, startApiserver, dir, config } = await startEnvironment();
  await client.resource(pods).create({ metadata: { name: 'p', namespace }, spec: { containers } });
  await client.resource(namespaces).create({ metadata: { name: 'stays' } });
  await client.resource(namespaces).delete('stays');
  expect(await stop(apiserver.child)).toBe(0);
  expect(apiserver.log()).not.toMatch(/"level":[456]0/);
  const restarted = await startApiserver();
  await writeFile(join(dir, 'kubeconfig'), stringify(kubeconfigOf(config)));
  const kubectl = [`--kubeconfig=${join(dir, 'kubeconfig')}`, 'get', 'pods', '-o', 'name'];
  expect(await runProgram(join(assets, 'kubectl'), kubectl)).toBe('pod/p\n');
  expect((await client.resource(namespaces).get('stays')).status?.phase).toBe('Terminating');
  expect((await client.resource(nodes).list()).items).toEqual([]);
  expect((await client.resource(serviceAccounts).list()).items).toEqual([]);
  expect([await stop(restarted.child), await stop(etcd.child)]).toEqual([0, 0]);
});

test("users' flags apply, and those that only upstream has give a warning", async () => {
  const tokens = join(work, 'tokens.csv');
  await writeFile(tokens, 'secret,jane,1,"system:masters"');
  const { config, apiserver } = await startEnvironment([
    '',
    '--feature-gates=InPlacePodVerticalScaling=true',
    '--runtime-config',
    'api/all=true',
    '--enable-admission-plugins=DenyServiceExternalIPs,OwnerReferencesPermissionEnforcement',
    '--disable-admission-plugins=NamespaceAutoProvision',
    `--token-auth-file=${tokens}`,
    '--insecure-port=0',
    '-v=2',
  ]);
  await using jane = new RestClient({ servers: config.servers, ca: config.ca, token: 'secret' });
  const spec = { externalIPs: ['192.0.2.7'], ports: [{ port: 80 }] };
  const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 's' }, spec };
  await expect(apply(jane, service)).rejects.toThrow(/external IPs/i);
  expect(apiserver.log()).toContain(
    '["--feature-gates=InPlacePodVerticalScaling=true","--runtime-config","api/all=true"]',
  );
  expect(apiserver.log()).toContain('["OwnerReferencesPermissionEnforcement"]');
});

test('a folder of definitions works with webhooks whose CA bundle is their serving certificate', async () => {
  const { client, dir } = await startEnvironment();
  const pair = await issue(await createCa('ca'), { commonName: 'h', ipAddresses: ['127.0.0.1'], usages: ['server'] });
  await using server = createHttpsServer(pair, (incoming, response) => {
    void json(incoming).then((body) => {
      const { request, ...type } = body as { request: { uid: string; name: string } };
      const status = { message: `no wrecks at ${incoming.url}` };
      response.end(
        JSON.stringify({ ...type, response: { uid: request.uid, allowed: request.name !== 'wreck', status } }),
      );
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const names = { group: 'example.com', version: 'v1', kind: 'Boat', plural: 'boats' };
  const version = { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } };
  const definition = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'boats.example.com' },
    spec: { group: names.group, scope: 'Namespaced', names: { kind: 'Boat', plural: 'boats' }, versions: [version] },
  };
  await mkdir(join(dir, 'crds'));
  await writeFile(join(dir, 'crds/boats.yaml'), stringify(definition));
  // envtest joins the address and the path of the Service with a second slash.
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}//validate`;
  const rules = [{ operations: ['CREATE'], apiGroups: [names.group], apiVersions: ['v1'], resources: ['boats'] }];
  const webhook = { name: 'boats.example.com', admissionReviewVersions: ['v1'], sideEffects: 'None', rules };
  await apply(client, [
    join(dir, 'crds'),
    {
      apiVersion: 'admissionregistration.k8s.io/v1',
      kind: 'ValidatingWebhookConfiguration',
      metadata: { name: 'boats' },
      webhooks: [{ ...webhook, clientConfig: { url, caBundle: btoa(pair.cert) } }],
    },
  ]);
  const boats = client.resource(customResource(names));
  await boats.create({ metadata: { name: 'skiff', namespace } });
  await expect(boats.create({ metadata: { name: 'wreck', namespace } })).rejects.toThrow('no wrecks at /validate');
});

test('WHERRY_ENVTEST_CONTROLLERS=gc deletes dependents and namespaces', async () => {
  const { client } = await startEnvironment([], { WHERRY_ENVTEST_CONTROLLERS: 'gc' });
  const { uid = '' } = (await client.resource(configMaps).create({ metadata: { name: 'owner', namespace } })).metadata;
  const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'owner', uid }];
  await client.resource(configMaps).create({ metadata: { name: 'owned', namespace, ownerReferences } });
  await client.resource(configMaps).delete('owner', { namespace });
  await waitFor(client, configMaps, { name: 'owned', namespace }, (found) => found === undefined);
  await client.resource(namespaces).create({ metadata: { name: 'gone' } });
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  await client.resource(persistentVolumeClaims).create({ metadata: { name: 'data', namespace: 'gone' }, spec });
  await client.resource(namespaces).delete('gone');
  await waitFor(client, namespaces, { name: 'gone' }, (found) => found === undefined);
  expect((await client.resource(serviceAccounts).list()).items).toEqual([]);
});

test('WHERRY_ENVTEST_CONTROLLERS=all runs a Deployment on simulated nodes', async () => {
  const { client } = await startEnvironment([], { WHERRY_ENVTEST_CONTROLLERS: 'all', WHERRY_ENVTEST_NODES: '2' });
  expect((await client.resource(nodes).list()).items).toHaveLength(2);
  const labels = { app: 'web' };
  const spec = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } };
  await client.resource(deployments).create({ metadata: { name: 'web', namespace }, spec });
  await waitFor(client, deployments, { name: 'web', namespace }, (found) => found?.status?.readyReplicas === 1);
  expect(await client.request({ method: 'GET', path: '/apis/metrics.k8s.io/v1beta1/nodes' })).toMatchObject({
    kind: 'NodeMetricsList',
  });
});

test("the programs work as fabric8's kube-api-test starts them", async () => {
  const { dir, etcdUrl, flags, config } = await prepare();
  const apiserver = start(join(assets, 'kube-apiserver'), [...flags, '--min-request-timeout', '1']);
  await eventually('the apiserver has tried etcd', () => /waiting for etcd|does not respond/.test(apiserver.log()));
  expect(apiserver.log()).not.toContain('does not respond');
  start(join(assets, 'etcd'), ['-data-dir', join(dir, 'etcd'), '-wal-dir', dir, '--listen-client-urls', etcdUrl]);
  await using client = new RestClient(config);
  await eventually(() => client.resource(namespaces).get('default'));
  expect(await readdir(join(dir, 'etcd'))).not.toEqual([]);
  // Without the flag, this watch would last half an hour.
  const { body } = await client.stream({ method: 'GET', path: '/api/v1/namespaces', query: { watch: 'true' } });
  expect(await text(body)).toContain('"ADDED"');
});

test('an unknown value of WHERRY_ENVTEST_CONTROLLERS ends the apiserver', async () => {
  await expect(startEnvironment([], { WHERRY_ENVTEST_CONTROLLERS: 'yes' })).rejects.toThrow('must be none, gc or all');
});

test('both programs end when their parent is killed', async () => {
  const { etcdFlags, flags, etcdPort, port } = await prepare();
  const script = `process.stdin.on('data', (line) => {
    const [program, ...args] = JSON.parse(line);
    require('node:child_process').spawn(program, args, { detached: true, stdio: 'ignore' });
  })`;
  const { child: parent } = start(process.execPath, ['--eval', script]);
  parent.stdin.write(JSON.stringify([join(assets, 'etcd'), ...etcdFlags]));
  await eventually(async () => expect(await isListening(etcdPort)).toBe(true));
  parent.stdin.write(JSON.stringify([join(assets, 'kube-apiserver'), ...flags]));
  await eventually(async () => expect(await isListening(port)).toBe(true));
  parent.kill('SIGKILL');
  await eventually(async () => expect(await Promise.all([etcdPort, port].map(isListening))).toEqual([false, false]));
});
