import { expect, test } from 'vitest';
import { installedVersion, formatUpgradeResult } from './versions.ts';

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
