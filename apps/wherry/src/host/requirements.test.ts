import { expect, test } from 'vitest';
import { installError, playHint, requireRootOnLinux } from './requirements.ts';

const user = { platform: 'linux', uid: 1000 };

test.each([
  ['scripts/up', undefined, 'sudo scripts/up'],
  ['a tarball', 'wherry', 'sudo wherry up'],
  ['the npm package', 'npx --offline wherry', 'sudo env "PATH=$PATH" npx --offline wherry up'],
])('a user of %s without root gets the command that works', (_, installed, command) => {
  expect(() => requireRootOnLinux('up', { ...user, installed })).toThrow(
    expect.objectContaining({ message: `wherry up needs root. Try: ${command}\n${playHint(installed)}` }),
  );
  expect(() => requireRootOnLinux('up', { ...user, uid: 0, installed })).not.toThrow();
});

test('elsewhere than on Linux the error does not ask for root', () => {
  expect(() => requireRootOnLinux('down', { platform: 'darwin', uid: 501, installed: 'npx --offline wherry' })).toThrow(
    'wherry down needs Linux, and this is darwin. Run it in a Linux virtual machine',
  );
});

test('when apt-get fails, the error has its reason and the packages', () => {
  const error = Object.assign(new Error('Command failed: apt-get -qq install\nlong'), {
    errorOutput: 'W: old index\nE: Unable to locate package docker.io\n',
  });
  expect(installError('apt-get', ['docker.io', 'iptables'], error).message).toBe(
    'apt-get did not install docker.io, iptables: E: Unable to locate package docker.io. Install them, and run the command again',
  );
  expect(installError('dnf', ['iptables'], new Error('spawn ENOENT')).message).toContain(
    'iptables: spawn ENOENT. Install',
  );
});
