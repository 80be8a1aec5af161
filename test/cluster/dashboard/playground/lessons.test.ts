import { expect, test } from 'vitest';
import { followTour, repeatedExercises, solveExercise } from '../lessons.ts';
import { openTab } from './tab.ts';

test('the first way in is the tour', async () => {
  const tab = await openTab('');
  await tab.click('Take the tour');
  expect(await followTour(await tab.dashboard())).toContain('The pod is ready');
});

test.for(repeatedExercises)('the terminal solves "%s"', async (title) => {
  const tab = await openTab('');
  await tab.click('Take a lesson');
  await solveExercise(await tab.dashboard(), title, tab.run);
  expect(await tab.page.getByRole('alert').textContent()).toBe('');
});

test('an exercise sets the namespace, keeps its task in view, runs its solution, and sets the namespace back', async () => {
  const tab = await openTab('#/exercises');
  await tab.run('kubectl config set-context --current --namespace=kube-public');
  const view = tab.page.frameLocator('iframe');
  await view.getByRole('button', { name: /PVC Pending.*Intermediate/ }).click();
  for (const name of ['Give me a hint', 'Another hint', 'Show the solution'])
    await view.getByRole('button', { name }).click();
  await tab.sees('kubectl get pods', 'toy-shop');
  await tab.show('/nodes');
  await tab.page.reload();
  await view.getByLabel('Your task').getByText('needs a volume for its data').waitFor();
  await view.getByRole('link', { name: 'Back to the lesson' }).click();
  await view.getByText('punched-tape, which does not exist').waitFor();
  await tab.paste('kubectl get pods -w\n');
  await tab.shows('Pending');
  await view.getByLabel('Solution').getByRole('button', { name: 'Run', exact: true }).click();
  await view.getByText('Done.').waitFor();
  await view.getByRole('button', { name: 'Clean up' }).click();
  await tab.sees('kubectl get pods', 'in kube-public namespace');
});

test('an exercise outlasts its Deployment, and ends with its namespace', async () => {
  const tab = await openTab('#exercise=crash');
  await tab.click(/^Start$/);
  await (await tab.dashboard()).getByText('Not yet.').waitFor();
  await tab.run('kubectl delete deployment toy-shop');
  await (await tab.show('/nodes')).getByLabel('Your task').getByText('Not yet.').waitFor();
  await tab.run('kubectl delete namespace -l dashboard.wherry.io/lesson --wait=false');
  await tab.page.reload();
  await tab.sees('kubectl get pods', 'in default namespace');
});
