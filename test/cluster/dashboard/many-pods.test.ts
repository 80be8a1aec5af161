import { availableParallelism, loadavg } from 'node:os';
import { pods } from '@wherry/api';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { startDashboard } from './open-page.ts';

const count = 10_000;
const parallel = 50;
const limitMs = 500;

test('the first rows of ten thousand pods are shown within half a second', { timeout: 240_000 }, async () => {
  await using dashboard = await startDashboard({ nodes: 0, controllers: false, scheduler: false });
  const client = dashboard.cluster.client.resource(pods);
  const numbers = Array.from({ length: count }, (_, index) => index).values();
  const create = async (): Promise<void> => {
    for (const number of numbers) {
      const spec = { containers: [{ name: 'web', image: 'web:1' }] };
      await client.create({ metadata: { name: `pod-${number}`, namespace: 'default', labels: { app: 'web' } }, spec });
    }
  };
  await Promise.all(Array.from({ length: parallel }, create));
  const open = async (): Promise<{ page: Page; elapsedMs: number }> => {
    const { page } = await dashboard.open('/kinds?search=pod');
    await page.locator('.kinds a[href^="/objects/core/v1/pods"]').first().waitFor();
    const elapsedMs = await page.evaluate<number>(`(async () => {
      const start = performance.now();
      document.querySelector('.kinds a[href^="/objects/core/v1/pods"]').click();
      while (document.querySelector('[role=cell]') === null) await new Promise(requestAnimationFrame);
      return performance.now() - start;
    })()`);
    return { page, elapsedMs };
  };
  // Other programs on the machine can only make it slower. So the fastest of several attempts counts, and the limit is
  // higher while programs wait for a processor.
  const { page, elapsedMs } = await open();
  const times = [elapsedMs, (await open()).elapsedMs, (await open()).elapsedMs].map(Math.round);
  const waiting = Math.max(1, loadavg()[0]! / availableParallelism());
  console.log(`first rows after ${times.join(', ')} ms; ${waiting.toFixed(1)} programs for each processor`);
  expect(Math.min(...times)).toBeLessThan(limitMs * waiting);
  // The whole list is there, but only what is visible is in the document.
  await page.locator('.count', { hasText: String(count) }).waitFor();
  expect(await page.getByRole('row').count()).toBeLessThan(100);
  await page.getByRole('searchbox').fill('pod-9999');
  await page.getByRole('link', { name: 'pod-9999' }).waitFor();
});
