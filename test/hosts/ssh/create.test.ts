// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { existsSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { buildTarball, Owner } from '../../harness/hosts/ssh-hosts.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';
import { wherry } from '../../harness/programs.ts';
import { ok, run, start } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

const cluster = { networking: { serviceSubnet: '10.97.0.0/16' } };
let hosts: Hosts;
let owner: Owner;
let tarball: string;
let worker: Host;

beforeAll(async () => {
  [hosts, tarball] = await Promise.all([startHosts(4), buildTarball()]);
  worker = hosts.all[3]!;
  owner = new Owner(hosts);
  await owner.setUp();
  owner.describe(tarball, { cluster });
});
afterAll(() => hosts?.[Symbol.asyncDispose]());

const get = (...args: string[]) => owner.kubectl(['get', ...args]);
const has = (host: Host, path: string): boolean => existsSync(host.virtual.pathOf(path));

function changeFile(path: string, change: (text: string) => string): void {
  const before = readFileSync(path, 'utf8');
  writeFileSync(path, change(before));
  onTestFinished(() => writeFileSync(path, before));
}

/** Returns the only line that a refused command prints. */
async function refusal(): Promise<string> {
  const { code, stdout, stderr } = await owner.apply();
  expect({ code, stdout, stderr }).toEqual({ code: 1, stdout: '', stderr: expect.stringMatching(/^error: .*\n$/) });
  return stderr;
}

async function expectFourNodes(): Promise<void> {
  await eventually(async () =>
    expect(await get('nodes', '--no-headers')).toMatch(
      /^(host[123] +Ready +control-plane .*\n){3}host4 +Ready +<none>/,
    ),
  );
  expect((await owner.ssh('host1', 'sudo wherry etcd member list')).match(/ started .* false/g)).toHaveLength(3);
}

test('an unreachable host is refused', async () => {
  await worker.cutOff();
  onTestFinished(() => worker.restore());
  expect(await refusal()).toContain('host4: cannot log in (ssh: connect to host');
});

test('a changed host key is refused, and the printed command shows the details', async () => {
  const otherKey = readFileSync(owner.file('key.pub'), 'utf8');
  changeFile(owner.file('known_hosts'), (text) => text.replace(/ .*\n/, ` ${otherKey}`));
  const [problem, command] = (await refusal()).split('run: ');
  expect(problem).toContain('host1: its host key has changed');
  expect((await run('sh', ['-c', command!])).stderr).toContain('Offending');
});

test('a damaged tarball is refused', async () => {
  writeFileSync(owner.file('short.tar.gz'), readFileSync(tarball).subarray(0, -5_000));
  changeFile(owner.file('hosts.yaml'), (text) => text.replace(tarball, 'short.tar.gz'));
  expect(await refusal()).toContain('short.tar.gz cannot be used');
});

test('a dry run shows the plan, and no host has changed so far', async () => {
  expect(await owner.applyOk('--dry-run')).toMatch(
    /control-plane +init .*\n(.* control-plane +join .*\n){2}.* worker +join/,
  );
  expect(hosts.all.filter((host) => has(host, '/usr/local/lib'))).toEqual([]);
  expect(existsSync(owner.file('admin.kubeconfig'))).toBe(false);
});

test('one command makes three control planes and a worker of empty hosts', async () => {
  console.log(await owner.applyOk());
  await expectFourNodes();
  expect(await get('service', 'kubernetes')).toContain('10.97.0.1');
  expect(statSync(owner.file('admin.kubeconfig')).mode & 0o777).toBe(0o600);
  expect(await owner.ssh('host1', 'sudo wherry token list')).not.toContain('hosts apply');
});

test('a second run changes nothing, and reports a missing host and other settings', async () => {
  owner.describe(tarball, { hosts: hosts.all.slice(0, 3) });
  onTestFinished(() => owner.describe(tarball, { cluster }));
  const output = await owner.applyOk();
  expect(output.match(/ none /g)).toHaveLength(3);
  expect(output.match(/^(Warning:| {2}ok ).*/gm)).toEqual([
    'Warning: host1: the file differs in networking.serviceSubnet, which only a new host or cluster gets',
    'Warning: the node host4 is not in the file, and stays as it is',
  ]);
  await expectFourNodes();
});

test('a host of another cluster is refused, and keeps its cluster', async () => {
  await owner.ssh('host3', 'sudo wherry reset --yes && sudo wherry init');
  expect(await refusal()).toContain('host3 belongs to another cluster than host1');
  expect(await owner.ssh('host3', 'sudo wherry etcd member list')).toMatch(/^ID.*\n.* host3 .*\n$/);
});

test('the kubeconfig of an earlier cluster is not replaced', async () => {
  for (const { name } of hosts.all.toReversed()) await owner.ssh(name, 'sudo wherry reset --yes');
  expect(await refusal()).toContain('admin.kubeconfig does not belong to a cluster on host1');
  renameSync(owner.file('admin.kubeconfig'), owner.file('earlier.kubeconfig'));
});

test('the command continues after it was killed, here or on a host', async () => {
  for (const host of [hosts.all[0]!, hosts.all[1]!]) {
    const { exited, output } = start(wherry, owner.applyArgs);
    await eventually(() => expect(has(host, '/var/lib/wherry/services/apiserver.json'), output()).toBe(true), 400_000);
    const ofHost = host.virtual.cgroup.processes();
    const pids = (await ok('pgrep', ['-f', 'mjs (init|join) --config'])).split('\n').map(Number);
    for (const pid of pids.filter((one) => ofHost.includes(one))) process.kill(pid, 'SIGKILL');
    expect(await exited).toBe(1);
  }
  const { child, output } = start('setsid', [wherry, ...owner.applyArgs]);
  await eventually(() => expect(has(hosts.all[2]!, '/etc/wherry/host.json'), output()).toBe(true), 400_000);
  process.kill(-child.pid!, 'SIGKILL');
  await owner.applyOk();
  await expectFourNodes();
});

test('no token or key was in the output or in the arguments of a command', () => {
  const logs = hosts.all.map((host) => host.read('/var/log/sudo.log')).join('\n');
  expect(logs).toContain('join --config=/dev/stdin');
  expect(logs + readFileSync(owner.file('apply.log'), 'utf8')).not.toMatch(
    /\b[a-z\d]{6}\.[a-z\d]{16}\b|[\da-f]{64}|PRIVATE KEY|LS0tLS1/,
  );
});

test('no error keeps repeating in the journals', () => expectQuietJournals(hosts.all));
