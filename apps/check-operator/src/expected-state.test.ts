import { expect, test } from 'vitest';
import type { KubeObject } from '@wherry/apimachinery';
import { ExpectedState } from './expected-state.ts';
import { fieldsOf, labelOf, parseIgnoreRules } from './fields.ts';
import { Masks } from './masks.ts';
import { describeDifference } from './report.ts';

const app = (status: object, name = 'a') => ({ kind: 'App', metadata: { name }, status });
const condition = (status: string) => ({ conditions: [{ type: 'Busy', status }] });

function compare(references: KubeObject[][], actual: KubeObject[], ignore: string[] = []): string[] {
  const snapshotOf = (objects: KubeObject[]) =>
    objects.map((object) => ({
      label: labelOf(object.kind, object.metadata),
      fields: fieldsOf(object, parseIgnoreRules(ignore), (text) => new Masks().value(text)),
    }));
  return new ExpectedState(references.map(snapshotOf)).compare(snapshotOf(actual)).map(describeDifference);
}

test.each([
  ['the order of a list', { items: ['a', 'b'] }, { items: ['b', 'a'] }],
  ['a time', { note: 'since 2030-01-01T00:00:00Z' }, { note: 'since 2030-01-01T00:00:07Z' }],
  ['a condition that was never true', condition('False'), {}],
  ['a collision with the name of a deleted object', {}, { collisionCount: 1 }],
])('%s is no difference', (_title, expected, actual) => {
  expect(compare([[app(expected)]], [app(actual)])).toEqual([]);
});

test.each([
  ['the order of arguments', { args: ['a', 'b'] }, { args: ['b', 'a'] }],
  ['a missing true condition', condition('True'), {}],
  ['the status of a condition', condition('False'), condition('True')],
])('%s is a difference', (_title, expected, actual) => {
  expect(compare([[app(expected)]], [app(actual)])).not.toEqual([]);
});

test('a random value may differ, but must exist', () => {
  const references = [[app({ key: 1 })], [app({ key: 2 })]];
  expect(compare(references, [app({ key: 3 })])).toEqual([]);
  expect(compare(references, [app({})])).toEqual(['status.key of App a is absent instead of 1']);
});

test('objects with random names are counted', () => {
  const references = [[app({}, 'x')], [app({}, 'y')]];
  expect(compare(references, [app({}, 'z')])).toEqual([]);
  expect(compare(references, [app({}, 'v'), app({}, 'w')])).toEqual(['App * exists 2 times instead of once']);
});

test('a rule ignores a field with its children, and nothing else', () => {
  const changed = app({ try: { count: 1 }, tryAgain: true, ...condition('True') });
  const rules = ['App:status.try', '*:status.conditions[Busy]', 'App/b:status'];
  expect(compare([[app({})]], [changed], rules)).toEqual(['status.tryAgain of App a is true instead of absent']);
});

test('the uid of a deleted object differs from that of its successor', () => {
  const [masks, uid] = [new Masks(), crypto.randomUUID()];
  masks.learnDeletion({ metadata: { name: 'a', uid } });
  expect(masks.value(`${uid} ${crypto.randomUUID()}`)).toBe('<uid of a deleted object> <uid>');
});
