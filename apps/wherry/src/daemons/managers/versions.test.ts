import { expect, test } from 'vitest';
import { installedVersion, isNewerVersion, formatUpgradeResult } from './versions.ts';

test('shows the versions before and after, and the hosts to upgrade next, control planes first', () => {
  const after = new Map([
    ['a', '0.2.0'],
    ['b', undefined],
    ['c', '0.2.0'],
    ['d', '0.1.0'],
  ]);
  expect(formatUpgradeResult('a', '0.1.0', after, ['a', 'c', 'd'])).toBe(
    'a: 0.1.0 -> 0.2.0\nThese hosts run another version. Upgrade them next, one at a time: d, b\n',
  );
  expect(formatUpgradeResult('a', undefined, new Map([['a', '0.2.0']]), ['a'])).toBe(
    'a: an unknown version -> 0.2.0\n',
  );
});

test('finds the version of daemons that an installer has installed', () => {
  const version = (main: string): string | undefined => installedVersion([{ command: ['node', main] }]);
  expect(version('/usr/local/lib/wherry/0.1.0-4d70304/lib/kubelet.mjs')).toBe('0.1.0-4d70304');
  expect(version('/root/wherry/apps/kubelet/src/main.ts')).toBeUndefined();
  expect(installedVersion([])).toBeUndefined();
});

test('a downgrade is named, and hosts with a newer version are not offered for an upgrade', () => {
  const after = new Map(Object.entries({ a: '0.9.0 (commit fffffff)', b: '0.10.0 (commit 1111111)' }));
  expect(formatUpgradeResult('a', '0.10.0-0123456789ab', after, [])).toBe(
    'a: 0.10.0-0123456789ab -> 0.9.0 (commit fffffff), which is a downgrade\nThese hosts run a newer version: b\n',
  );
});

test('a release is newer than its candidates, and no build is newer than another', () => {
  const versions = ['0.9.0-ff', '0.10.0-rc.2-ff', '0.10.0-rc.10 (commit 1)', '0.10.0-aa', '0.10.0-ff'];
  expect(versions.map((one) => versions.filter((other) => isNewerVersion(one, other)).length)).toEqual([0, 1, 2, 3, 3]);
});
