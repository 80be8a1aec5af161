import { configMaps } from '@wherry/api';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from '../../harness/wait.ts';
import { startDashboard, type DashboardFixture } from '../../harness/open-page.ts';

let dashboard: DashboardFixture;
/** When `old` existed, and `settings` was red. */
let pastMs: number;
const inDefault = (name: string) => ({ name, namespace: 'default' });
const list = '/objects/core/v1/configmaps?namespace=default';

beforeAll(async () => {
  dashboard = await startDashboard({ nodes: 1 });
  const client = dashboard.cluster.client.resource(configMaps);
  await client.create({ metadata: inDefault('old') });
  const { metadata } = await client.create({ metadata: inDefault('settings'), data: { color: 'red' } });
  // The slider moves in steps of a second.
  pastMs = Date.parse(metadata.creationTimestamp ?? '') + 2_000;
  await eventually(() => expect(Date.now()).toBeGreaterThan(pastMs + 1_000));
  await client.delete('old', { namespace: 'default' });
  await client.patch('settings', { data: { color: 'blue' } }, { type: 'merge', namespace: 'default' });
});
afterAll(() => dashboard[Symbol.asyncDispose]());

/** Moves the slider to the first position at or after a time. */
async function moveSlider(page: Page, timeMs: number): Promise<void> {
  const slider = page.getByRole('slider', { name: 'Time' });
  const firstMs = Number(await slider.getAttribute('min'));
  await slider.fill(String(firstMs + Math.ceil((timeMs - firstMs) / 1_000) * 1_000));
}

test('the slider shows lists and details as they were, and goes back to now', async () => {
  const { page, errors } = await dashboard.open(list);
  const old = page.getByRole('link', { name: 'old', exact: true });
  await page.getByRole('link', { name: 'settings', exact: true }).waitFor();
  expect(await old.count()).toBe(0);
  await page.getByRole('button', { name: 'Now' }).click();
  await moveSlider(page, pastMs);
  await old.waitFor();
  expect(Date.parse(new URL(page.url()).searchParams.get('at') ?? '')).toBeGreaterThanOrEqual(pastMs);

  await page.getByRole('link', { name: 'settings', exact: true }).click();
  await page.getByText('red', { exact: true }).waitFor();
  await page.getByRole('button', { name: 'Actions' }).click();
  await page.getByRole('menuitem', { name: /^Delete\s*The page shows the past/ }).waitFor();
  await page.keyboard.press('Escape');
  await page.reload();
  await page.getByText('red', { exact: true }).waitFor();

  await page.getByRole('button', { name: 'Back to now' }).click();
  await page.getByText('blue', { exact: true }).waitFor();
  expect(new URL(page.url()).searchParams.has('at')).toBe(false);
  expect(errors).toEqual([]);
});

test('the arrow keys move the slider', async () => {
  const { page } = await dashboard.open(list);
  await page.getByRole('button', { name: 'Now' }).press('Enter');
  const slider = page.getByRole('slider', { name: 'Time' });
  await slider.press('Home');
  await page.getByText('No configmaps in the namespace default').waitFor();
  await slider.press('End');
  await page.getByRole('link', { name: 'settings', exact: true }).waitFor();
});

test('a time that is not in the history leads to the present, with the reason', async () => {
  const { page } = await dashboard.open(`${list}&at=2020-01-01T00:00:00Z`);
  await page.getByText(/^The page shows the present: .*too old/).waitFor();
  await page.getByRole('link', { name: 'settings', exact: true }).waitFor();
  expect(new URL(page.url()).searchParams.has('at')).toBe(false);
});
