import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { healthyHost } from '../../testing/healthy-host.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { isSystemContainer } from '../facts/gather-container.ts';
import type { HostFacts } from '../facts/host-facts.ts';
import { evaluateHost } from '../host/evaluate-host.ts';
import { withContainerRemedies } from './container-remedies.ts';

test.each<[string, Partial<HostFacts>, RegExp]>([
  ['a module', { modules: { ...healthyHost.modules, vxlan: false } }, /^on the outer host, run "modprobe vxlan"/],
  ['swap', { canSwapSecrets: true }, /^set "swap: 0"/],
  ['the clock', { now: new Date(0) }, /^on the outer host, .*timedatectl/],
  ['the kernel', { kernel: '4.15.0' }, /^on the outer host, install/],
  ['cgroups', { cgroup: { version: 2, controllers: [] } }, /^on the outer host, .*command line/],
  ['a program', { programs: { ...healthyHost.programs, conntrack: false } }, /^apt-get install/],
])('the remedy for %s names the place where it works', (_, facts, remedy) => {
  const problems = evaluateHost({ ...healthyHost, ...facts }, 'worker').filter(({ ok }) => !ok);
  expect(withContainerRemedies(problems, true)[0]?.remedy).toMatch(remedy);
  expect(withContainerRemedies(problems, false)).toEqual(problems);
});

test.each([
  ['run/systemd/container', 'lxc\n', true],
  ['run/systemd/container', 'wsl\n', false],
  ['proc/1/environ', 'TERM=linux\0container=lxc\0', true],
  ['proc/1/environ', 'TERM=linux\0', false],
])('%s with %j marks a system container: %s', (path, content, expected) => {
  const root = temporaryFolder();
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), content);
  expect(isSystemContainer(root)).toBe(expected);
});
