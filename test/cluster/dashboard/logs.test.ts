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

test('the page stays usable while a pod writes 10,000 lines a second', async () => {
  const { page, errors } = await dashboard.open('logs');
  await page.locator('.log-row').first().waitFor();
  const [first, startMs] = [await lastLine(page), Date.now()];
  const end = first + 5 * linesPerSecond;
  // The time between two frames shows how long the page cannot respond.
  const framesMs = await page.evaluate<number[]>(`new Promise((resolve) => {
    const frames = [];
    let last = performance.now();
    requestAnimationFrame(function step(now) {
      frames.push(now - last);
      last = now;
      const text = [...document.querySelectorAll('.log-row')].at(-1).textContent;
      if (Number(/line (\\d+)/.exec(text)?.[1]) < ${end}) requestAnimationFrame(step);
      else resolve(frames);
    });
  })`);
  const rate = ((await lastLine(page)) - first) / ((Date.now() - startMs) / 1000);
  const sorted = framesMs.toSorted((a, b) => a - b);
  const [median = 0, longest = 0] = [sorted[Math.floor(sorted.length / 2)], sorted.at(-1)];
  console.log(
    `${Math.round(rate)} lines/s; frames: median ${Math.round(median)} ms, longest ${Math.round(longest)} ms`,
  );
  expect(median).toBeLessThan(100);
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
