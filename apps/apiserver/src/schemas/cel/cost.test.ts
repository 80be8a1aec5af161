import type { JSONSchemaProps } from '@wherry/api';
import type { FieldError } from '@wherry/apimachinery';
import { compileExpression } from '@wherry/cel';
import { expect, test } from 'vitest';
import { absent } from '../validator.ts';
import { ruleEnvironment } from './rule-environment.ts';
import { evaluateValidationRules, compileValidationRules } from './rules.ts';
import { schemaType } from './schema-type.ts';
import { toCelValue } from './value.ts';

const names: JSONSchemaProps = { type: 'array', items: { type: 'string' } };
const schema: JSONSchemaProps = {
  type: 'object',
  properties: { names, labels: { type: 'object', additionalProperties: { type: 'integer' } } },
};

function compile(rule: string, props = schema) {
  return compileExpression(rule, ruleEnvironment(schemaType(props)!.type, {}));
}

test('the value of cel.bind() is computed at its first use, also inside of a loop', () => {
  const rule = 'cel.bind(long, self.map(a, a + "y"), self.all(b, long.size() == 3 && b + "y" in long))';
  expect(compile(rule, names).run({ self: ['a', 'b', 'c'] }, 1_000_000)).toMatchObject({ value: true });
});

/** Costs that upstream's apiserver charges for the same values. */
test.each([
  ['has(self.names)', 1],
  ["self.names[0] == 'a'", 4],
  ["'a' in self.names", 5],
  ["self.names.all(n, n != 'x')", 18],
  ['self.labels.all(k, self.labels[k] > 0)', 17],
  ["self.names.map(n, n + 'x').size() == 3", 47],
  ['self.names.isSorted()', 2],
  ['sets.contains(self.names, ["a"])', 6],
])('%s costs %d', (rule, cost) => {
  const self = toCelValue({ names: ['a', 'b', 'c'], labels: { a: 1, b: 2 } }, schema, false);
  expect(compile(rule).run({ self }, 1_000_000)).toEqual({ value: true, cost });
});

test('estimates follow from the limits of the schema, and from the largest request without them', () => {
  const rule = "self.all(n, n == 'abcdefghijklmnopqrst')";
  expect(compile(rule, names).maxCost()).toBe(6 * 1_048_575 + 2);
  expect(compile(rule, { ...names, maxItems: 10 }).maxCost()).toBe(62);
  expect(compile(rule, { ...names, maxItems: 10, items: { type: 'string', maxLength: 1 } }).maxCost()).toBe(52);
});

test('an evaluation ends when it reaches its limit', () => {
  const self = toCelValue(Array.from({ length: 2_000 }, String), names, false);
  const { error, cost } = compile('self.all(a, self.all(b, a + b != "x"))', names).run({ self }, 10_000);
  expect(error?.message).toBe('operation cancelled: actual cost limit exceeded');
  expect(cost).toBeLessThan(10_100);
});

test('the rules of an object share one budget, and none runs after it is used up', async () => {
  const rule = { rule: 'self.names.all(a, self.names.all(b, a != "x"))' };
  const items: JSONSchemaProps = { ...schema, 'x-kubernetes-validations': [rule] };
  const find = compileValidationRules({ type: 'object', properties: { list: { type: 'array', items } } })!;
  const names = ['a', 'b', 'c'];
  const details = async (count: number) => {
    const errors: FieldError[] = [];
    await evaluateValidationRules(
      find,
      { list: Array.from({ length: count }, () => ({ names })) },
      absent,
      errors,
      300,
    );
    return errors.map(({ detail }) => detail);
  };
  expect(await details(4)).toEqual([]);
  expect(await details(20)).toEqual([
    'validation failed due to running out of cost budget, no further validation rules will be run',
  ]);
});

test('a function that takes longer than its cost says uses up the limit', () => {
  const environment = ruleEnvironment(schemaType(names)!.type, {}).function('wait(string): bool', () => {
    const end = performance.now() + 0.05;
    while (performance.now() < end);
    return true;
  });
  const self = Array.from({ length: 10_000 }, String);
  const { error } = compileExpression('self.all(a, wait(a))', environment).run({ self }, 200_000);
  expect(error?.message).toBe('operation cancelled: actual cost limit exceeded');
});

test('a rule that uses up its budget does not occupy the event loop', async () => {
  const props: JSONSchemaProps = {
    ...names,
    'x-kubernetes-validations': [{ rule: 'self.all(a, self.all(b, self.all(c, a + b + c != "x")))' }],
  };
  const errors: FieldError[] = [];
  let turns = 0;
  let isOver = false;
  const count = (): void => {
    turns++;
    if (!isOver) setImmediate(count);
  };
  setImmediate(count);
  const object = Array.from({ length: 2_000 }, String);
  await evaluateValidationRules(compileValidationRules(props)!, object, absent, errors);
  isOver = true;
  expect(errors).toHaveLength(1);
  // The budget is more than 300 ms of work.
  expect(turns).toBeGreaterThan(15);
});

test('the estimate for a name uses the limit of the schema, if that is below the limit of all names', () => {
  const costOf = (field: string, maxLength?: number) => {
    const metadata = { type: 'object', properties: { [field]: { type: 'string', maxLength } } };
    const { type } = schemaType({ type: 'object', properties: { metadata } }, true)!;
    return compileExpression(`self.metadata.${field}.contains('a')`, ruleEnvironment(type, {})).maxCost();
  };
  expect([costOf('name'), costOf('name', 1_000), costOf('name', 10)]).toEqual([105, 105, 7]);
  expect([costOf('generateName'), costOf('generateName', 10)]).toEqual([104, 7]);
});

test.each([
  ["self == ['b', 'a']", true],
  ["self == ['a', 'a']", false],
  ["['a', 'a'] == self", false],
  ["self + ['c', 'a'] + ['c'] == ['c', 'b', 'a']", true],
])('for a set of a and b, %s is %s', (rule, value) => {
  const set: JSONSchemaProps = { ...names, 'x-kubernetes-list-type': 'set' };
  expect(compile(rule, set).run({ self: toCelValue(['a', 'b'], set, false) }, 1_000)).toMatchObject({ value });
});
