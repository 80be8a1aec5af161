import { expect, test } from 'vitest';
import { poll, retry } from './poll.ts';

const long = { timeoutMs: 60_000, intervalMs: 1 };
const fail = (message: string) => Promise.reject(new Error(message));

test('poll returns the first result that is neither undefined nor false', async () => {
  const results = [undefined, false, 0, 1];
  expect(await poll(() => results.shift(), long)).toBe(0);
});

test('poll returns undefined after the timeout, and ends at an error or an abort', async () => {
  expect(await poll(() => false, { timeoutMs: 5 })).toBeUndefined();
  await expect(poll(() => fail('broken'), long)).rejects.toThrow('broken');
  await expect(poll(() => false, { ...long, signal: AbortSignal.abort() })).rejects.toThrow('aborted');
});

test('retry repeats temporary errors until the timeout', async () => {
  let attempts = 0;
  const thirdSucceeds = async () => (++attempts < 3 ? fail('not yet') : false);
  expect(await retry(thirdSucceeds, long)).toBe(false);
  await expect(retry(() => fail('never'), { timeoutMs: 5 })).rejects.toThrow('never');
  await expect(retry(() => fail('final'), { ...long, isTemporary: () => false })).rejects.toThrow('final');
});
