import { setImmediate } from 'node:timers/promises';
import { afterEach, expect, test, vi } from 'vitest';
import { WriteRetries } from './write-retries.ts';

afterEach(() => void vi.useRealTimers());

const failsOnce = (retry = async () => 'written') =>
  vi.fn<() => Promise<string | undefined>>(retry).mockResolvedValueOnce(undefined);

test('writes of one object succeed in the order of their arrival, with at most two attempts each', async () => {
  const retries = new WriteRetries();
  let revision = 0;
  const write = vi.fn(async () => {
    const read = revision;
    await setImmediate();
    return read === revision ? revision++ : undefined;
  });
  const numbers = Array.from({ length: 200 }, (_, index) => index);
  expect(await Promise.all(numbers.map(() => retries.run('a', undefined, write)))).toEqual(numbers);
  expect(write).toHaveBeenCalledTimes(399);
});

test('a retry that hangs delays only the retries of the same key, and only for a second', async () => {
  vi.useFakeTimers();
  const retries = new WriteRetries();
  const hangs = failsOnce(() => new Promise(() => undefined));
  void retries.run('a', undefined, hangs);
  const next = failsOnce();
  const delayed = retries.run('a', undefined, next);
  expect(await retries.run('a', undefined, async () => 'new')).toBe('new');
  expect(await retries.run('b', undefined, failsOnce())).toBe('written');
  await vi.advanceTimersByTimeAsync(999);
  expect(next).toHaveBeenCalledOnce();
  await vi.advanceTimersByTimeAsync(1);
  expect(await delayed).toBe('written');
});

test('the write of a request that has ended is not repeated', async () => {
  const write = failsOnce();
  const result = new WriteRetries().run('a', { signal: AbortSignal.abort() }, write);
  await expect(result).rejects.toMatchObject({ status: { code: 429 } });
  expect(write).toHaveBeenCalledOnce();
});

test('a write that always loses is given up after 64 retries', async () => {
  const write = vi.fn(async () => undefined);
  expect(await new WriteRetries().run('a', undefined, write)).toBeUndefined();
  expect(write).toHaveBeenCalledTimes(65);
});
