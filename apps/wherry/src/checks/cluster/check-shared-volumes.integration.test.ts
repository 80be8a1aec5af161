import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '@wherry/basics';
import { eventually } from '@wherry/harness/wait';
import { expect, onTestFinished, test, vi } from 'vitest';
import { HostWithVolumes } from '../../testing/host-with-volumes.ts';
import { checkSharedVolumes, missingNfsPrograms, probeExport } from './check-shared-volumes.ts';

test('a host that cannot ask the API says that shared volumes were not checked', async () => {
  const { paths, record } = new HostWithVolumes();
  expect(await checkSharedVolumes(paths, record)).toMatchObject([
    { ok: false, fatal: false, problem: 'not checked: this host has no kubeconfig' },
  ]);
  await expect(missingNfsPrograms(paths)).rejects.toThrow('this host has no kubeconfig');
});

test('a mount that hangs is reported as a silent server, and leaves no process behind', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'probe-'));
  const lock = join(folder.path, 'lock');
  await writeFile(join(folder.path, 'unshare'), `#!/bin/sh\nflock '${lock}' sleep 200\n`, { mode: 0o755 });
  vi.stubEnv('PATH', `${folder.path}:${process.env['PATH']}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const { problem } = await probeExport({ server: 'nas.invalid', path: '/share' }, { nodeIp: '192.0.2.1' }, 300);
  expect(problem).toBe('nas.invalid:/share does not answer');
  await eventually(() => expect(runProgram('flock', ['--nonblock', lock, 'true'])).resolves.toBe(''));
});
