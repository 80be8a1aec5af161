import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { runOnNfs } from './run-on-nfs.ts';

const timedOut = { exitCode: null, output: '', errors: 'the NFS server did not respond within 1s' };
const run = (script: string, dir: string) => runOnNfs('sh', ['-c', `cd ${dir}; ${script}`], { timeoutMs: 1_000 });

test('the children of a program are killed at the timeout', async () => {
  using dir = mkdtempDisposableSync(join(tmpdir(), 'nfs-'));
  expect(await run('flock lock sleep 600 & wait', dir.path)).toEqual(timedOut);
  await eventually(async () => (await run('test -e lock && flock -n lock true', dir.path)).exitCode === 0);
});

test('a command that survives the signal is not waited for, and starts again only after its end', async () => {
  using dir = mkdtempDisposableSync(join(tmpdir(), 'nfs-'));
  const script = 'echo start >> starts; setsid timeout 60 sh -c "until test -e end; do sleep 0.1; done" & wait';
  expect(await run(script, dir.path)).toEqual(timedOut);
  expect(await run(script, dir.path)).toEqual(timedOut);
  expect(readFileSync(join(dir.path, 'starts'), 'utf8')).toBe('start\n');
  writeFileSync(join(dir.path, 'end'), '');
  await eventually(async () => (await run(script, dir.path)).exitCode === 0);
});
