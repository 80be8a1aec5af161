import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { healthyHost } from '../../testing/healthy-host.ts';
import type { HostFacts } from '../facts/host-facts.ts';
import { checkTimeSync } from './check-clock.ts';
import { evaluateHost } from './evaluate-host.ts';
import { withRaspberryPiRemedies } from './raspberry-pi.ts';

const file = '/boot/firmware/cmdline.txt';
const line = 'console=tty1 root=/dev/mmcblk0p2 rootwait';
const withoutMemory = { cgroup: { ...healthyHost.cgroup, controllers: ['cpuset', 'cpu', 'io', 'pids'] } };

function remediesOf(changes: Partial<HostFacts>, files: Record<string, string> = {}): string {
  const root = mkdtempSync(join(tmpdir(), 'wherry-pi-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  const facts = { ...healthyHost, ...changes };
  const findings = withRaspberryPiRemedies(evaluateHost(facts, 'worker'), { root, kernel: facts.kernel });
  return findings.flatMap(({ remedy }) => remedy ?? []).join('\n');
}

test.each([
  ['/boot/cmdline.txt', {}],
  [file, { '/boot/cmdline.txt': 'This file has moved.\n' }],
  ['/boot/firmware/current/cmdline.txt', { [file]: `${line} cgroup_enable=memory\n` }],
])('the remedy for the memory cgroup names %s if the firmware reads that file', (path, unused) => {
  expect(remediesOf(withoutMemory, { ...unused, [path]: `${line}\n` })).toBe(
    `add a space and cgroup_enable=memory to the end of the line in ${path}, and reboot; the file must stay one line`,
  );
});

test.each([
  ['on a second line', `${line}\r\ncgroup_enable=memory\r\n`, /^the firmware reads only the first line/],
  ['without a space', `${line}cgroup_enable=memory`, /^add a space/],
  ['before its opposite', `${line} cgroup_enable=memory cgroup_disable=memory`, /^replace cgroup_disable/],
  ['that is newer than the boot', `${line} cgroup_enable=memory\n`, /^reboot/],
])('an option %s gets a matching remedy', (_, text, remedy) => {
  expect(remediesOf(withoutMemory, { [file]: text, '/proc/cmdline': line })).toMatch(remedy);
});

test('a kernel that ignores the option must be upgraded', () => {
  const text = `${line} cgroup_enable=memory\n`;
  expect(remediesOf(withoutMemory, { [file]: text, '/proc/cmdline': text })).toMatch(/^upgrade the kernel/);
});

test('other hosts keep the general remedy, and a working Raspberry Pi gets none', () => {
  expect(remediesOf(withoutMemory)).toContain('kernel command line');
  expect(remediesOf({}, { [file]: line })).toBe('');
});

test.each([
  ['5.15.0-1061-raspi', 'linux-modules-extra-raspi'],
  ['6.8.0-1010-raspi', 'modprobe vxlan'],
  ['5.15.0-119-generic', 'modprobe vxlan'],
])('the remedy for a missing module of the kernel %s is %s', (kernel, remedy) => {
  expect(remediesOf({ kernel, modules: { ...healthyHost.modules, vxlan: false } })).toContain(remedy);
});

test('only a host that still waits for its time server gets a warning', async () => {
  const check = (settings: string) => checkTimeSync(() => Promise.resolve(`CanNTP=yes\n${settings}\n`));
  expect(await check('NTP=yes\nNTPSynchronized=no')).toMatchObject([{ ok: false, fatal: false }]);
  expect(await check('NTP=yes\nNTPSynchronized=yes')).toEqual([]);
  expect(await check('NTP=no\nNTPSynchronized=no')).toEqual([]);
});
