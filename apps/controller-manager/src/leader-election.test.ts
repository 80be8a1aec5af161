import { expect, onTestFinished, test, vi } from 'vitest';
import { keepBetweenTerms } from './leader-election.ts';

test('controllers continue after a short pause, but not after a long one or after another leader', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const opened: AbortSignal[] = [];
  const work = keepBetweenTerms((signal) => {
    opened.push(signal);
    return () => Promise.resolve();
  }, new AbortController().signal);
  const closed = () => opened.map(({ aborted }) => aborted);
  const [leading, tenure] = [new AbortController().signal, new AbortController()];

  await work(leading, tenure.signal);
  vi.advanceTimersByTime(120_000);
  await work(leading, tenure.signal);
  expect(closed()).toEqual([false]);

  vi.advanceTimersByTime(240_000);
  await work(leading, tenure.signal);
  expect(closed()).toEqual([true, false]);

  tenure.abort();
  expect(closed()).toEqual([true, true]);
  await work(leading, new AbortController().signal);
  expect(closed()).toEqual([true, true, false]);
});
