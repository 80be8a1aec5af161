import { expect, test } from 'vitest';
import { runProgram, type ProgramOptions } from './run-program.ts';

const shell = (script: string, options?: ProgramOptions) => runProgram('sh', ['-c', script], options);

test('a program receives its input and variables, and its output is returned', async () => {
  expect(await shell('cat; printf "$EXTRA"', { input: 'in ', env: { EXTRA: 'variable' } })).toBe('in variable');
  expect(await runProgram('cat', [])).toBe('');
  expect(await runProgram('true', [], { input: Buffer.alloc(2 ** 20) })).toBe('');
});

test('the error of a failed program has its exit code and both outputs', async () => {
  await expect(shell('echo out; echo why >&2; exit 3')).rejects.toMatchObject({
    message: 'sh -c echo out; echo why >&2; exit 3: why',
    reason: 'failed',
    exitCode: 3,
    output: 'out\n',
  });
  await expect(runProgram('no-such-program', [])).rejects.toMatchObject({ reason: 'missing', exitCode: null });
  await expect(runProgram(import.meta.filename, [])).rejects.toMatchObject({ reason: 'not-started' });
});

test('a program is killed at its limits and by an abort', async () => {
  const killed = (detail: string) => ({ reason: 'killed', detail });
  await expect(shell('exec sleep 600', { timeoutMs: 10 })).rejects.toMatchObject(killed('took longer than 10 ms'));
  await expect(shell('exec yes', { maxOutputBytes: 1_000 })).rejects.toMatchObject(killed('printed too much'));
  await expect(shell('kill -TERM $$')).rejects.toMatchObject(killed('was killed by SIGTERM'));
  const abort = new AbortController();
  const running = shell('exec sleep 600', { signal: abort.signal });
  abort.abort();
  await expect(running).rejects.toMatchObject(killed('was aborted'));
});
