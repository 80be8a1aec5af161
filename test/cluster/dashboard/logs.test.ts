import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from '../../harness/wait.ts';
import { type KubeletFixture, linesPerSecond, startWithKubelet } from './test-kubelet.ts';

let dashboard: KubeletFixture;
beforeAll(async () => {
  dashboard = await startWithKubelet('noisy');
});
afterAll(() => dashboard[Symbol.asyncDispose]());

const lastLine = async (page: Page): Promise<number> =>
  Number(/line (\d+)/.exec((await page.locator('.log-row').last().textContent()) ?? '')?.[1]);

test('the page follows a pod that writes 10,000 lines a second, and draws only the visible rows', async () => {
  const { page, errors } = await dashboard.open('logs');
  await page.locator('.log-row').first().waitFor();
  const end = (await lastLine(page)) + 5 * linesPerSecond;
  await eventually(async () => expect(await lastLine(page)).toBeGreaterThan(end));
  expect(await page.locator('.log-row').count()).toBeLessThan(100);
  expect(errors).toEqual([]);
});

test('a search finds lines while new ones arrive, and lines that the user reads stay', async () => {
  const { page, errors } = await dashboard.open('logs');
  await page.getByRole('searchbox', { name: 'Search the log' }).fill('orders/42 ');
  await eventually(async () => expect(await page.locator('.log-count').textContent()).toMatch(/^\d{3}|,/));
  await page.keyboard.press('Enter');
  const current = page.locator('.log-current');
  expect(await current.locator('.log-match').textContent()).toBe('orders/42 ');
  const text = await current.textContent();
  await page.getByText('Paused, so that the lines you read do not disappear.').waitFor({ timeout: 60_000 });
  expect(await current.textContent()).toBe(text);
  const before = await lastLine(page);
  await page.getByRole('button', { name: 'Go to the end' }).click();
  await eventually(async () => expect(await lastLine(page)).toBeGreaterThan(before + linesPerSecond));
  expect(errors).toEqual([]);
});

test('the download has the whole log, without timestamps unless they are shown', async () => {
  const { page } = await dashboard.open('logs');
  const downloading = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Download' }).click();
  const download = await downloading;
  expect(download.suggestedFilename()).toBe('noisy-main.log');
  const [start] = await (await download.createReadStream()).take(1).toArray();
  expect(String(start)).toMatch(/^line 0 /);
});
