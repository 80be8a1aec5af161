import { pods } from '@wherry/api';
import { expect, test } from 'vitest';
import { startDashboard } from '../../harness/open-page.ts';

const count = 2_000;
const parallel = 50;

test('a long list can be searched, but only its visible rows are in the document', async () => {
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
  const { page } = await dashboard.open('/objects/core/v1/pods');
  await page.locator('.count', { hasText: String(count) }).waitFor();
  expect(await page.getByRole('row').count()).toBeLessThan(100);
  await page.getByRole('searchbox').fill('pod-1999');
  await page.getByRole('link', { name: 'pod-1999' }).waitFor();
});
