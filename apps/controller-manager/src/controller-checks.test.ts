import { WorkQueue } from '@wherry/client';
import { Health } from '@wherry/daemon';
import { queueMetrics, Registry } from '@wherry/daemon/metrics';
import { expect, test, vi } from 'vitest';
import { addControllerChecks } from './controller-checks.ts';

test('the check of a controller fails only while one of its own reconciles hangs', async () => {
  using now = vi.spyOn(performance, 'now').mockReturnValue(0);
  const health = new Health();
  const answer = async () => (await health.answer('/healthz'))?.body;
  const observe = addControllerChecks(health, ['busy', 'idle'], queueMetrics(new Registry()));
  const queue = new WorkQueue({ observer: observe('busy') });
  queue.add('key');
  await queue.get();
  expect(await answer()).toBe('ok');
  now.mockReturnValue(16 * 60_000);
  expect(await answer()).toContain('[-]busy failed: reason withheld\n[+]idle ok');
  queue.done('key');
  expect(await answer()).toBe('ok');
});
