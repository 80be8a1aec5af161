import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { commandLineOf, hasEnded, waitUntilLoaded } from './proc.ts';

test('a new process has its command line after the wait, and an ended one is not waited for', async () => {
  for (let round = 0; round < 20; round++) {
    const child = spawn('sleep', ['60'], { stdio: 'ignore' });
    const pid = child.pid as number;
    waitUntilLoaded(pid);
    expect(commandLineOf(pid)).toEqual(['sleep', '60']);
    expect(hasEnded(pid)).toBe(false);
    child.kill('SIGKILL');
    await once(child, 'exit');
    waitUntilLoaded(pid);
    expect(hasEnded(pid)).toBe(true);
  }
});

test('a zombie process has ended', async () => {
  // The program that replaces the shell never reads the exit code of the shell's child.
  const parent = spawn('sh', ['-c', 'true & echo $!; exec sleep 60'], { stdio: ['ignore', 'pipe', 'ignore'] });
  const [line] = (await once(parent.stdout, 'data')) as [Buffer];
  const pid = Number(String(line));
  try {
    await eventually(() => expect(hasEnded(pid)).toBe(true));
    expect(commandLineOf(pid)).toBeUndefined();
  } finally {
    parent.kill('SIGKILL');
  }
});
