import { expect, test } from 'vitest';
import { exerciseTitles, followTour, solveExercise } from '../lessons.ts';
import { openTab } from './tab.ts';

test('the first way in is the tour', async () => {
  const tab = await openTab('');
  await tab.click('Take the tour');
  expect(await followTour(await tab.dashboard())).toContain('The pod is ready');
});

test.for(exerciseTitles)('the terminal solves "%s"', async (title) => {
  const tab = await openTab('');
  await tab.click('Solve an exercise');
  await solveExercise(await tab.dashboard(), title, tab.run);
  expect(await tab.page.getByRole('alert').textContent()).toBe('');
});
