// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { existsSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadPeerImage } from '../../harness/hosts/cluster.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { peerPod } from '../../harness/hosts/peers.ts';
import { buildTarball, Owner } from '../../harness/hosts/ssh-hosts.ts';
import { eventually } from '../../harness/wait.ts';

let hosts: Hosts;
let owner: Owner;
let tarball: string;

beforeAll(async () => {
  [hosts, tarball] = await Promise.all([startHosts(4), buildTarball()]);
  owner = new Owner(hosts);
  await owner.setUp();
  await owner.requirePassword(hosts.all[0]!);
  owner.describe(tarball);
  await owner.applyOk();
});
afterAll(() => hosts?.[Symbol.asyncDispose]());

const nodeNames = () => owner.kubectl(['get', 'nodes', '--output=jsonpath={.items[*].metadata.name}']);
const memberNames = async () => (await owner.ssh('host2', 'sudo wherry etcd member list')).match(/host\d/g)!.toSorted();
const create = (object: object) =>
  owner.kubectl(['create', '-f', '-'], JSON.stringify({ apiVersion: 'v1', ...object }));

/** Returns the only line that a refused command prints. */
async function refusal(...args: string[]): Promise<string> {
  const result = await owner.remove(...args);
  expect(result).toEqual({ code: 1, stdout: '', stderr: expect.stringMatching(/^error: .*\n$/) });
  return result.stderr;
}

async function remove(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await owner.remove(...args, '--yes');
  console.log(stderr + stdout);
  expect(code, stderr).toBe(0);
  return stderr + stdout;
}

test('a removal needs a known name and a confirmation', async () => {
  expect(await refusal('host9', '--yes')).toContain('no node "host9"; its nodes are host1, host2, host3, host4');
  expect(await refusal('host4')).toContain('use --yes');
  expect(await remove('host4', '--dry-run')).toBe('host4 can be removed.\n');
});

test('a running host that cannot be reset stays', async () => {
  owner.describe(tarball, { hosts: hosts.all.slice(0, 3) });
  expect(await refusal('host4', '--yes')).toContain('host4 still runs, but cannot be reset');
  owner.describe(tarball);
});

test('a worker with a volume leaves only with --abandon-volumes, and keeps the data', async () => {
  const worker = hosts.all[3]!;
  await loadPeerImage([worker]);
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  await create({ kind: 'PersistentVolumeClaim', metadata: { name: 'data' }, spec });
  const pod = peerPod({
    name: 'db',
    spec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
  });
  pod.spec.containers[0]!.volumeMounts = [{ name: 'data', mountPath: '/data' }];
  await create({ kind: 'Pod', ...pod });
  await owner.kubectl(['wait', '--for=condition=Ready', 'pod/db', '--timeout=100s']);
  const folder = await owner.kubectl(['get', 'pv', '--output=jsonpath={.items[0].spec.hostPath.path}']);
  await worker.ok(['tee', `${folder}/file`], { input: 'kept' });
  expect(await refusal('host4', '--yes')).toMatch(/only copy of these volumes: pvc-\S+ \(claim default\/data\)/);
  expect(await remove('host4', '--abandon-volumes')).toContain(folder);
  expect(await nodeNames()).toBe('host1 host2 host3');
  expect(worker.read(`${folder}/file`)).toBe('kept');
  expect(existsSync(worker.virtual.pathOf('/etc/wherry/host.json'))).toBe(false);
});

test('a control plane stays while the majority needs it', async () => {
  await hosts.all[2]!.powerOff();
  const isLost = async () => expect(await owner.kubectl(['get', 'node', 'host3'])).toContain('NotReady');
  await eventually(isLost, 180_000);
  expect(await refusal('host1', '--yes')).toContain('no majority without host1; first start or remove host3');
});

test('a dead control plane leaves the store, the nodes and the list of apiservers', async () => {
  expect(await remove('host3')).toContain('host3 is not reset');
  expect(await memberNames()).toEqual(['host1', 'host2']);
  expect(await nodeNames()).toBe('host1 host2');
  const info = await owner.kubectl(['get', 'configmap', 'cluster-info', '--namespace=kube-public', '--output=json']);
  expect(hosts.all.filter(({ address }) => info.includes(`${address}:`)).map(({ name }) => name)).toEqual([
    'host1',
    'host2',
  ]);
});

test('the first control plane leaves, and the kubeconfig leads to the other one', async () => {
  owner.describe(tarball, { hosts: hosts.all.slice(0, 2) });
  await remove('host1');
  expect(await memberNames()).toEqual(['host2']);
  expect(await nodeNames()).toBe('host2');
});

test('the last control plane stays', async () => {
  expect(await refusal('host2', '--yes')).toContain('needs a working control plane that stays');
});

test('a removed host can join again', async () => {
  owner.describe(tarball, { hosts: hosts.all.slice(0, 2), fields: { host1: { role: 'worker' } } });
  await owner.applyOk();
  expect(await nodeNames()).toBe('host1 host2');
});
