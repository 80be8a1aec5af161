// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadPeerImage } from '../../harness/hosts/cluster.ts';
import { allIsWell, createDatabase, databaseContainers, readDatabase } from '../../harness/hosts/database.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { joinLines } from '../../harness/hosts/join-lines.ts';
import { type Traces, tracesOf } from '../../harness/hosts/traces.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';
import { eventually } from '../../harness/wait.ts';

/** A control plane and a worker whose addresses change, and a spare host. The pod on the worker never restarts. */
let hosts: Hosts;
let [first, worker, spare]: Host[] = [];
let containers: string[];
let untouched: Traces;
beforeAll(async () => {
  hosts = await startHosts(3);
  [first, worker, spare] = hosts.all as [Host, Host, Host];
  untouched = await tracesOf(spare);
  // The first address of the worker leads nowhere.
  const addresses = ['flush', 'add 192.168.77.15/24', `add ${worker.address}/24`].map(
    (verb) => `address ${verb} dev eth0`,
  );
  await worker.ok(['ip', '-batch', '-'], {
    input: `${addresses.join('\n')}\nroute add default via ${hosts.fabric.gateway()}\n`,
  });
  const lines = joinLines(await first.wherryOk(['init', ...first.flagsWithoutAddress, '--upload-certs']));
  await worker.wherryOk([...lines.worker, ...worker.flagsWithoutAddress]);
  await loadPeerImage([worker]);
});
afterAll(async () => {
  await hosts?.[Symbol.asyncDispose]();
});

const addressOf = (controlPlane: Host, name: string): Promise<string> =>
  controlPlane.kubectl(['get', 'node', name, '-o', 'jsonpath={.status.addresses[?(@.type=="InternalIP")].address}']);

async function expectUndisturbed(controlPlane: Host): Promise<void> {
  await allIsWell([controlPlane, worker!]);
  expect(await readDatabase(controlPlane)).toBe('precious\n');
  expect(await databaseContainers(worker!)).toEqual(containers);
}

/** Runs the command for workers that a command on a control plane has printed. */
async function followInstructions(printed: string): Promise<void> {
  const [, endpoint] = /^ {2}wherry join (\S+)$/m.exec(printed) ?? expect.fail(printed);
  expect(await worker!.wherryOk(['join', endpoint!])).toContain('back in the cluster as worker host2');
}

test('the maintenance of a new host finds nothing lost', async () => {
  for (const host of [first!, worker!]) expect(await host.wherryOk(['maintain'])).not.toContain('restored');
});

test('a host joins with the address from which it reaches the cluster', async () => {
  expect(await addressOf(first!, 'host2')).toBe(worker!.address);
  await createDatabase(first!, worker!);
  containers = await databaseContainers(worker!);
  expect(containers).toHaveLength(2);
  await expectUndisturbed(first!);
});

test.each([
  ['the tunnels', 'udp --dport 8472', /pod traffic +FAIL +no connection to host2[^]*allow 8472\/udp/],
  [
    "the kubelet's port",
    'tcp -i eth0 --dport 10250',
    /kubelet ports +FAIL +no connection to host2[^]*allow 10250\/tcp/,
  ],
])('doctor and status find a firewall that blocks %s', async (_, match, report) => {
  const rule = (verb: string) => worker!.ok(`iptables -t raw ${verb} PREROUTING -p ${match} -j DROP`.split(' '));
  await rule('-I');
  const results = await Promise.all([first!.wherry(['doctor']), first!.wherry(['status'])]);
  await rule('-D');
  for (const result of results) expect(result).toMatchObject({ code: 1, stdout: expect.stringMatching(report) });
});

test('doctor finds a DNS Service that does not answer, and a route into the range of pods', async () => {
  const rule = (verb: string) => worker!.ok(`iptables -t raw ${verb} OUTPUT -d 10.96.0.10 -j DROP`.split(' '));
  const route = (verb: string) => worker!.ok(`ip route ${verb} 10.244.200.0/24 dev eth0`.split(' '));
  await Promise.all([rule('-I'), route('add')]);
  const { stdout } = await worker!.wherry(['doctor']);
  await Promise.all([rule('-D'), route('del')]);
  expect(stdout).toMatch(/cluster DNS +FAIL +10.96.0.10 does not answer/);
  expect(stdout).toMatch(/ranges +FAIL +the route to 10.244.200.0\/24 on eth0/);
});

test('a worker follows its new address by itself', async () => {
  await worker!.changeAddress(102);
  await worker!.maintainOften();
  await eventually('the node has the new address', async () => (await addressOf(first!, 'host2')) === worker!.address);
  await expectUndisturbed(first!);
});

test('a single control plane follows its new address at its next start, and a worker with one command', async () => {
  await first!.changeAddress(101);
  expect((await first!.wherry(['maintain'])).stdout).toBe('');
  await followInstructions(await first!.wherryOk(['restart']));
  expect(await addressOf(first!, 'host1')).toBe(first!.address);
  expect(await first!.wherryOk(['etcd', 'member', 'list'])).toContain(`https://${first!.address}:2380`);
  expect(await first!.wherryOk(['token', 'create', '--print-join-command'])).toContain(`${first!.address}:6443`);
  await expectUndisturbed(first!);
});

test('a single control plane also follows a new address after a reboot', async () => {
  await first!.reboot();
  await first!.changeAddress(1);
  const log = () => first!.logOf('maintenance');
  await eventually('the host has moved', async () => (await log()).includes('wherry join'), 240_000);
  await followInstructions(await log());
  await expectUndisturbed(first!);
});

test('a worker refuses a server that its authority has not signed, and changes nothing', async () => {
  const kubeconfig = () => readFileSync(join(worker!.home, 'kubelet.kubeconfig'), 'utf8');
  const before = kubeconfig();
  // The store has another authority.
  const { code, stderr } = await worker!.wherry(['join', `${first!.address}:2379`]);
  expect([code, stderr]).toEqual([
    1,
    expect.stringContaining("was not verified as an apiserver of this host's cluster"),
  ]);
  expect(kubeconfig()).toBe(before);
});

test('restore refuses a damaged or foreign file, and a host that has a cluster', async () => {
  const [backup, damaged, snapshot] = ['backup', 'damaged', 'snapshot'].map((name) => join(hosts.folder, name));
  await first!.wherryOk(['backup', backup!]);
  await first!.wherryOk(['etcd', 'snapshot', 'save', snapshot!]);
  const bytes = readFileSync(backup!);
  writeFileSync(damaged!, bytes.fill('#', bytes.lastIndexOf('/registry/'), bytes.lastIndexOf('/registry/') + 1));
  for (const [host, file, message] of [
    [spare, damaged, 'is damaged: a checksum is wrong'],
    [spare, snapshot, 'is not a file of "wherry backup"'],
    [worker, backup, 'this host already has a cluster'],
  ] as const)
    expect(await host!.wherry(['restore', file!])).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });
  expect(await tracesOf(spare!)).toEqual(untouched);
});

test('after the disk of the control plane is destroyed, restore brings the cluster back on another host', async () => {
  const backup = join(hosts.folder, 'backup');
  await first!.kubectl(['create', 'configmap', 'kept']);
  await first!.wherryOk(['backup', backup]);
  const revision = await first!.kubectl(['create', 'configmap', 'lost', '-o', 'jsonpath={.metadata.resourceVersion}']);
  await first!.powerOff();
  // The simulated hosts share a disk, so the volumes of the worker are in the folder that `init` has named.
  for (const path of globSync(['*', 'state/*'], { cwd: first!.home }))
    if (!['state', 'state/local-path'].includes(path)) rmSync(join(first!.home, path), { recursive: true });

  await followInstructions(
    await spare!.wherryOk(['restore', backup, `--container-runtime-endpoint=${spare!.engine.endpoint}`]),
  );
  expect(await spare!.kubectl(['get', 'configmaps', '-o', 'name'])).toBe(
    'configmap/kept\nconfigmap/kube-root-ca.crt\n',
  );
  expect(
    await spare!.kubectl(['get', '--raw', `/api/v1/configmaps?watch=1&timeoutSeconds=5&resourceVersion=${revision}`]),
  ).toContain('"code":410');
  expect(await addressOf(spare!, 'host1')).toBe(spare!.address);
  await expectUndisturbed(spare!);
});

test('no error keeps repeating in the journals', () => expectQuietJournals([spare!, worker!]));

test('reset leaves nothing on a restored host', async () => {
  await spare!.wherryOk(['reset', '--force']);
  expect(await tracesOf(spare!)).toEqual(untouched);
});
