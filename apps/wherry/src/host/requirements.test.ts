import { expect, test } from 'vitest';
import { installError } from './requirements.ts';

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
