import { expect, test } from 'vitest';
import { printerColumnsOf } from './columns.ts';

const object = {
  metadata: { name: 'boat', labels: { 'cases.test/colour': 'blue' } },
  list: [
    { n: 'one', v: 10 },
    { n: 'two', v: 20 },
  ],
};
const cellOf = (jsonPath: string, of: object = object) =>
  printerColumnsOf([{ name: 'C', type: 'string', jsonPath }])[1]!.cell(of as never, new Date());

test.for([
  [String.raw`.metadata.labels['cases\.test/colour']`, 'blue'],
  [String.raw`.metadata.labels.cases\.test/colour`, 'blue'],
  ['.metadata.labels["cases.test/colour"]', 'blue'],
  [".['metadata.name']", 'boat'],
  ['.list[].n', 'one'],
  ['.list[-1].n', 'two'],
  ['.list[1,0].n', 'two'],
  ['..v', '10'],
  ['.list[?(@.n == "two")].v', '20'],
  ['.list[?(@.v>10)].n', 'two'],
  ['.none.at.all', null],
  ['.list[2]', null],
  ['.metadata[0]', null],
  ['.list[x]', '<invalid jsonPath>'],
] as const)('the column %s shows %s', ([path, cell]) => {
  expect(cellOf(path)).toBe(cell);
});

test('a path that multiplies its values gives an empty cell', () => {
  const deep = { ...object, list: JSON.parse(`${'['.repeat(60)}1${']'.repeat(60)}`) as unknown };
  for (const step of ['[0,0]', '..[0]']) expect(cellOf(`.list${step.repeat(40)}`, deep)).toBe(null);
});
