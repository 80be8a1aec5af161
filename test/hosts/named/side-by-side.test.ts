// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, totalmem } from 'node:os';
import type { Pod } from '@wherry/api';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { isReady } from '../../harness/hosts/cluster.ts';
import { up } from '../../harness/hosts/one-host.ts';
import { checkoutRoot, kubectl } from '../../harness/programs.ts';
import { ok, run } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';
import { answerOf, kubectlOf, machineState, tryWherry, waitMs, wherryOk, writerManifest } from './machine.ts';

/** The gateway of the sandbox stands for the rest of the world. It has no route to nodes or pods. */
const enterWorld = ['--net=/run/gateway'];
const registry = '198.19.254.1:5000';
const kubeconfig = `${homedir()}/.kube/config`;
const ownKubeconfig = `# My clusters
clusters: [{ name: wherry-work, cluster: { server: 'https://work.invalid' } }]
contexts: [{ name: wherry-work, context: { cluster: wherry-work } }]
current-context: wherry-work
`;
const [one, two] = [kubectlOf('one'), kubectlOf('two')];
let before: Record<string, unknown>;
let server: ChildProcess;

beforeAll(async () => {
  mkdirSync(`${homedir()}/.kube`, { recursive: true });
  writeFileSync(kubeconfig, ownKubeconfig);
  mkdirSync('/etc/docker', { recursive: true });
  writeFileSync('/etc/docker/daemon.json', JSON.stringify({ 'insecure-registries': [registry] }));
  await ok('sh', ['-c', `tar -chPf /tmp/true.tar --transform='s,^/,,' /bin/true $(ldd /bin/true | grep -o '/[^ ]*')`]);
  const program = [process.execPath, `${checkoutRoot}test/harness/node/registry.ts`, '/tmp/true.tar', '5000'];
  server = spawn('setpriv', ['--pdeathsig=KILL', 'nsenter', ...enterWorld, ...program], { stdio: 'inherit' });
  before = await machineState();
  await up();
  await wherryOk('up', '--name=one', '--nodes=3');
  await wherryOk('up', '--name=two', '--nodes=3', '--control-planes=3');
});
afterAll(async () => {
  server?.kill();
  for (const flags of [['--name=one'], ['--name=two'], []]) await tryWherry('down', '--delete-volumes', ...flags);
  for (const file of [kubeconfig, '/etc/docker/daemon.json']) rmSync(file, { force: true });
});

/** Returns the nodes of the pods of `web` that are ready and are not being deleted. */
async function nodesOfWeb(): Promise<string[]> {
  const { items } = JSON.parse(await one('get', 'pods', '-l', 'app=web', '-o', 'json')) as { items: Pod[] };
  return items
    .filter(isReady)
    .map(({ spec }) => spec.nodeName!)
    .toSorted();
}

/** Requests a URL from a pod of the cluster `one`, and returns the status code. */
async function statusFromPod(url: string): Promise<string> {
  const script = `process.env.NODE_TLS_REJECT_UNAUTHORIZED = '0'; fetch('${url}', { signal: AbortSignal.timeout(5000) }).then(({ status }) => console.log(status))`;
  return eventually(`a pod reaches ${url}`, () => one('exec', 'deployment/web', '--', 'node', '-e', script), waitMs);
}

async function leaderOfTwo(): Promise<string> {
  const status = await wherryOk('node', 'exec', 'two-1', '--', 'wherry', 'etcd', 'status');
  return / (two-\d) +[\d.]+ \w+ +true /.exec(status)?.[1] ?? expect.fail(`no leader in:\n${status}`);
}

test('each cluster has its context, its nodes and its ranges', async () => {
  const columns = ['get', 'nodes', '--no-headers', '-o', 'custom-columns=:.metadata.name,:.spec.taints'];
  expect((await one(...columns)).split(/\s+/)).toEqual(['one-1', '<none>', 'one-2', '<none>', 'one-3', '<none>']);
  expect((await two(...columns)).split(/\s+/)).toEqual(['two-1', '<none>', 'two-2', '<none>', 'two-3', '<none>']);
  expect(await ok(kubectl, ['--context=wherry', 'get', 'nodes', '-o', 'name'])).toBe('node/sandbox\n');
  expect((await wherryOk('cluster', 'list')).replaceAll(/ +/g, ' ').split('\n').slice(1)).toEqual([
    'one 3/3 1 wherry-one https://10.200.1.250:6443 10.201.0.0/16 10.101.0.0/16',
    'two 3/3 3 wherry-two https://10.200.2.250:6443 10.202.0.0/16 10.102.0.0/16',
    '',
  ]);
  expect(await two('get', 'service', 'kubernetes', '-o', 'jsonpath={.spec.clusterIP}')).toBe('10.102.0.1');
});

test('the machine reaches NodePorts and load balancers, also with an address from a pool', async () => {
  for (const cluster of [one, two]) {
    await cluster('create', 'deployment', 'web', '--image=wherry/demo:1', '--replicas=3');
    await cluster('expose', 'deployment', 'web', '--type=LoadBalancer', '--port=8000', '--target-port=8080');
  }
  await two('-n', 'kube-system', 'create', 'configmap', 'load-balancer', '--from-literal=addresses=10.200.2.201/32');
  const nodePort = await one('get', 'service', 'web', '-o', 'jsonpath={.spec.ports[0].nodePort}');
  for (const url of [`http://10.200.1.3:${nodePort}`, 'http://10.200.1.2:8000', 'http://10.200.2.201:8000'])
    expect(await answerOf(url)).toContain('Hello from Wherry, pod web-');
});

test('nodes pull images, and pods reach the world, their Services and the other cluster', async () => {
  await one('run', 'pulled', `--image=${registry}/true:1`, '--restart=Never', '--command', '--', '/bin/true');
  await one('wait', 'pod/pulled', '--for=jsonpath={.status.phase}=Succeeded', '--timeout=5m');
  for (const url of [`http://${registry}/v2/`, 'http://web:8000', 'https://10.200.2.250:6443/livez'])
    expect(await statusFromPod(url)).toBe('200');
});

test('a neighbour of the machine does not reach the nodes', async () => {
  const route = (verb: string): Promise<string> =>
    ok('nsenter', [...enterWorld, 'ip', 'route', verb, '10.200.1.0/24', 'via', '198.19.254.2']);
  await route('add');
  const { code } = await run('nsenter', [...enterWorld, 'curl', '-s', '--max-time', '2', 'http://10.200.1.2:8000']);
  await route('delete');
  expect(code, 'the exit code of a timeout').toBe(28);
});

describe('bad input is refused with one line, and changes nothing', () => {
  const readRecords = (): string[] =>
    readdirSync('/var/lib/wherry-clusters').map((name) =>
      readFileSync(`/var/lib/wherry-clusters/${name}/cluster.json`, 'utf8'),
    );

  test.for([
    [['up', '--name=one', '--nodes=2'], /the name one is taken by a cluster with --nodes=3 and --control-planes=1/],
    [['up', '--name=one', '--proxy-mode=nftables'], /the name one is taken by a cluster with other ranges or settings/],
    [['up', '--name=work'], /the name work is taken: .*config has an entry wherry-work/],
    [['up', '--name=../x'], /"..\/x" is not a name for a cluster/],
    [['up', '--name='], /"" is not a name for a cluster/],
    [['down', '--name='], /"" is not a name for a cluster/],
    [
      ['up', '--name=x', '--pod-network-cidr=10.202.8.0/21'],
      /10.202.8.0\/21 overlaps with 10.202.0.0\/16 of the cluster two/,
    ],
    [['up', '--name=x', '--service-cidr=10.96.0.0/20'], /overlaps with 10.96.0.0\/16 of the cluster of this host/],
    [['up', '--name=x', '--service-cidr=198.19.0.0/16'], /overlaps with 198.19.254.0\/24 of a route on eth0/],
    [['up', '--name=x', '--service-cidr=nonsense'], /"nonsense" is not a range/],
    [['up', '--name=x', '--nodes=2', '--control-planes=3'], /--nodes counts the control planes too/],
    [['down', '--name=x'], /there is no cluster named "x"/],
    [['node', 'stop', 'one-9'], /there is no node named "one-9"/],
    [['node', 'remove', 'one-1'], /one-1 is the only control plane/],
  ] as const)('wherry %s', async ([args, message]) => {
    const records = readRecords();
    const { code, stdout, stderr } = await tryWherry(...args);
    expect({ code, stdout, lines: stderr.trimEnd().split('\n') }).toEqual({
      code: 1,
      stdout: '',
      lines: [expect.stringMatching(message)],
    });
    expect(readRecords()).toEqual(records);
  });

  test.runIf(totalmem() < 56 * 2 ** 30)('too many nodes for the memory', async () => {
    const { code, stderr } = await tryWherry('up', '--name=x', '--nodes=200');
    expect(code).toBe(1);
    expect(stderr).toMatch(
      /^error: 200 nodes need about 59\.0 GiB of memory, but this machine has only .*, which is enough for \d+;.*\n$/,
    );
    expect(readdirSync('/var/lib/wherry-clusters')).toEqual(['one', 'two']);
  });
});

test('the pods of a stopped node move, and the node takes pods again after its start', async () => {
  const [node = ''] = await eventually('web has a pod on a worker', async () => {
    const workers = (await nodesOfWeb()).filter((name) => name !== 'one-1');
    return workers.length > 0 && workers;
  });
  expect(await wherryOk('node', 'stop', node)).toBe(`node/${node} stopped\n`);
  expect(await wherryOk('cluster', 'list')).toMatch(/^one +2\/3 /m);
  // Without the taint, this would take more than five minutes.
  await eventually(
    'three pods run on the other nodes',
    async () => {
      const now = await nodesOfWeb();
      return now.length === 3 && !now.includes(node);
    },
    240_000,
  );
  expect((await tryWherry('node', 'disconnect', node)).stderr).toContain(`the node ${node} is stopped`);
  await wherryOk('node', 'start', node);
  await ok(kubectl, ['--context=wherry-one', 'apply', '-f', '-'], { input: writerManifest(node) });
  await one('rollout', 'status', 'deployment/writer');
});

test('writes go on while the leader of three control planes is disconnected, and it catches up', async () => {
  const leader = await leaderOfTwo();
  expect(await wherryOk('node', 'disconnect', leader)).toBe(`node/${leader} disconnected\n`);
  const write = [
    '--request-timeout=5s',
    'annotate',
    'namespace',
    'default',
    '--overwrite',
    'written=without-the-leader',
  ];
  await eventually('a write succeeds', () => two(...write), waitMs);
  await two('create', 'configmap', 'later');
  const other = leader === 'two-1' ? 'two-2' : 'two-1';
  expect(await wherryOk('node', 'disconnect', other)).toContain('the API does not work until most control planes');
  for (const name of [other, leader]) await wherryOk('node', 'connect', name);
  const local = ['wherry', `--server=https://10.200.2.${leader.at(-1)}:6443`, 'get', 'configmap', 'later'];
  await eventually('the earlier leader has the write', () => wherryOk('node', 'exec', leader, '--', ...local), waitMs);
});

test('a worker is added, and a worker is drained and removed', async () => {
  expect(await wherryOk('node', 'add', 'one')).toBe('node/one-4 added\n');
  const writer = await one('get', 'pods', '-l', 'app=writer', '-o', 'jsonpath={.items[0].spec.nodeName}');
  const removed = writer === 'one-2' ? 'one-3' : 'one-2';
  const preview = await wherryOk('node', 'remove', writer, '--delete-volumes', '--dry-run');
  expect(preview).toMatch(/volumes would be deleted:\n.* claim default\/kept\n/);
  expect(await wherryOk('node', 'remove', removed)).toBe(`node/${removed} removed\n`);
  expect((await one('get', 'nodes', '-o', 'name')).split('\n')).toEqual(['node/one-1', `node/${writer}`, 'node/one-4']);
  expect(readdirSync('/var/lib/wherry-clusters/one')).not.toContain(removed);
  await one('rollout', 'status', 'deployment/web');
  expect(await one('get', 'secrets', '-n', 'kube-system', '-o', 'name')).toMatch(/^secret\/bootstrap-token-\w+$/);
});

test('the first control plane is replaced, and the API keeps its address', async () => {
  await wherryOk('node', 'remove', 'two-1');
  const members = (): Promise<string> => wherryOk('node', 'exec', 'two-2', '--', 'wherry', 'etcd', 'member', 'list');
  expect(await members()).not.toContain('two-1');
  await two('create', 'configmap', 'without-the-first');
  expect(await wherryOk('node', 'add', 'two', '--control-plane')).toBe('node/two-1 added\n');
  expect(await members()).toContain('two-1');
  await wherryOk('node', 'stop', 'two-2');
  await eventually('the API answers', () => two('get', 'configmap', 'without-the-first'), waitMs);
});

test('the taints follow the nodes that have changed while the API did not work', async () => {
  for (const name of ['two-1', 'two-3'])
    expect(await wherryOk('node', 'stop', name)).toContain('the API does not work');
  expect(await wherryOk('node', 'start', 'two-2')).toContain('the API does not work');
  expect(await wherryOk('node', 'start', 'two-3')).toBe('node/two-3 started\n');
  const rows = (await two('get', 'nodes', '-o', 'custom-columns=:.metadata.name,:.spec.taints[*].key')).split('\n');
  expect(rows.filter((row) => row.includes('out-of-service'))).toEqual([expect.stringMatching(/^two-1 /)]);
});

test('down removes one cluster and nothing else', async () => {
  for (const command of [['reset'], ['down'], ['down', '--name=one']])
    expect(await wherryOk(...command, '--delete-volumes', '--dry-run')).toContain('would be deleted');
  expect(await wherryOk('down', '--name=two')).toBe('');
  expect(await ok(kubectl, ['config', 'get-contexts', '-o', 'name'])).toBe('wherry\nwherry-one\nwherry-work\n');
  expect(await ok(kubectl, ['config', 'current-context'])).toBe('wherry\n');
  const demo = await ok(kubectl, ['get', 'service', 'demo', '-o', 'jsonpath={.spec.clusterIP}']);
  expect(await answerOf(`http://${demo}`)).toContain('pod demo-');
  // The cluster without a name has turned forwarding on, and the other one still needs it.
  await wherryOk('down');
  expect(await statusFromPod(`http://${registry}/v2/`)).toBe('200');
});

test('down keeps the data of volumes, and without them the machine is as before', async () => {
  const printed = await wherryOk('down', '--name=one');
  const [, volume, other] =
    /^ {2}(\S+) {2}claim default\/kept\n {2}(\S+\/var\/lib\/database) /m.exec(printed) ?? expect.fail(printed);
  expect([readFileSync(`${volume}/file`, 'utf8'), readFileSync(`${other}/file`, 'utf8')]).toEqual([
    'started\n',
    'precious\n',
  ]);
  expect(await machineState()).toEqual({
    ...before,
    files: ['/var/lib/wherry-clusters', ...(before['files'] as string[])].toSorted(),
  });
  expect(await wherryOk('down', '--name=one', '--delete-volumes')).toBe('');
  expect(await machineState()).toEqual(before);
});
