// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { kubectl, programsFolder, wherry } from '../../harness/programs.ts';
import { start } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';
import { waitMs, writerManifest } from './machine.ts';

/** The machine of these tests is a virtual host itself, so that it can lose its power. */
let hosts: Hosts;
let machine: Host;
let env: NodeJS.ProcessEnv;
const record = '/var/lib/wherry-clusters/dev/cluster.json';
const dualStack = ['--pod-network-cidr=10.50.0.0/16,fd00:50::/56', '--service-cidr=10.51.0.0/16,fd00:51::/112'];
const create = ['up', '--name=dev', '--nodes=2', ...dualStack];

beforeAll(async () => {
  hosts = await startHosts(2, { hasSystemd: false });
  // This host drops forwarded packets by default.
  machine = hosts.all[1]!;
  env = { KUBECONFIG: join(machine.folder, '.kube/config') };
});
afterAll(async () => {
  await hosts?.[Symbol.asyncDispose]();
});

const onMachine = (...command: string[]): Promise<string> => machine.ok(command, { env, timeoutMs: 800_000 });
const reboot = (): Promise<void> => machine.reboot(async () => undefined);
const startsOfWriter = async (): Promise<number> => {
  const [file] = globSync(
    join(machine.folder, 'disk/var/lib/wherry-clusters/dev/dev-2/var/lib/wherry/local-path/*/file'),
  );
  return readFileSync(file!, 'utf8').split('\n').length - 1;
};
const writerHasStarted = (times: number): Promise<boolean> =>
  eventually(`the writer has started ${times} times`, async () => (await startsOfWriter()) >= times, waitMs);

test('an up that was killed is completed by the next one', async () => {
  const [program = '', ...args] = [...machine.enter, wherry, ...create];
  const first = start(program, args, { ...machine.environment, ...env });
  await eventually('the control plane runs', async () => first.output().includes('ok   control plane dev-1'), waitMs);
  first.child.kill('SIGKILL');
  await first.exited;
  await reboot();
  await onMachine(wherry, ...create);
  const addresses = await onMachine(kubectl, 'get', 'node', 'dev-2', '-o', 'jsonpath={.status.addresses[*].address}');
  expect(addresses).toBe('10.200.1.2 fd00:10:200:1::2 dev-2');
  await machine.ok([kubectl, 'apply', '-f', '-'], { env, input: writerManifest('dev-2') });
  await onMachine(kubectl, 'rollout', 'status', 'deployment/writer');
});

test('up changes nothing in a running cluster, and restores its rules', async () => {
  await onMachine('iptables', '--flush');
  const before = await onMachine('pgrep', '-f', '/(apiserver|kubelet).mjs');
  await onMachine(wherry, 'up', '--name=dev');
  expect(await onMachine('pgrep', '-f', '/(apiserver|kubelet).mjs')).toBe(before);
  const tests = hosts.fabric.address(254);
  const refused = await machine.run([
    wherry,
    'node',
    'exec',
    'dev-2',
    '--',
    'curl',
    '-s',
    '--max-time',
    '20',
    `http://${tests}:9`,
  ]);
  expect(refused.code, 'the exit code of a connection that was refused').toBe(7);
});

test('the cluster comes back after a reboot, with its objects and volumes', async () => {
  await reboot();
  expect(await onMachine(wherry, 'cluster', 'list')).toMatch(/^dev +0\/2 /m);
  expect((await machine.run([wherry, 'node', 'start', 'dev-2'])).stderr).toContain('the cluster dev is stopped');
  await onMachine(wherry, 'up', '--name=dev');
  await writerHasStarted(2);
});

test('a lost record and damaged credentials of nodes are rebuilt', async () => {
  const before: unknown = JSON.parse(await onMachine('cat', record));
  const files = ['dev-1/etc/wherry/admin', 'dev-2/etc/wherry/kubelet', 'dev-2/etc/wherry/kube-proxy'];
  await onMachine('rm', record, ...files.map((file) => `/var/lib/wherry-clusters/dev/${file}.kubeconfig`));
  await onMachine(wherry, ...create);
  expect(JSON.parse(await onMachine('cat', record))).toEqual(before);
  await onMachine(kubectl, 'get', 'deployment', 'writer');
});

test('nodes are upgraded if the programs that they ran are gone', async () => {
  await onMachine(wherry, 'down', '--name=dev', '--keep-data');
  const files = globSync(join(machine.folder, 'disk/var/lib/wherry-clusters/dev/{,*/var/lib/wherry/services/}*.json'));
  for (const file of files) writeFileSync(file, readFileSync(file, 'utf8').replaceAll(programsFolder, '/gone/'));
  const { code, stderr } = await machine.run([wherry, 'up', '--name=dev'], { env, timeoutMs: 800_000 });
  expect({ code, stderr }).toEqual({ code: 0, stderr: expect.stringContaining('daemons: upgraded to ') });
  await writerHasStarted(3);
});

test('the cluster comes back after all its certificates have expired', async () => {
  await reboot();
  const [library] = globSync('/usr/lib/*/faketime/libfaketimeMT.so.1');
  const clock = { FAKETIME: '+400d', FAKETIME_DONT_FAKE_MONOTONIC: '1', FAKETIME_FORCE_MONOTONIC_FIX: '0' };
  env = { ...env, LD_PRELOAD: library, ...clock, FAKETIME_DISABLE_SHM: '1', NO_FAKE_STAT: '1' };
  await onMachine(wherry, 'up', '--name=dev');
  expect(await onMachine(wherry, 'get', 'deployment', 'writer', '-o', 'name')).toBe('deployment.apps/writer\n');
  await writerHasStarted(4);
});

test('a cluster with a damaged record can be removed', async () => {
  await onMachine('truncate', '--size=10', record);
  await onMachine(wherry, 'down', '--name=dev', '--delete-volumes');
  expect(await onMachine('find', '/var/lib', '/run', '/sys/fs/cgroup', '-name', 'wherry-*')).toBe('');
  expect(await onMachine('sh', '-c', 'iptables-save; ip link')).not.toMatch(/wherry/i);
});
