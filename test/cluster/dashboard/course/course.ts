import { readFileSync } from 'node:fs';
import type { Frame, Locator, Page } from 'playwright-core';
import { expect } from 'vitest';
import { parse } from 'yaml';
import { checkoutRoot } from '../../../harness/programs.ts';
import { eventually } from '../../../harness/wait.ts';

/** The way in which a test uses the page and runs commands. */
export interface Learner {
  press(button: Locator): Promise<void>;
  /** Runs a command that must succeed. @param block its element in the page @returns its output */
  run(command: string, block: Locator): Promise<string>;
  /** Is called while the solution of a step is open, after its commands. */
  afterCommands?(stepTitle: string): Promise<void>;
}

const read = (path: string): string =>
  readFileSync(`${checkoutRoot}apps/dashboard/page/lessons/content/${path}`, 'utf8');
const ids = (parse(read('index.yaml')) as { course: string[] }).course;
export const lessonTitles: readonly string[] = ids.map((id) => /^# (.*)$/m.exec(read(`course/${id}.md`))![1]!);

/** An autoscaler and a lost node need more than a minute. */
const stepMs = 300_000;

/**
 * The outputs that the texts promise, by the title of the step and a part of the command. Each of these commands can be
 * repeated.
 */
const outputs: Record<string, Record<string, RegExp>> = {
  'Let a container crash': { logs: /listening on 8080/ },
  'Be the scheduler': { 'get pods': /shop-2 +0\/1 +Pending/ },
  'Ask for too much': { describe: /3 Insufficient cpu/ },
  'Start them again': { 'get deployment': /shop +2\/3/ },
  'Follow a request': { wget: /Hello from Wherry, pod shop-/ },
  'Find where it stops': { wget: /\(10\.[\d.]+\): Connection refused/ },
  'Roll back': { wget: /Welcome to the shop/ },
  'Refer to it': { '--list': /MESSAGE from configmap shop/ },
  'Change the value': { wget: /Fresh bread today/ },
  'Bring it to the pods': { wget: /Fresh bread today/ },
  'Claim a volume': { 'ls -l': /total 0/ },
  'Route by path': { '-s -H': /Cake today/, bank: /404 Not Found/ },
  'Close the front': { curl: /1 loaf/ },
  'Read the error': { '-si': /503 Service Unavailable|404 Not Found/, 'orders.txt': /1 loaf/ },
  'Bring the node back': { 'get pods': /Terminating/, events: /PersistentVolume's node affinity/ },
  'Closing time': { describe: /above ?target/ },
};

/** Takes all steps of the lesson that the page shows. It ends while the last step is done. */
export async function takeLesson(view: Page | Frame, title: string, learner: Learner): Promise<void> {
  await view.getByRole('heading', { name: title }).waitFor();
  const position = await view.getByText(/Step 1 of \d/).textContent();
  const steps = Number(position!.at(-1));
  for (let number = 1; number <= steps; number++) {
    if (number > 1) await learner.press(view.getByRole('button', { name: 'Next step' }));
    await view.getByText(`Step ${number} of`).waitFor();
    await takeStep(view, learner);
  }
}

/** Runs the commands of the text, and then those that only the solution has. */
async function takeStep(view: Page | Frame, learner: Learner): Promise<void> {
  const title = (await view.locator('.lesson-text > h3').textContent())!;
  const verdict = view.locator('.lesson .verdict');
  await verdict.getByText('Not yet.').waitFor();
  // The solution is opened first, because this button becomes "Next step" as soon as the check passes.
  for (const name of ['Give me a hint', 'Show the solution']) await learner.press(view.getByRole('button', { name }));
  await view.getByLabel('Solution').waitFor();
  expect(await verdict.textContent(), title).toMatch(/^Not yet\. Goal:/);
  const blocks = view.locator('.lesson-text').getByLabel('Command', { exact: true });
  for (const command of new Set(await blocks.locator('code').allTextContents())) {
    const block = blocks.filter({ has: view.getByText(command, { exact: true }) }).first();
    const [, promised] = Object.entries(outputs[title] ?? {}).find(([part]) => command.includes(part)) ?? [];
    if (promised === undefined) await learner.run(command, block);
    else await eventually(command, async () => expect(await learner.run(command, block)).toMatch(promised));
  }
  await learner.afterCommands?.(title);
  await eventually(title, async () => expect(await verdict.textContent()).toBe('Done.'), stepMs);
}
