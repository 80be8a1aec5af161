import { PassThrough } from 'node:stream';
import { type Io, SilentExit } from '@wherry/command-line';
import { expect, test } from 'vitest';
import { askForSecret, confirm } from './output.ts';

/** Returns a terminal on which the user types the keys. */
function terminalWith(keys: string): Io {
  const stdin = Object.assign(new PassThrough(), { isTTY: true });
  const stderr = Object.assign(new PassThrough(), { isTTY: true });
  stdin.write(keys);
  return { stdin, stderr, signal: new AbortController().signal } as unknown as Io;
}

test.each([
  ['Ctrl+C', '\x03'],
  ['Ctrl+D', '\x04'],
])('%s at a prompt ends the command without an error message', async (_, key) => {
  await expect(askForSecret(terminalWith(key), 'URL: ')).rejects.toBeInstanceOf(SilentExit);
  await expect(confirm(terminalWith(key), 'reset', 'Continue?', '')).rejects.toBeInstanceOf(SilentExit);
});

test('an answer ends at Enter', async () => {
  expect(await askForSecret(terminalWith('secret\r'), 'URL: ')).toBe('secret');
  await expect(confirm(terminalWith('\r'), 'reset', 'Continue?', '')).rejects.toThrow('reset canceled');
});
