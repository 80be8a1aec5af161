import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { withHeadlines, withRun } from './comparisons.ts';

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
const documentWith = (row: string): string => `| comparison | median (range) | runs | notes |
|---|---|---|---|
${row}

| Gets | in another table |
`;
const page = documentWith('| Gets | 1.5 (1.0 to 2.0) | 2 | 2.0, 1.0 |');
const header = ['Requests', 'Wherry', 'upstream', 'ratio'];

test('after a lucky run, the README shows the median of all runs', () => {
  const updated = withRun(page, { header, rows: [['Gets', '900/s', '100/s', '9.0']] });
  expect(updated).toBe(documentWith('| Gets | 2.0 (1.0 to 9.0) | 3 | 2.0, 1.0, 9.0 |'));
  const readme = documentWith('| Gets | 1.5 (1.0 to 2.0) | 2 | etcd |');
  expect(withHeadlines(readme, updated)).toBe(documentWith('| Gets | 2.0 (1.0 to 9.0) | 3 | etcd |'));
});

test('a run without the reference does not count', () => {
  expect(withRun(page, { header, rows: [['Gets', '900/s', '', '']] })).toBe(page);
});

test('the README cannot show a comparison without recorded runs', () => {
  expect(() => withHeadlines(documentWith('| Puts | 9.0 | 1 | etcd |'), page)).toThrow('no runs of "Puts"');
});

test('the published comparisons follow from the recorded runs', () => {
  const benchmarks = read('docs/benchmarks.md');
  expect(withRun(benchmarks, { header, rows: [] })).toBe(benchmarks);
  expect(withHeadlines(read('README.md'), benchmarks)).toBe(read('README.md'));
});
