import { expect, test } from 'vitest';
import { tourSteps } from '../../page/tour/steps.ts';
import { sources } from '../../page/picture/application/rules/sections.ts';
import { selectLines } from '../../page/picture/code/excerpt.ts';
import { about } from '../../page/picture/view/about.ts';
import { readSource } from './source-text.ts';

test('source files are readable, and a folder shows its README', async () => {
  expect(await readSource('apps/scheduler/src/scheduler.ts')).toContain('class');
  expect(await readSource('apps/scheduler')).toMatch(/^# scheduler/);
});

test.each([
  'package.json',
  '.git/config',
  'apps/../.git/config',
  'apps/%2e%2e/x',
  'apps/scheduler/package.json',
  'apps/missing.ts',
  'apps/node_modules/x.ts',
])('%s is not readable', async (path) => {
  expect(await readSource(path)).toBeUndefined();
});

test('all links of the picture and of the tour lead to a source', async () => {
  const paths = [...tourSteps, ...Object.values(about), ...Object.values(sources)].flatMap(
    ({ source }) => source ?? [],
  );
  const missing = await Promise.all(paths.map(async (path) => ((await readSource(path)) === undefined ? path : [])));
  expect(missing.flat()).toEqual([]);
});

test.each(tourSteps)('$source has the lines that page/tour/steps.ts highlights', async ({ source, excerpt }) => {
  const marked = selectLines((await readSource(source))!, excerpt).filter(({ isMarked }) => isMarked);
  expect(marked.map(({ text }) => text)).toEqual(excerpt.marks.map((mark) => expect.stringContaining(mark)));
});
