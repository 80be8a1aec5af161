import { createLogger } from '@wherry/daemon';
import { Registry } from '@wherry/daemon/metrics';
import { expect, test, vi } from 'vitest';
import { addStorageSizeMetric } from './metrics.ts';

test.each([
  ['fails', () => Promise.reject(new Error('no leader'))],
  ['hangs', () => new Promise<number>(() => undefined)],
])('a scrape succeeds without the size if etcd %s', async (_, read) => {
  const registry = new Registry();
  const log = createLogger('test');
  log.level = 'silent';
  addStorageSizeMetric(registry, vi.fn<() => Promise<number>>(read).mockResolvedValueOnce(4096), log);
  expect(await registry.metrics()).toContain('{storage_cluster_id="etcd-0"} 4096');
  expect(await registry.metrics()).not.toContain('etcd-0');
});
