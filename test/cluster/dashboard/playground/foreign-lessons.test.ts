import type { Frame } from 'playwright-core';
import { expect, test } from 'vitest';
import { endlessExpression, exampleExpression, exampleLesson } from '../../../harness/example-lesson.ts';
import { findSeriousViolations } from '../axe.ts';
import { openLessonFile } from '../lessons.ts';
import { openTab } from './tab.ts';

async function runSolution(view: Frame): Promise<void> {
  await view.getByRole('button', { name: 'Show the solution' }).click();
  await view.getByLabel('Solution').getByRole('button', { name: 'Run' }).click();
  await view.getByText('Done.').waitFor();
}

test('a teacher shares a lesson, and the progress of a learner survives reloads', async () => {
  const teacher = await openTab();
  await teacher.paste(`cat > scale.md <<'EOF'\n${exampleLesson}EOF\nshare scale.md\n`);
  const { hash } = new URL(await teacher.page.getByLabel('Link', { exact: true }).inputValue());
  const tab = await openTab(hash);
  await tab.page.getByText('A Deployment keeps a number of equal pods running.', { exact: true }).waitFor();
  await tab.click(/^Start$/);
  const reload = async (): Promise<Frame> => {
    await tab.page.reload();
    return tab.dashboard();
  };
  let view = await tab.dashboard();
  await view.getByText('Goal: Three pods are ready.').waitFor();
  await view.getByRole('button', { name: 'Give me a hint' }).click();
  view = await reload();
  await view.getByText('kubectl scale --help').waitFor();
  await runSolution(view);
  expect(await findSeriousViolations(tab.page)).toEqual([]);
  await tab.run('kubectl scale deployment shop --replicas=1');
  view = await reload();
  await view.getByRole('button', { name: 'Next step' }).click();
  view = await reload();
  await view.getByText('Step 2 of 2').waitFor();
  await view.getByText('Goal: The Service answers.').waitFor();
  await runSolution(view);
  await view.getByRole('button', { name: 'Clean up' }).click();
  await view.getByRole('button', { name: 'More pods' }).getByText('Solved').waitFor();
});

test('a file from Windows works, and its HTML, images and scripts stay text', async () => {
  const markup = ['<img src=x onerror=console.error(1)>', '[here](javascript:console.error(2))'];
  const text = `${markup.join('\n\n')}\n\n![cat](https://other.invalid/cat.png) [docs](https://other.invalid/)`;
  const lesson = exampleLesson.replace('## Set-up', `${text}\n\n## Set-up`);
  const tab = await openTab('#/lessons');
  const view = await tab.dashboard();
  await openLessonFile(view, `\uFEFF${lesson.replaceAll('\n', '\r\n')}`);
  for (const shown of [...markup, '[Image, not loaded: cat]']) await view.getByText(shown).waitFor();
  expect(await view.locator('.lesson a').allTextContents()).toEqual(['docs', 'its objects']);
  await view.getByRole('button', { name: 'Give me a hint' }).click();
  await runSolution(view);
});

test('a bad lesson has a message with its line or limit, and leaves a working page', async () => {
  const tab = await openTab('#/lessons');
  const view = await tab.dashboard();
  for (const [text, message] of [
    [exampleLesson + 'a'.repeat(10 << 20), 'A lesson has at most 128 KiB'],
    [exampleLesson.replace(exampleExpression, 'get('), 'Line 35: the expression is invalid'],
    [exampleLesson.replace('name: shop', 'name: SHOP'), 'Line 8: the object was not created'],
  ] as const) {
    await openLessonFile(view, text);
    await view.getByRole('alert').getByText(message).waitFor();
  }
  await tab.sees('kubectl get namespaces | grep -c exercise- || true', /^0$/);
  const slowMatch = `['${'a'.repeat(60_000)}'].all(text, text.matches('${'[a-z]{1000}'.repeat(50)}'))`;
  for (const expression of [endlessExpression, slowMatch]) {
    await openLessonFile(view, exampleLesson.replace(exampleExpression, expression));
    await view.getByText('The check in line 35 of the lesson is wrong').waitFor();
    await view.getByRole('button', { name: 'Clean up' }).click();
  }
  await tab.run('kubectl get nodes');
});
