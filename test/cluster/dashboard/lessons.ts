import { readdirSync, readFileSync } from 'node:fs';
import type { Frame, Locator, Page } from 'playwright-core';
import { expect } from 'vitest';
import { isSoak } from '../../harness/soak.ts';
import { eventually } from '../../harness/wait.ts';
import { show, type Shell } from './play.ts';

const folder = new URL('../../../apps/dashboard/page/lessons/content/exercises/', import.meta.url);

export const exerciseTitles: readonly string[] = readdirSync(folder).flatMap(
  (name) => /^# (.*)$/m.exec(readFileSync(new URL(name, folder), 'utf8'))?.[1] ?? [],
);

/** lessons.test.ts solves all exercises. Real nodes and the playground repeat these. */
export const repeatedExercises: readonly string[] = isSoak
  ? exerciseTitles
  : ['A program ends again and again', 'A pod waits for its disk', 'A connection times out'];

export async function takeTour(page: Page): Promise<string[]> {
  await show(page, '/tour');
  return followTour(page);
}

/** Goes through the tour, and reads the source of each step. @returns the titles of the steps */
export async function followTour(page: Page | Frame): Promise<string[]> {
  await page.getByRole('button', { name: 'Start the tour' }).click();
  const titles: string[] = [];
  const next = page.getByRole('button', { name: /^(Next|Finish)$/ });
  for (let isLast = false; !isLast; ) {
    await page.getByText(`Step ${titles.length + 1} of`).waitFor();
    titles.push((await page.locator('.tour-step h2').textContent())!);
    const source = (await page.locator('.tour-source a').getAttribute('href'))!;
    expect(await (await fetch(new URL(source, page.url()))).text()).toContain('export ');
    isLast = (await next.textContent()) === 'Finish';
    await clickInWindow(next);
  }
  await page.getByText(/You have seen \d+ messages/).waitFor();
  return titles;
}

/** Starts an exercise, runs the commands that the page shows for it, and cleans up. */
export async function solveExercise(page: Page | Frame, title: string, shell: Shell): Promise<void> {
  await page.getByRole('button', { name: title }).click();
  await page.getByText('Not yet.').waitFor();
  const look = (await page.getByLabel('Command', { exact: true }).locator('code').textContent())!;
  for (const name of ['Give me a hint', 'Another hint', 'Show the solution'])
    await clickInWindow(page.getByRole('button', { name }));
  const solution = (await page.getByLabel('Solution').locator('pre code').textContent())!;
  const namespace = /-n (\S+)/.exec(look)![1]!;
  // The fault must show before the repair. Exercises about permissions and connections have healthy pods.
  const hasHealthyPods = /policy|role/.test(look);
  if (hasHealthyPods) await shell(`kubectl -n ${namespace} rollout status deployment/toy-shop`);
  else await eventually(async () => expect(await shell(`kubectl why -n ${namespace} || true`)).toContain('toy-'));
  await eventually(async () => expect(await shell(look)).not.toBe(''));
  expect(await page.getByText('Done.').count()).toBe(0);
  await shell(solution);
  await page.getByText('Done.').waitFor();
  await clickInWindow(page.getByRole('button', { name: 'Clean up' }));
  await page.getByRole('button', { name: title }).getByText('Solved').waitFor();
}

/** Opens a lesson in the list of the lessons, as from a file. */
export async function openLessonFile(page: Page | Frame, text: string): Promise<void> {
  const file = { name: 'lesson.md', mimeType: 'text/markdown', buffer: Buffer.from(text) };
  await page.locator('input[type=file]:enabled').setInputFiles(file);
}

/** Clicks a button that must be visible without scrolling. */
async function clickInWindow(button: Locator): Promise<void> {
  const overhang = await button.evaluate((element) => {
    const { scrollY, innerHeight } = element.ownerDocument.defaultView;
    return element.getBoundingClientRect().bottom + scrollY - innerHeight;
  });
  expect(overhang).toBeLessThanOrEqual(0);
  await button.click();
}
