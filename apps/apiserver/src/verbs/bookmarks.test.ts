import { expect, onTestFinished, test, vi } from 'vitest';
import { scheduleBookmarks } from './bookmarks.ts';

test('the watches of a connection share one timer, which ends with the last of them', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const connection = {};
  const sent: string[] = [];
  const stopPods = scheduleBookmarks(connection, () => sent.push('pods'));
  vi.advanceTimersByTime(20_000);
  const stopNodes = scheduleBookmarks(connection, () => sent.push('nodes'));
  vi.advanceTimersByTime(40_000);
  expect(sent).toEqual(['pods', 'nodes']);
  stopPods();
  vi.advanceTimersByTime(60_000);
  stopNodes();
  expect(vi.getTimerCount()).toBe(0);
  scheduleBookmarks(connection, () => sent.push('later'));
  vi.advanceTimersByTime(60_000);
  expect(sent).toEqual(['pods', 'nodes', 'nodes', 'later']);
});
