import { spawn, spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const fakeDaemon = fileURLToPath(new URL('testing/fake-daemon.ts', import.meta.url));

/** Runs the fake daemon, sends it `signals` after its start, and waits until it exits. */
async function runFakeDaemon(
  end: string,
  signals: NodeJS.Signals[] = [],
): Promise<{ code: number | null; log: string[] }> {
  const child = spawn(process.execPath, [fakeDaemon, `--end=${end}`], { stdio: ['ignore', 'inherit', 'pipe'] });
  let text = '';
  child.stderr.on('data', (chunk: Buffer) => {
    text += chunk.toString();
    const next = text.includes('"running"') ? signals.shift() : undefined;
    if (next !== undefined) child.kill(next);
  });
  const code = await new Promise<number | null>((resolve) => child.once('close', resolve));
  const log = text.split('\n').filter((line) => line !== '');
  return { code, log: log.map((line) => String((JSON.parse(line) as { msg?: unknown }).msg)) };
}

test('stops gracefully after a signal', async () => {
  expect(await runFakeDaemon('gracefully', ['SIGTERM'])).toEqual({
    code: 0,
    log: ['starting', 'running', 'stopping', 'stopped'],
  });
});

test('exits with an error after an exception or an unhandled rejection', async () => {
  expect(await runFakeDaemon('throw')).toEqual({ code: 1, log: ['starting', 'running', 'failed'] });
  expect(await runFakeDaemon('reject')).toEqual({ code: 1, log: ['starting', 'running', 'unhandled rejection'] });
});

test('exits if it does not stop in time, or after a second signal', async () => {
  expect(await runFakeDaemon('hang', ['SIGINT'])).toEqual({
    code: 1,
    log: ['starting', 'running', 'stopping', 'not stopped in time, exiting'],
  });
  const { code, log } = await runFakeDaemon('hang', ['SIGTERM', 'SIGTERM']);
  expect(code).toBe(1);
  expect(log.at(-1)).toBe('second signal, exiting at once');
});

test.each([
  [['--end=x', '--v=3'], 0, ''],
  [['--unknown=1'], 1, "error: unknown option '--unknown=1'"],
  [['--v=x'], 1, "argument 'x' is invalid"],
  [['--config=/missing.yaml'], 1, 'error: config file "/missing.yaml"'],
])('only checks its flags %j with --check-flags', (flags, code, message) => {
  const { status, stderr } = spawnSync(process.execPath, [fakeDaemon, ...flags, '--check-flags'], { encoding: 'utf8' });
  expect(status).toBe(code);
  if (message === '') expect(stderr).toBe('');
  else expect(stderr).toContain(message);
});
