import { expect, test } from 'vitest';
import { expandVariables, findMissingVariables, processBudget } from './expand.ts';

const values = new Map([
  ['A', '1'],
  ['B', 'two'],
]);

test.each([
  ['$(A)-$(B)', '1-two'],
  ['$$(A)', '$(A)'],
  ['$(C)', '$(C)'],
  ['$A $', '$A $'],
  ['$$$(A)', '$1'],
  ['$(A', '$(A'],
])('%s becomes %s', (text, expected) => {
  expect(expandVariables(text, values, processBudget('text'))).toBe(expected);
});

test('a text cannot grow without a limit', () => {
  const long = new Map([['A', 'x'.repeat(100_000)]]);
  expect(expandVariables('$(A)'.repeat(20), long, processBudget('text'))).toHaveLength(2_000_000);
  expect(() => expandVariables('$(A)'.repeat(100), long, processBudget('text'))).toThrow('exceed 6 MiB');
});

test('names without a value are found, and escaped references are ignored', () => {
  expect(findMissingVariables('$(A)/$(Z)/$(C)/$(Z)/$$(D)/$(E)', new Map([...values, ['E', '']]))).toEqual([
    'C',
    'E',
    'Z',
  ]);
});
