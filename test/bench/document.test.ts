import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { withHeadlines, withMeasurement } from './document.ts';
import { compareCost, compareRate, compareTurns, ratio } from './report.ts';

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
const page = `- Machine A: old
- Machine B: other

| Start (\`start\`, 2020-01-01, A) | time |
|---|---|
| First | 1 ms |
| Second | 2 ms |

| Load (\`start-load\`, 2020-01-01, B) | rate |
|---|---|
| Gets | 3/s |
`;
const table = { header: ['Start', 'time'], rows: [['First', '5 ms']] };
const measured = (part: string, machine: string): string =>
  withMeasurement(page, { part, table, date: '2021-02-03', machine });

test('a measurement replaces only the table of its part', () => {
  expect(measured('start', 'old')).toBe(
    page.replace('2020-01-01', '2021-02-03').replace('1 ms', '5 ms').replace('| Second | 2 ms |\n', ''),
  );
});

test('a part without a table leaves the page as it is', () => {
  expect(measured('load', 'new')).toBe(page);
});

test('the page lists exactly the machines of its tables', () => {
  expect(measured('start', 'new')).toMatch(/^- Machine B: other\n- Machine C: new\n\n.*2021-02-03, C\)/);
  expect(measured('start', 'other')).toMatch(/^- Machine B: other\n\n.*2021-02-03, B\)/);
});

test('a measurement updates the figures of the README, and no other table', () => {
  const readme = '## Figures\n\n| First | 1 ms | 2 ms | etcd |\n| Gets | 3/s |\n\n## Manual\n\n| First | page |\n';
  const rows = [['First', '5 ms (4 to 7)', '6 ms', '1.2']];
  expect(withHeadlines(readme, { ...table, rows })).toBe(readme.replace('1 ms | 2 ms', '5 ms | 6 ms'));
});

test('a ratio above 1 means a higher rate or a lower cost', () => {
  expect(compareRate(3_000, 1_500)).toEqual(['3,000/s', '1,500/s', '2.0']);
  expect(compareCost(500, 2_000)).toEqual(['500 ms', '2.0 s', '4.0']);
  expect(compareCost(500, undefined)).toEqual(['500 ms', '', '']);
});

test('turns are shown with their median and range, and compared by their medians', () => {
  const samples = [
    [1_440, 980, 2_160],
    [480, 450, 520],
  ];
  expect(compareTurns('/s', samples)).toEqual(['1,400/s (980 to 2,200)', '480/s (450 to 520)', '3.0']);
  expect(compareTurns('ms', samples)).toEqual(['1.4 s (0.98 to 2.2)', '480 ms (450 to 520)', '0.33']);
});

test('a ratio has two digits', () => {
  expect([0.624, 0.999, 7.14, 15.18, 107.42].map(ratio)).toEqual(['0.62', '1.0', '7.1', '15', '110']);
});

test('the seven figures of the README are rows of docs/benchmarks.md, whose names no other row has', () => {
  const [section = ''] = /^## Figures\n.*?^#/ms.exec(read('README.md')) ?? [];
  const rows = section.match(/^\|.*/gm)?.slice(2) ?? [];
  expect(rows).toHaveLength(7);
  const lines = read('docs/benchmarks.md').split('\n');
  const nameOf = (line: string) => line.split('|')[1];
  const figuresOf = (line: string) =>
    line
      .replaceAll(/ \([^)]* to [^)]*\)/g, '')
      .split('|')
      .slice(2, 4);
  for (const row of rows)
    expect(lines.filter((line) => nameOf(line) === nameOf(row)).map(figuresOf)).toEqual([figuresOf(row)]);
});

test('updates the figures after a link with an anchor, and none of the next section', () => {
  const readme = (cells: string) =>
    `## Figures\n[Method](a.md#b)\n| Gets | ${cells} | etcd |\n## Next\n| Gets | 1 | 2 | etcd |\n`;
  expect(withHeadlines(readme('1 | 2'), { header: [], rows: [['Gets', '3', '4']] })).toBe(readme('3 | 4'));
});
