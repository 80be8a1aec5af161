import { createLogger } from '@wherry/daemon';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parsedObjects } from './cache/entry.ts';
import { encodedObjects } from './encoding/views/protobuf-view.ts';
import { shrinkCaches } from './shrink-caches.ts';

test('old events and unused objects are freed every 75 seconds, until the apiserver stops', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const hub = { dropOldEvents: vi.fn() };
  const stopping = new AbortController();
  // Other test files use these caches too, so their total size tells nothing.
  const release = vi.fn();
  for (const limit of [parsedObjects, encodedObjects]) limit.add({ used: false, size: 10, release });
  shrinkCaches(hub, createLogger('test'), stopping.signal);

  await vi.advanceTimersByTimeAsync(74_999);
  expect(release).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1);
  expect(release).toHaveBeenCalledTimes(2);

  await vi.advanceTimersByTimeAsync(75_000);
  stopping.abort();
  await vi.advanceTimersByTimeAsync(75_000);
  expect(hub.dropOldEvents).toHaveBeenCalledTimes(2);
});
