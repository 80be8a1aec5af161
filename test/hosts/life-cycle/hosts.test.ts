import { existsSync, readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { hasEnded } from '../../../apps/wherry/src/host/processes/proc.ts';
import { ok } from '../../harness/run.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { mountsBelow } from '../../harness/hosts/leftovers.ts';
import { eventually } from '../../harness/wait.ts';

/** Tests the simulated hosts themselves, without Wherry. */
let hosts: Hosts;
let first: Host;
let second: Host;
beforeAll(async () => {
  hosts = await startHosts(2);
  [first, second] = hosts.all as [Host, Host];
});
afterAll(async () => {
  await hosts?.[Symbol.asyncDispose]();
});

/** If a host can be reached, it rejects connections to an unused port. */
async function reaches(from: Host, to: Host): Promise<boolean> {
  const { code, stderr } = await from.run(['timeout', '1', 'bash', '-c', `: < /dev/tcp/${to.address}/9`]);
  if (stderr.includes('refused')) return true;
  if (code !== 124 && !stderr.includes('No route')) throw new Error(`exit code ${code}: ${stderr}`);
  return false;
}
const reach = (from: Host, to: Host): Promise<boolean> =>
  eventually(`${from.name} reaches ${to.name}`, () => reaches(from, to));

test('reach one another until one is disconnected, in one direction or both', async () => {
  await reach(first, second);
  for (const way of ['both', 'in', 'out'] as const) {
    await second.cutOff(way);
    expect([await reaches(first, second), await reaches(second, first)]).toEqual([false, false]);
    await reach(first, hosts.outside);
    await second.restore();
    await reach(first, second);
    await reach(second, first);
  }
});

test('lose the contents of their memory with a reboot, and keep those of the disk', async () => {
  const { docker } = first.engine;
  await ok('sh', ['-c', 'tar -cf - --files-from=/dev/null | docker import - empty:1'], {
    env: { DOCKER_HOST: first.engine.endpoint },
  });
  await first.ok(['ip', 'link', 'add', 'something', 'type', 'bridge']);
  await first.reboot(async () => undefined);
  expect((await docker.listImages()).flatMap(({ RepoTags }) => RepoTags ?? [])).toEqual(['empty:1']);
  expect((await first.run(['ip', 'link', 'show', 'something'])).stderr).toContain('does not exist');
  await reach(second, first);
});

test('have their own name, mounts, cgroup root and system folders', async () => {
  const files = ['/etc/mine', '/run/mine', '/var/lib/mine', '/var/log/mine'];
  await first.ok(['touch', ...files]);
  await first.ok(['mount', '-t', 'tmpfs', 'mine', '/mnt']);
  expect(files.filter((file) => existsSync(file) || existsSync(second.virtual.pathOf(file)))).toEqual([]);
  expect(readFileSync('/proc/self/mounts', 'utf8') + second.read('/proc/self/mounts')).not.toContain('mine /mnt');
  expect(await first.ok(['hostname'])).toBe('host1\n');
  expect(first.read('/proc/self/cgroup')).not.toContain('wherry');
  await first.reboot(async () => undefined);
  expect(files.filter((file) => !existsSync(first.virtual.pathOf(file)))).toEqual(['/run/mine']);
});

test('leave no process, mount or cgroup behind, and do not disturb hosts of other runs', async () => {
  const others = await startHosts(1);
  const { virtual } = others.all[0] as Host;
  expect(others.fabric.run).not.toBe(hosts.fabric.run);
  const processes = virtual.cgroup.processes();
  expect(processes).not.toEqual([]);
  await others[Symbol.asyncDispose]();
  expect(processes.filter((pid) => !hasEnded(pid))).toEqual([]);
  expect([others.fabric.layout.folder, ...virtual.cgroup.folders].filter((path) => existsSync(path))).toEqual([]);
  expect(mountsBelow(others.folder)).toEqual([]);
  await reach(first, second);
});
