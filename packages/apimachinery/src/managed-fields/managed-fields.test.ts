import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { any, int32, list, map, object, optional, required, string, type Schema } from '../schema.ts';
import type { StatusError } from '../status.ts';
import { runAtOnce } from '../steps.ts';
import { compareObjects } from './compare.ts';
import { atomicFieldPaths, toFieldSet } from './to-field-set.ts';
import {
  difference,
  equalFieldSets,
  fieldPaths,
  intersection,
  isEmptyFieldSet,
  leafFields,
  recursiveDifference,
  sortFieldSet,
  union,
  type FieldSet,
} from './field-set.ts';
import { formatManagers, parseManagers, withoutSystemFields, type FieldManager } from './managers.ts';
import { mergeConfiguration } from './merge.ts';
import { formatPath, parseFieldSet } from './parse.ts';
import {
  applyConfiguration,
  applyConflict,
  managersAfterUpdate,
  type ApplyResult,
  type WriteContext,
} from './update.ts';
import { appliedConfigurationErrors } from './validate-configuration.ts';

const Port = object('Port', { port: required(int32), protocol: optional(string), name: optional(string) });
const Item = object('Item', {
  name: required(string),
  image: optional(string),
  args: optional(list(string, { listType: 'atomic' })),
  ports: optional(list(Port, { listType: 'map', mapKeys: ['port', 'protocol'], mapKeyDefaults: { protocol: 'TCP' } })),
});
const Spec = object('Spec', {
  replicas: optional(int32),
  selector: optional(map(string, { mapType: 'atomic' })),
  items: optional(list(Item, { listType: 'map', mapKeys: ['name'] })),
  addresses: optional(list(object('Address', { ip: optional(string) }), { listType: 'map', mapKeys: ['ip'] })),
  finalizers: optional(list(string, { listType: 'set' })),
  data: optional(any),
});
const Thing = object('Thing', {
  apiVersion: optional(string),
  kind: optional(string),
  metadata: optional(object('Meta', { name: optional(string), labels: optional(map(string)) })),
  spec: optional(Spec),
});

const now = '2026-01-01T00:00:00Z';
const managerFixture = (name: string, operation: 'Apply' | 'Update' = 'Apply') => ({
  name,
  operation,
  apiVersion: 'v1',
  subresource: '',
});
const writeContext = (
  manager: WriteContext['manager'],
  schema: Schema = Thing,
  resetFields: FieldSet = {},
  at = now,
): WriteContext => ({
  manager,
  schema,
  versionedSchema: () => undefined,
  resetFields,
  now: at,
});

interface State {
  object: unknown;
  managers: readonly FieldManager[];
}
const emptyState: State = { object: {}, managers: [] };

function tryApply(state: State, name: string, config: unknown, force = false): ApplyResult {
  return runAtOnce(applyConfiguration(writeContext(managerFixture(name)), state.managers, state.object, config, force));
}
function apply(state: State, name: string, config: unknown, force = false): State {
  const applied = tryApply(state, name, config, force);
  if ('conflicts' in applied) throw applyConflict(applied.conflicts);
  return applied;
}
function update(state: State, name: string, next: unknown, at = now): State {
  const managers = managersAfterUpdate(
    writeContext(managerFixture(name, 'Update'), Thing, {}, at),
    state.managers,
    state.object,
    next,
  );
  return { object: next, managers };
}
const ownedFields = (state: State, name: string) =>
  [...fieldPaths(state.managers.find((manager) => manager.name === name)?.fields ?? {})].map(formatPath);

describe('the field set of a value', () => {
  test('has the format FieldsV1, with list items by key, set items by value, and atomic values as a whole', () => {
    const value = {
      spec: {
        replicas: 1,
        selector: { a: 'b' },
        items: [{ name: 'web', args: ['x'], ports: [{ port: 80 }] }],
        finalizers: ['done'],
        data: { free: { form: [1] } },
      },
    };
    expect(sortFieldSet(toFieldSet(Thing, value))).toEqual({
      'f:spec': {
        'f:data': { 'f:free': { '.': {}, 'f:form': {} } },
        'f:finalizers': { 'v:"done"': {} },
        'f:items': {
          'k:{"name":"web"}': {
            '.': {},
            'f:args': {},
            'f:name': {},
            'f:ports': { 'k:{"port":80,"protocol":"TCP"}': { '.': {}, 'f:port': {} } },
          },
        },
        'f:replicas': {},
        'f:selector': {},
      },
    });
  });

  test('contains empty maps and nulls', () => {
    expect(toFieldSet(Thing, { metadata: { labels: {} }, spec: { replicas: null } })).toEqual({
      'f:metadata': { 'f:labels': {} },
      'f:spec': { 'f:replicas': {} },
    });
  });

  test("does not depend on the order of keys, and is sorted like upstream's", () => {
    const [a, b] = [{ spec: { replicas: 1, items: [{ name: 'b' }, { name: 'a' }] } }, {}];
    Object.assign(b, { spec: { items: [{ name: 'a' }, { name: 'b' }], replicas: 1 } });
    expect(JSON.stringify(sortFieldSet(toFieldSet(Thing, a)))).toBe(JSON.stringify(sortFieldSet(toFieldSet(Thing, b))));
    const ports = { 'k:{"port":443}': {}, 'k:{"port":80}': {}, 'f:z': {}, 'v:"a"': {}, '.': {} };
    expect(Object.keys(sortFieldSet(ports))).toEqual(['.', 'f:z', 'k:{"port":80}', 'k:{"port":443}', 'v:"a"']);
  });

  test('can be parsed in any order, and invalid input is rejected', () => {
    expect(parseFieldSet({ 'k:{"protocol":"TCP", "port":80}': { 'f:b': {}, 'f:a': {} } })).toEqual({
      'k:{"port":80,"protocol":"TCP"}': { 'f:a': {}, 'f:b': {} },
    });
    for (const bad of [{ a: {} }, { 'x:a': {} }, { 'k:nonsense': {} }, { 'f:a': 1 }, { __proto__x: {} }, [], 'f:a']) {
      expect(parseFieldSet(bad)).toBeUndefined();
    }
    expect(parseFieldSet(JSON.parse('{"__proto__":{}}'))).toBeUndefined();
    expect(parseFieldSet(JSON.parse('{"f:__proto__":{}}'))).toEqual({ 'f:__proto__': {} });
  });
});

describe('an invalid configuration', () => {
  test.each([
    [{ spec: { foo: 1 } }, '.spec.foo: field not declared in schema'],
    [{ spec: { replicas: 'x' } }, '.spec.replicas: expected numeric (int or float), got string'],
    [
      { metadata: { labels: { a: true } } },
      '.metadata.labels.a: expected string, got &value.valueUnstructured{Value:true}',
    ],
    [{ spec: [] }, '.spec: expected map, got &{[]}'],
    [{ spec: { items: { a: 'b' } } }, '.spec.items: expected list, got &{map[a:b]}'],
    [
      { spec: { addresses: [{}] } },
      '.spec.addresses: element 0: associative list with keys has an element that omits all key fields ["ip"] (and doesn\'t have default values for any key fields)',
    ],
    // Validation reports the missing name, because it is empty by default.
    [{ spec: { items: [{ image: 'x' }] } }, undefined],
    [{ spec: { items: [{ image: 'x' }, { image: 'y' }] } }, '.spec.items: duplicate entries for key [name=""]'],
    [{ spec: { items: [{ name: 'a' }, { name: 'a' }] } }, '.spec.items: duplicate entries for key [name="a"]'],
    [
      { spec: { items: [{ name: 'a', ports: [{ port: 80 }, { port: 80, protocol: 'TCP' }] }] } },
      '.spec.items[name="a"].ports: duplicate entries for key [port=80,protocol="TCP"]',
    ],
    [{ spec: { finalizers: ['a', 'a'] } }, '.spec.finalizers: duplicate entries for key [="a"]'],
    [
      { spec: { finalizers: [null] } },
      ".spec.finalizers: element 0: associative list without keys has an element that's an explicit null",
    ],
    [{ spec: { items: [null] } }, '.spec.items: element 0: associative list with keys may not have a null element'],
  ])('%j: %s', (config, message) => {
    expect(appliedConfigurationErrors(Thing, config)).toBe(message);
  });

  test('has several errors in one message', () => {
    expect(appliedConfigurationErrors(Thing, { spec: { a: 1 }, metadata: { b: 1 } })).toBe(
      'errors:\n  .metadata.b: field not declared in schema\n  .spec.a: field not declared in schema',
    );
    expect(appliedConfigurationErrors(Thing, { spec: { replicas: null, data: [{ x: 1 }] } })).toBeUndefined();
  });
});

describe('apply', () => {
  test('owns the fields it sets, and removes fields that the next configuration omits', () => {
    let state = apply(emptyState, 'a', { spec: { replicas: 1, items: [{ name: 'x', image: '1' }, { name: 'y' }] } });
    expect(ownedFields(state, 'a')).toContain('.spec.items[name="x"].image');
    state = apply(state, 'a', { spec: { items: [{ name: 'x' }] } });
    expect(state.object).toEqual({ spec: { items: [{ name: 'x' }] } });
    expect(ownedFields(state, 'a')).toEqual(['.spec.items[name="x"]', '.spec.items[name="x"].name']);
  });

  test('keeps omitted fields that another manager owns', () => {
    let state = apply(emptyState, 'a', { spec: { replicas: 1, items: [{ name: 'x', image: '1' }] } });
    state = apply(state, 'b', { spec: { items: [{ name: 'x', image: '1' }] } });
    state = apply(state, 'a', { metadata: { labels: { l: '1' } } });
    expect(state.object).toEqual({ metadata: { labels: { l: '1' } }, spec: { items: [{ name: 'x', image: '1' }] } });
  });

  test('conflicts with fields of other managers, unless it is forced', () => {
    const state = update(emptyState, 'kubectl-client-side-apply', { spec: { replicas: 3 } });
    const refused = tryApply(state, 'a', { spec: { replicas: 5 } });
    expect('conflicts' in refused).toBe(true);
    const error = applyConflict((refused as { conflicts: never }).conflicts) as StatusError;
    expect(error.message).toBe(
      'Apply failed with 1 conflict: conflict with "kubectl-client-side-apply" using v1: .spec.replicas',
    );
    expect(error.status).toMatchObject({
      code: 409,
      reason: 'Conflict',
      details: {
        causes: [
          {
            reason: 'FieldManagerConflict',
            message: 'conflict with "kubectl-client-side-apply" using v1',
            field: '.spec.replicas',
          },
        ],
      },
    });
    const forced = apply(state, 'a', { spec: { replicas: 5 } }, true);
    expect(forced.object).toEqual({ spec: { replicas: 5 } });
    expect(ownedFields(forced, 'kubectl-client-side-apply')).toEqual(['.spec']);
  });

  test('lists conflicts by manager', () => {
    let state = apply(emptyState, 'z', { metadata: { labels: { l: '1' } } });
    state = update(state, 'u', { metadata: { labels: { l: '1' } }, spec: { replicas: 1, selector: { a: 'b' } } });
    const refused = tryApply(state, 'a', {
      metadata: { labels: { l: '2' } },
      spec: { replicas: 2, selector: { a: 'c' } },
    });
    expect(applyConflict((refused as { conflicts: never }).conflicts).message).toBe(
      'Apply failed with 3 conflicts: conflicts with "u" using v1:\n- .spec.replicas\n- .spec.selector\nconflicts with "z":\n- .metadata.labels.l',
    );
  });

  test('with equal values shares the ownership without a conflict', () => {
    let state = apply(emptyState, 'a', { spec: { replicas: 1 } });
    state = apply(state, 'b', { spec: { replicas: 1 } });
    expect(ownedFields(state, 'a')).toEqual(['.spec.replicas']);
    expect(ownedFields(state, 'b')).toEqual(['.spec.replicas']);
    expect('conflicts' in tryApply(state, 'a', { spec: { replicas: 2 } })).toBe(true);
  });

  test('keeps list items of other managers in a compatible order', () => {
    const live = { spec: { finalizers: ['a', 'b', 'c'] } };
    expect(mergeConfiguration(Thing, live, { spec: { finalizers: ['c', 'x', 'a'] } })).toEqual({
      spec: { finalizers: ['b', 'c', 'x', 'a'] },
    });
    expect(mergeConfiguration(Thing, live, { spec: { finalizers: ['a', 'x', 'c'] } })).toEqual({
      spec: { finalizers: ['a', 'b', 'x', 'c'] },
    });
    expect(mergeConfiguration(Thing, live, { spec: { finalizers: [] } })).toEqual(live);
  });

  test('keeps additions of other managers in a field that it gives up', () => {
    let state = apply(emptyState, 'a', { spec: { replicas: 1, data: { mine: 1 } } });
    state = update(state, 'u', { spec: { replicas: 1, data: { mine: 1, theirs: 2 } } });
    state = apply(state, 'a', { metadata: { labels: { l: '1' } } });
    expect(state.object).toEqual({ metadata: { labels: { l: '1' } }, spec: { data: { theirs: 2 } } });
  });

  test('drops managers of API versions that are not served any more', () => {
    const gone: FieldManager = {
      ...managerFixture('old'),
      apiVersion: 'v0',
      time: now,
      fields: { 'f:spec': { 'f:replicas': {} } },
    };
    const state = apply({ object: { spec: { replicas: 1 } }, managers: [gone] }, 'a', { spec: { replicas: 2 } });
    expect(state.managers.map(({ name }) => name)).toEqual(['a']);
  });
});

describe('an update', () => {
  test('owns only the fields that it changes', () => {
    let state = apply(emptyState, 'a', { spec: { replicas: 1, items: [{ name: 'x', image: '1' }] } });
    state = update(state, 'u', { spec: { replicas: 1, items: [{ name: 'x', image: '2' }] } });
    expect(ownedFields(state, 'u')).toEqual(['.spec.items[name="x"].image']);
    expect(ownedFields(state, 'a')).toEqual(['.spec.replicas', '.spec.items[name="x"]', '.spec.items[name="x"].name']);
  });

  test('removes the owners of deleted fields', () => {
    let state = apply(emptyState, 'a', { spec: { replicas: 1, items: [{ name: 'x' }] } });
    state = update(state, 'u', { spec: { items: [{ name: 'x' }] } });
    expect(ownedFields(state, 'a')).not.toContain('.spec.replicas');
    expect(state.managers).toHaveLength(1);
  });

  test('without changes keeps all managers', () => {
    const state = apply(emptyState, 'a', { spec: { replicas: 1 } });
    expect(update(state, 'u', { spec: { replicas: 1 } }).managers).toBe(state.managers);
  });

  test('does not own fields that the endpoint resets', () => {
    const managers = managersAfterUpdate(
      writeContext(managerFixture('u', 'Update'), Thing, { 'f:spec': {} }),
      [],
      {},
      { spec: { replicas: 1 }, metadata: { labels: { a: 'b' } } },
    );
    expect(formatManagers(managers)[0]?.fieldsV1).toEqual({ 'f:metadata': { 'f:labels': { '.': {}, 'f:a': {} } } });
  });

  test('merges the oldest of more than ten managers into ancient-changes', () => {
    let state = emptyState;
    const labels: Record<string, string> = {};
    for (let i = 0; i < 13; i++) {
      labels[`l${i}`] = 'x';
      const at = String(i).padStart(2, '0');
      state = update(state, `u${at}`, { metadata: { labels: { ...labels } } }, `2026-01-01T00:00:${at}Z`);
    }
    expect(state.managers.map(({ name }) => name).sort()).toEqual([
      'ancient-changes',
      ...Array.from({ length: 9 }, (_, i) => `u${String(i + 4).padStart(2, '0')}`),
    ]);
    expect(ownedFields(state, 'ancient-changes')).toContain('.metadata.labels.l3');
  });
});

describe('managedFields entries', () => {
  test('are equal after formatting and parsing', () => {
    const state = update(apply(emptyState, 'a', { spec: { replicas: 1 } }), 'u', {
      spec: { replicas: 2, selector: {} },
    });
    const entries = formatManagers(state.managers);
    expect(formatManagers(parseManagers(entries)!)).toEqual(entries);
  });

  test.each([
    [{ operation: 'Delete', apiVersion: 'v1', fieldsType: 'FieldsV1', fieldsV1: {} }],
    [{ operation: 'Apply', apiVersion: '', fieldsType: 'FieldsV1', fieldsV1: {} }],
    [{ operation: 'Apply', apiVersion: 'v1', fieldsType: 'FieldsV2', fieldsV1: {} }],
    [{ operation: 'Apply', apiVersion: 'v1', fieldsType: 'FieldsV1', fieldsV1: { nonsense: {} } }],
  ])('such as %j are rejected', (entry) => {
    expect(parseManagers([entry])).toBeUndefined();
  });
});

describe('applying an arbitrary configuration', () => {
  const word = fc.constantFrom('a', 'b', 'c', '__proto__');
  const item = fc.record(
    {
      name: fc.constantFrom('x', 'y', 'z'),
      image: word,
      args: fc.array(word, { maxLength: 2 }),
      ports: fc.uniqueArray(fc.record({ port: fc.integer({ min: 1, max: 3 }), name: word }), {
        selector: (p) => p.port,
        maxLength: 2,
      }),
    },
    { requiredKeys: ['name'] },
  );
  const config = fc.record(
    {
      metadata: fc.record({ labels: fc.dictionary(word, word, { maxKeys: 3 }) }, { requiredKeys: [] }),
      spec: fc.record(
        {
          replicas: fc.integer({ min: 0, max: 3 }),
          selector: fc.dictionary(word, word, { maxKeys: 2 }),
          items: fc.uniqueArray(item, { selector: (i) => i.name, maxLength: 3 }),
          finalizers: fc.uniqueArray(word, { maxLength: 3 }),
          data: fc.dictionary(word, fc.oneof(word, fc.array(word), fc.dictionary(word, word, { maxKeys: 2 })), {
            maxKeys: 2,
          }),
        },
        { requiredKeys: [] },
      ),
    },
    { requiredKeys: [] },
  );
  const entriesOf = (state: State) => JSON.stringify(formatManagers(state.managers));

  test('twice has the same result as once', () => {
    fc.assert(
      fc.property(config, config, config, (first, other, appliedConfig) => {
        const state = apply(apply(apply(emptyState, 'a', first), 'b', other, true), 'a', appliedConfig, true);
        const again = apply(state, 'a', appliedConfig);
        expect(again.object).toBe(state.object);
        expect(entriesOf(again)).toBe(entriesOf(state));
      }),
    );
  });

  test('sets all of its fields and owns them', () => {
    fc.assert(
      fc.property(config, config, config, (first, other, appliedConfig) => {
        const state = apply(apply(apply(emptyState, 'a', first), 'b', other, true), 'a', appliedConfig, true);
        const configuredFields = withoutSystemFields(leafFields(toFieldSet(Thing, appliedConfig)));
        const own = state.managers.find(({ name }) => name === 'a')?.fields ?? {};
        expect(isEmptyFieldSet(difference(configuredFields, own))).toBe(true);
        expect(
          compareObjects(Thing, state.object, mergeConfiguration(Thing, state.object, appliedConfig)).modified,
        ).toEqual({});
      }),
    );
  });

  test('never loses a field of another manager', () => {
    fc.assert(
      fc.property(config, config, config, (theirs, first, second) => {
        const before = apply(emptyState, 'b', theirs);
        const state = apply(apply(before, 'a', first, true), 'a', second, true);
        const owned = state.managers.find(({ name }) => name === 'b')?.fields ?? {};
        const present = union(compareObjects(Thing, {}, state.object).added, toFieldSet(Thing, state.object));
        expect([...fieldPaths(difference(leafFields(owned), present))]).toEqual([]);
      }),
    );
  });

  test('has the same result in either order if two configurations have no common fields', () => {
    const appliedConfig = fc.record({
      metadata: fc.record({ labels: fc.dictionary(fc.constantFrom('a', 'b'), word) }),
      spec: fc.record({ replicas: fc.integer({ min: 0, max: 9 }) }),
    });
    const theirs = fc.record({
      metadata: fc.record({ labels: fc.dictionary(fc.constantFrom('c', 'd'), word) }),
      spec: fc.record({ items: fc.uniqueArray(item, { selector: (i) => i.name, minLength: 1 }) }),
    });
    fc.assert(
      fc.property(appliedConfig, theirs, (a, b) => {
        const one = apply(apply(emptyState, 'a', a), 'b', b);
        const two = apply(apply(emptyState, 'b', b), 'a', a);
        expect(one.object).toEqual(two.object);
        expect(entriesOf(one)).toBe(entriesOf(two));
      }),
    );
  });

  test('does not depend on the order of keys', () => {
    const turned = (value: unknown): unknown =>
      Array.isArray(value)
        ? value.map(turned)
        : typeof value === 'object' && value !== null
          ? Object.fromEntries(
              Object.entries(value)
                .reverse()
                .map(([key, inner]) => [key, turned(inner)]),
            )
          : value;
    fc.assert(
      fc.property(config, config, (first, second) => {
        const one = apply(apply(emptyState, 'a', first), 'a', second);
        const two = apply(apply(emptyState, 'a', turned(first)), 'a', turned(second));
        expect(one.object).toEqual(two.object);
        expect(entriesOf(one)).toBe(entriesOf(two));
      }),
    );
  });

  test('owns new fields in sorted order', () => {
    fc.assert(
      fc.property(config, config, (zero, value) => {
        const { managers } = update({ object: zero, managers: [] }, 'u', value);
        for (const { fields } of managers) expect(JSON.stringify(fields)).toBe(JSON.stringify(sortFieldSet(fields)));
        const ownedSet = update(emptyState, 'u', value).managers[0]?.fields ?? {};
        expect(isEmptyFieldSet(difference(withoutSystemFields(leafFields(toFieldSet(Thing, value))), ownedSet))).toBe(
          true,
        );
      }),
    );
  });

  test('follows the algebra of sets for field sets', () => {
    const setOf = config.map((value) => sortFieldSet(toFieldSet(Thing, value)));
    fc.assert(
      fc.property(setOf, setOf, setOf, (a, b, c) => {
        const same = (x: FieldSet, y: FieldSet) => expect(equalFieldSets(x, y)).toBe(true);
        same(union(a, b), union(b, a));
        same(union(a, union(b, c)), union(union(a, b), c));
        expect(union(a, a)).toBe(a);
        same(intersection(a, b), intersection(b, a));
        same(union(difference(a, b), intersection(a, b)), a);
        same(difference(a, a), {});
        same(intersection(difference(a, b), b), {});
        same(difference(recursiveDifference(a, b), b), recursiveDifference(a, b));
        expect(parseFieldSet(JSON.parse(JSON.stringify(a)))).toEqual(a);
      }),
    );
  });
});

test('finds atomic values at any depth', () => {
  const items = [
    { name: 'a', args: [] },
    { name: 'b', ports: [{ port: 1 }] },
  ];
  expect(atomicFieldPaths(Spec, { replicas: 1, items, finalizers: ['x'] })).toEqual(['.items[0].args']);
  expect(atomicFieldPaths(Spec, { selector: { a: 'b' }, data: [1] })).toEqual(['.selector', '.data']);
});

test('an item may omit some of its keys, as a device without a shareID does', () => {
  const ports = list(Port, { listType: 'map', mapKeys: ['name', 'port'] });
  const elements = Object.keys(toFieldSet(ports, [{ port: 1 }, { port: 1, name: 'a' }]));
  expect(elements).toEqual(['k:{"port":1}', 'k:{"name":"a","port":1}']);
});

test('an update takes a map that has become atomic from the owners of its keys', () => {
  const owner = { ...managerFixture('a'), time: now, fields: { 'f:spec': { 'f:selector': { 'f:x': {} } } } };
  const write = writeContext(managerFixture('b', 'Update'));
  const before = { spec: { selector: { x: '1' } } };
  const after = { spec: { selector: { x: '2' } } };
  expect(managersAfterUpdate(write, [owner], before, after).map(({ name }) => name)).toEqual(['b']);
});

test('a repeated apply changes nothing, also beside an empty list without an owner', () => {
  const first = apply({ object: { spec: { finalizers: [] } }, managers: [] }, 'gitops', { spec: {} });
  expect(apply(first, 'gitops', { spec: {} })).toEqual(first);
});
