// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadKubeconfig, RestClient } from '@wherry/client';
import { sharedFiles } from '@wherry/pki/cluster-keys';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Cluster, makeCluster } from '../../harness/hosts/cluster.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { HttpLoad, WriteLoad } from '../../harness/hosts/load.ts';
import { peerImage } from '../../harness/hosts/peers.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';
import { eventually } from '../../harness/wait.ts';

const timeoutMs = 1_500_000;

let hosts: Hosts;
let cluster: Cluster;
let [first, second, worker, absent] = [] as unknown as [Host, Host, Host, Host];
let requests: HttpLoad;
let oldKeys: string[];
let oldTokens: string[];

const kubectl = (line: string) => eventually(line, () => first.kubectl(line.split(' ')), 180_000);
const keysOf = ({ home }: Host) => sharedFiles.map((name) => readFileSync(join(home, 'pki', name), 'utf8'));
const tokenOfPod = () => kubectl('exec web -- cat /var/run/secrets/kubernetes.io/serviceaccount/token');
const tokenOfSecret = async () => atob(await kubectl('get secret robot -o jsonpath={.data.token}'));
const adminOf = (host: Host) => ({
  ...loadKubeconfig({ path: host.adminKubeconfig }).config,
  servers: cluster.configFrom(0).servers,
});

/** Returns the status with which each apiserver answers these credentials. */
function statusesFor({ cert, key, token }: Partial<ReturnType<typeof adminOf>>): Promise<unknown[]> {
  const { servers, ca } = adminOf(first);
  return Promise.all(
    servers.map(async (server) => {
      await using client = new RestClient({ servers: [server], ca, cert, key, token });
      return await client.request({ method: 'GET', path: '/api' }).then(
        () => 200,
        (error) => error.code,
      );
    }),
  );
}

/** Runs the command until the second control plane has its turn in a stage. Then kills it, and the work of all hosts. */
async function killIn(stage: number, host: Host, ...flags: string[]): Promise<void> {
  const [program, ...args] = [
    ...host.enter,
    host.installation.wherry,
    'certs',
    'rotate',
    `--home=${host.home}`,
    ...flags,
  ];
  const command = spawn(program!, args, { env: host.environment, stdio: 'inherit' });
  const ended = once(command, 'exit');
  const next = host === first ? second : first;
  const changedFile = [
    'pki/ca.crt',
    'pki/ca.key',
    'state/kubelet/pki/kubelet-client-current.pem',
    'pki/apiserver.crt',
    'pki/sa.pub',
  ][stage - 1]!;
  const read = () => readFileSync(join(next.home, changedFile), 'utf8');
  const before = read();
  await eventually(
    `${next.name} is in stage ${stage}`,
    async () => read() !== before || command.exitCode !== null,
    timeoutMs,
  );
  expect(command.exitCode).toBeNull();
  for (const one of [...cluster.controlPlanes, worker])
    await one.run(['pkill', '-KILL', '-f', `(certs rotate|maintain) --home=${one.home}`]);
  await next.run(['pkill', '-KILL', '-f', `apiserver.*--data-dir=${next.home}`]);
  await ended;
}

async function expectNoLostWrite(writes: WriteLoad): Promise<void> {
  await writes.stop();
  expect(writes.acknowledged.size).toBeGreaterThan(0);
  expect([...writes.failures, ...(await writes.lost())]).toEqual([]);
}

beforeAll(async () => {
  hosts = await startHosts(5);
  const endpoint = [`--control-plane-endpoint=${hosts.fabric.address(100)}`, '--announce-endpoint'];
  cluster = await makeCluster(hosts, 3, [...endpoint, '--pod-network-backend=wireguard']);
  [first, second, , worker, absent] = hosts.all as [Host, Host, Host, Host, Host];
  const annotations = { 'kubernetes.io/service-account.name': 'default' };
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'robot', annotations },
    type: 'kubernetes.io/service-account-token',
  };
  await first.kubectl(['create', '-f', '-'], { input: JSON.stringify(secret) });
  await kubectl(
    `run web --image=${peerImage} --image-pull-policy=Never --overrides={"spec":{"nodeName":"host4"}} -- 8080`,
  );
  await kubectl('expose pod web --port=80 --target-port=8080');
  await cluster.readyPod('default', 'web');
  const [agent, url] = [
    await cluster.agent(second),
    `http://${await kubectl('get service web -o jsonpath={.spec.clusterIP}')}/`,
  ];
  await eventually('the Service answers', async () => (await agent.http(url, 2_000)).startsWith('200 '));
  requests = new HttpLoad(agent, url).start();
  oldKeys = keysOf(first);
  oldTokens = [await tokenOfPod(), await tokenOfSecret(), (await first.wherryOk(['token', 'create'])).trim()];
  await absent.powerOff();
  // The tests kill the maintenance in each stage.
  for (const host of [...cluster.controlPlanes, worker]) await host.maintainOften();
}, timeoutMs);
afterAll(async () => {
  await requests?.stop();
  await cluster?.[Symbol.asyncDispose]();
  await hosts?.[Symbol.asyncDispose]();
});

test(
  'old clients work through the first two steps, and the last one names what it would cut off',
  async () => {
    await using writes = new WriteLoad(cluster.configFrom(0), 'early').start();
    for (const stage of [1, 2, 3]) await killIn(stage, first);
    await first.wherryOk(['certs', 'rotate', '--until=sign'], { timeoutMs });
    const refusal = await first.wherryFails(['certs', 'rotate', '--timeout=1s']);
    expect(refusal).toMatch(/These hosts .*\n {2}host5\nThese pods .*\n {2}default\/web\n\S/);
    for (const token of oldTokens) expect(await statusesFor({ token })).toEqual([200, 200, 200]);
    await expectNoLostWrite(writes);
  },
  timeoutMs,
);

test(
  'another control plane forces the last step',
  async () => {
    await using writes = new WriteLoad(adminOf(first), 'late').start();
    for (const stage of [4, 5]) await killIn(stage, second, '--force');
    const result = await second.wherryOk(['certs', 'rotate'], { timeoutMs });
    expect(result).toMatch(/Secrets are new:\n {2}default\/robot\nOn these hosts.*\n {2}host5\n/);
    await expectNoLostWrite(writes);
    await requests.stop();
    expect(requests.failures).toEqual([]);
    expect(await kubectl('get pod web -o jsonpath={.status.containerStatuses[0].restartCount}')).toBe('0');
  },
  timeoutMs,
);

test('all keys are new, and old certificates and tokens are refused', async () => {
  for (const host of cluster.controlPlanes) expect(keysOf(host)).toEqual(keysOf(first));
  for (const old of oldKeys) expect(keysOf(first).join('')).not.toContain(old);
  for (const old of [cluster.configFrom(0), ...oldTokens.map((token) => ({ token }))])
    expect(await statusesFor(old)).toEqual([401, 401, 401]);
  for (const token of [await tokenOfPod(), await tokenOfSecret()])
    expect(await statusesFor({ token })).toEqual([200, 200, 200]);
});

test('the worker that was off comes back with join', async () => {
  await absent.reboot();
  const line = await first.wherryOk(['token', 'create', '--print-join-command']);
  expect(await absent.wherryOk([...line.trim().split(' ').slice(1), ...absent.flags])).toContain('is back');
  await kubectl('get --raw=/api/v1/nodes/host5/proxy/healthz');
  await kubectl('top node host5');
  for (const host of hosts.all) await eventually(`${host.name} is healthy`, () => host.wherryOk(['status']));
});

test('each control plane replaces an admin.kubeconfig that was revoked, and gets a new name of the API', async () => {
  const copy = adminOf(second);
  await first.wherryOk(['user', 'remove', 'kubernetes-admin']);
  expect(await statusesFor(copy)).toEqual([401, 401, 401]);
  await second.wherryOk(['maintain']);
  expect(await first.wherryOk(['settings', 'add-api-name', 'api.home.test'])).toContain('host2, host3');
  await second.wherryOk(['settings', 'apply']);
  await second.kubectl(['get', 'nodes', `--server=https://${second.address}:6443`, '--tls-server-name=api.home.test']);
});

test('no error keeps repeating in the journals', () => expectQuietJournals(hosts.all));
