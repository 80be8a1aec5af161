import { expect, test } from 'vitest';
import { withMeasurement } from './document.ts';
import { compareCost, compareRate, compareTurns, ratio } from './report.ts';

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
