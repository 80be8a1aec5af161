import { configMaps, leases } from '@wherry/api';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { RevisionTimestamps } from './cache/revision-timestamps/revision-timestamps.ts';

test('the time of a write is saved after five seconds, unless it only concerns a Lease', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const cluster = await startTestApiserver();
  onTestFinished(() => cluster.close());
  const record = vi.spyOn(RevisionTimestamps.prototype, 'record');
  onTestFinished(() => record.mockRestore());
  const metadata = { name: 'a', namespace: 'default' };

  await cluster.client.resource(configMaps).create({ metadata });
  vi.advanceTimersByTime(5_000);
  await record.mock.results[0]?.value;
  expect(record).toHaveBeenCalledTimes(1);

  await cluster.client.resource(leases).create({ metadata, spec: {} });
  vi.advanceTimersByTime(5_000);
  expect(record).toHaveBeenCalledTimes(1);
});
