import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { exampleLesson } from '../../harness/example-lesson.ts';
import { eventually } from '../../harness/wait.ts';
import { exerciseTitles, openLessonFile, solveExercise, takeTour } from './lessons.ts';
import { show, startPlay, type Play } from './play.ts';

let play: Play;
beforeAll(async () => {
  play = await startPlay('--programs');
});
afterAll(() => play[Symbol.asyncDispose]());

test('the tour shows the messages of a new pod one by one, and cleans up', async () => {
  const titles = await takeTour(play.page);
  expect(titles[0]).toBe('You make a wish');
  expect(titles).toContain('The pod is ready');
  await eventually(async () => expect(await play.shell('kubectl get namespaces')).not.toContain('tour-'));
  expect(play.errors.splice(0)).toEqual([]);
});

test.for(exerciseTitles)('the solution of "%s" repairs the fault', async (title) => {
  // A new page and no stored namespace make the test independent of a failure of the one before.
  await play.page.evaluate(`localStorage.removeItem('exercise-namespace')`);
  await play.page.goto(new URL('/exercises', play.page.url()).href);
  await solveExercise(play.page, title, play.shell);
  expect(play.errors.splice(0)).toEqual([]);
});

test('an exercise goes on after a visit to other views, and leaves nothing behind', async () => {
  const { page, shell } = play;
  await show(page, '/lessons');
  await page.getByRole('button', { name: 'A pod waits, although' }).click();
  await page.getByRole('link', { name: 'its objects' }).click();
  await page.getByRole('link', { name: /^toy-shop-/ }).waitFor();
  expect(await shell('kubectl get nodes -o jsonpath={..taints}')).toBe('');
  await page.getByLabel('Your task').getByText('no node takes it').waitFor();
  await page.getByRole('link', { name: 'Back to the lesson' }).click();
  for (const name of ['Give me a hint', 'Another hint', 'Show the solution'])
    await page.getByRole('button', { name }).click();
  await page.getByText('disk=floppy, which no node has').waitFor();
  const buttons = page.getByLabel('Solution').getByRole('button');
  expect(await buttons.allTextContents()).toEqual(['Copy']);
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await buttons.click();
  await page.getByText('Copied').waitFor();
  expect(await page.evaluate('navigator.clipboard.readText()')).toMatch(/^kubectl -n exercise-\w+ patch /);
  await page.getByRole('button', { name: 'Clean up' }).click();
  await page.waitForURL(({ search }) => search === '');
  await eventually(async () =>
    expect(await shell('kubectl get namespaces,persistentvolumes')).not.toMatch(/exercise-|pvc-/),
  );
});

test('a lesson opens from a file and from a link, and its commands have a warning and no buttons', async () => {
  await using lifelike = await startPlay('--lifelike');
  const { page, shell, errors } = lifelike;
  await show(page, '/lessons');
  await openLessonFile(page, exampleLesson);
  await page.getByText('This lesson is not from Wherry').waitFor();
  expect(await page.getByLabel('Command', { exact: true }).last().getByRole('button').count()).toBe(0);
  const namespace = /--namespace=(\S+)/.exec((await page.locator('.lesson-command code').first().textContent())!)![1];
  await shell(`kubectl -n ${namespace} scale deployment shop --replicas=3`);
  await page.getByRole('button', { name: 'Next step' }).click();
  await page.reload();
  await page.getByText('Goal: The Service answers.').waitFor();
  await shell(`kubectl -n ${namespace} expose deployment shop --port=80 --target-port=8080`);
  await page.getByText('Done.').waitFor();
  await page.getByRole('button', { name: 'Clean up' }).click();

  const link = page.getByLabel('Link', { exact: true });
  const open = page.getByRole('button', { name: 'Open', exact: true });
  await link.fill('https://other.invalid/lesson.md');
  await open.click();
  await page.getByText('The link carries no lesson').waitFor();
  await link.fill(`https://other.invalid/#markdown=${gzipSync(exampleLesson).toString('base64url')}`);
  await open.click();
  await page.getByText('Step 1 of 2').waitFor();
  await page.getByRole('button', { name: 'Clean up' }).click();
  await link.waitFor();
  expect(errors).toEqual([]);
});

test('a request to a program that is not simulated reports that', async () => {
  const { page, shell } = play;
  await show(page, '/lessons');
  await openLessonFile(page, exampleLesson);
  const selection = await page.locator('.lesson-command code').first().textContent();
  const namespace = /--namespace=\S+/.exec(selection!)![0];
  await shell(`kubectl ${namespace} scale deployment shop --replicas=3`);
  await shell(`kubectl ${namespace} expose deployment shop --port=80 --target-port=8080`);
  await page.getByRole('button', { name: 'Next step' }).click();
  await page.getByRole('status').getByText('Wherry does not simulate').waitFor();
  await page.getByRole('button', { name: 'Clean up' }).click();
  await page.getByLabel('Link', { exact: true }).waitFor();
});

test('the tour runs on a cluster that has only control planes, as after wherry init', async () => {
  await play.shell('kubectl taint nodes --all node-role.kubernetes.io/control-plane:NoSchedule');
  expect(await takeTour(play.page)).toContain('The pod is ready');
  await play.shell('kubectl taint nodes --all node-role.kubernetes.io/control-plane-');
  await show(play.page, '/');
});

test('the tour stops if its pod cannot start, and names the cause', async () => {
  const { page, shell } = play;
  await shell('kubectl taint nodes --all example.com/closed:NoSchedule');
  await show(page, '/tour');
  await page.getByRole('button', { name: 'Start the tour' }).click();
  await page.getByText(/^The pod does not get ready\..*example\.com\/closed/).waitFor();
  expect(await page.getByText('Step 1').count()).toBe(0);
});
