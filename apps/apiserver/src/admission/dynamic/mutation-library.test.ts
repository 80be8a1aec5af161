import { compileExpression } from '@wherry/cel';
import { expect, test } from 'vitest';
import { storedMutationExpressionEnvironment } from './cel-environment.ts';
import { toApplyConfiguration, toJsonPatch } from './mutation-library.ts';

const variables = { object: { spec: { replicas: 2n, names: ['a', 'b'] }, metadata: { labels: {} } } };

function evaluate(text: string): unknown {
  const { value, error } = compileExpression(text, storedMutationExpressionEnvironment).run(variables, 1_000_000);
  if (error !== undefined) throw error;
  return value;
}

const configuration = (text: string) => toApplyConfiguration(evaluate(text));
const operations = (text: string) => toJsonPatch(evaluate(text));

test('structs become an apply configuration', () => {
  const text = `Object{
    spec: Object.spec{
      replicas: object.spec.replicas % 2 == 0 ? object.spec.replicas + 1 : object.spec.replicas,
      ?paused: object.spec.?paused,
      ?names: object.spec.?names,
      items: object.spec.names.map(n, Object.spec.items{name: n}),
      labels: {?"a": optional.of("1"), ?"b": optional.none(), "c": Object.spec{replicas: 1}.replicas == 1 ? "2" : "3"}
    }
  }`;
  expect(configuration(text)).toEqual({
    spec: { replicas: 3, names: ['a', 'b'], items: [{ name: 'a' }, { name: 'b' }], labels: { a: '1', c: '2' } },
  });
  expect(configuration('size(object.spec.names) > 5 ? Object{spec: Object.spec{}} : Object{}')).toEqual({});
});

test('structs become the operations of a JSON patch', () => {
  const text = `[
    JSONPatch{op: "copy", from: "/a", path: "/metadata/labels/" + jsonpatch.escapeKey("k8s.io/x~y")},
    JSONPatch{op: "add", path: "/spec", value: Object.spec{replicas: 10, when: timestamp("2026-01-01T00:00:00Z")}}
  ] + object.spec.names.map(n, JSONPatch{op: "remove", path: "/" + n})`;
  expect(operations(text)).toEqual([
    { op: 'copy', from: '/a', path: '/metadata/labels/k8s.io~1x~0y' },
    { op: 'add', path: '/spec', value: { replicas: 10, when: '2026-01-01T00:00:00Z' } },
    { op: 'remove', path: '/a' },
    { op: 'remove', path: '/b' },
  ]);
  expect(operations('has(object.spec.missing) ? [JSONPatch{op: "remove", path: "/spec/missing"}] : []')).toEqual([]);
});

test.each([
  ['Object.spec.metadata{}', 'type mismatch: unexpected type name "Object.spec.metadata", expected "Object"'],
  ['Object{spec: Object.specx{}}', 'type mismatch: unexpected type name "Object.specx", expected "Object.spec"'],
  ['object.spec', 'the result is not an Object'],
  ['Object{?a: dyn(1)}', "cannot initialize optional entry 'a'"],
  ['Object{?a: 1}', "expected type 'optional_type(int)' but found 'int'"],
  ['Object{a: duration("1s")}', 'could not marshal to JSON'],
])('%s is not an apply configuration: %s', (text, why) => {
  expect(() => configuration(text)).toThrow(why);
});

test.each([
  ['object.spec.names', 'should evaluate to array of JSONPatch'],
  ['object.spec', 'should evaluate to array'],
  ['[JSONPatch{op: dyn(1)}]', "unexpected type bigint for JSONPatchType 'op' field"],
  ['[JSONPatch{op: 1}]', "expected type of field 'op' is 'string' but provided type is 'int'"],
  ['[JSONPatch{operation: "add"}]', "undefined field 'operation'"],
  ['[Pod{a: 1}]', "undeclared reference to 'Pod'"],
  ['[JSONPatch{value: Object.spec{a: Object.b{}}}]', 'expected "Object.spec.a"'],
])('%s is not a JSON patch: %s', (text, why) => {
  expect(() => operations(text)).toThrow(why);
});
