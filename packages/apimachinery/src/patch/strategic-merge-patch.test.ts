import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { clone } from '../json.ts';
import { boolean, list, map, object, optional, required, string } from '../schema.ts';
import { strategicMergePatch } from './strategic-merge-patch.ts';
import { createStrategicPatch, createThreeWayPatch } from './three-way-patch.ts';

const Item = object('Item', {
  name: required(string),
  value: optional(string),
  tags: optional(list(string)),
  set: optional(list(string, { patchStrategy: 'merge' })),
  secret: optional(object('Secret', { name: optional(string) })),
  host: optional(object('Host', { path: optional(string) })),
});
const Doc = object('Doc', {
  labels: optional(map(string)),
  items: optional(list(Item, { patchStrategy: 'merge', patchMergeKey: 'name' })),
  volumes: optional(list(Item, { patchStrategy: 'merge,retainKeys', patchMergeKey: 'name' })),
  finalizers: optional(list(string, { patchStrategy: 'merge' })),
  args: optional(list(string)),
  strategy: optional(
    object('Strategy', { type: optional(string), rolling: optional(map(string)) }, { patchStrategy: 'retainKeys' }),
  ),
  whole: optional(object('Whole', { a: optional(boolean), b: optional(boolean) }, { patchStrategy: 'replace' })),
});

const apply = (document: unknown, patch: unknown): unknown => strategicMergePatch(Doc, document, patch);
const a = { name: 'a', value: '1' };
const b = { name: 'b', value: '2' };
const c = { name: 'c', value: '3' };

describe('strategic merge patch', () => {
  test('maps are merged, and null deletes a key', () => {
    expect(apply({ labels: { x: '1', y: '2' } }, { labels: { y: null, z: '3' } })).toEqual({
      labels: { x: '1', z: '3' },
    });
  });

  test('null is a value in an element that is added to an existing list or replaces its elements', () => {
    const limit = { min: { memory: null } };
    expect(apply({ limits: [{}] }, { limits: [limit] })).toEqual({ limits: [limit] });
    expect(apply({ items: [a] }, { items: [{ ...b, ...limit }] })).toEqual({ items: [{ ...b, ...limit }, a] });
  });

  test('null is dropped in a new list, and in an element with directives', () => {
    const limit = { min: { memory: null } };
    expect(apply({}, { limits: [limit], items: [{ ...b, ...limit }] })).toEqual({
      limits: [{ min: {} }],
      items: [{ ...b, min: {} }],
    });
    const volume = { name: 'v', secret: null, $retainKeys: ['name'] };
    expect(apply({ volumes: [a] }, { volumes: [volume] })).toEqual({ volumes: [{ name: 'v' }, a] });
  });

  test('lists are merged by their merge key, and new elements are appended', () => {
    expect(apply({ items: [a, b] }, { items: [{ name: 'b', value: '9' }, c] })).toEqual({
      items: [a, { name: 'b', value: '9' }, c],
    });
  });

  test('a new list keeps all elements with the same key, in their order', () => {
    const items = [{ name: 'dns', value: 'UDP' }, a, { name: 'dns', value: 'TCP' }];
    expect(apply({}, { items })).toEqual({ items });
    expect(apply({}, { items: [{ name: 'gone', $patch: 'delete' }, ...items] })).toEqual({ items });
  });

  test('of several elements with the same key, the first one is changed', () => {
    const udp = { name: 'dns', value: 'UDP' };
    const tcp = { name: 'dns', value: 'TCP' };
    const merged = apply({ items: [a, udp, tcp] }, { items: [{ name: 'dns', tags: ['x'] }] });
    expect(merged).toEqual({ items: [a, { ...udp, tags: ['x'] }, tcp] });
  });

  test('$patch: delete removes the element with the key', () => {
    expect(apply({ items: [a, b] }, { items: [{ $patch: 'delete', name: 'a' }] })).toEqual({ items: [b] });
  });

  test('$patch: replace in a list replaces the list', () => {
    expect(apply({ items: [a, b] }, { items: [c, { $patch: 'replace' }] })).toEqual({ items: [c] });
  });

  test('$patch: replace in a map replaces the map', () => {
    expect(apply({ labels: { x: '1' } }, { labels: { $patch: 'replace', y: '2' } })).toEqual({ labels: { y: '2' } });
  });

  test('an unknown $patch directive is rejected', () => {
    expect(() => apply({}, { labels: { $patch: 'explode' } })).toThrow('unknown patch type');
  });

  test('an element without its merge key is rejected', () => {
    expect(() => apply({ items: [a] }, { items: [{ value: 'x' }] })).toThrow(
      'does not contain declared merge key: name',
    );
  });

  test('lists without a patch strategy are replaced', () => {
    expect(apply({ args: ['x', 'y'] }, { args: ['z'] })).toEqual({ args: ['z'] });
  });

  test('merged lists of primitives become their union', () => {
    expect(apply({ finalizers: ['x', 'y'] }, { finalizers: ['y', 'z'] })).toEqual({ finalizers: ['x', 'y', 'z'] });
  });

  test('$deleteFromPrimitiveList removes values, with or without additions', () => {
    expect(apply({ finalizers: ['x', 'y'] }, { '$deleteFromPrimitiveList/finalizers': ['x'] })).toEqual({
      finalizers: ['y'],
    });
    const patch = { '$deleteFromPrimitiveList/finalizers': ['x'], finalizers: ['z'] };
    expect(apply({ finalizers: ['x', 'y'] }, patch)).toEqual({ finalizers: ['z', 'y'] });
  });

  test('added elements come first, unless the patch has an order', () => {
    expect(apply({ items: [a, b] }, { items: [c] })).toEqual({ items: [c, a, b] });
  });

  test('$setElementOrder sorts the named elements and keeps the others near their position', () => {
    const patch = { '$setElementOrder/items': [{ name: 'c' }, { name: 'a' }], items: [c] };
    expect(apply({ items: [a, b] }, patch)).toEqual({ items: [c, a, b] });
    expect(apply({ items: [b, a] }, patch)).toEqual({ items: [c, b, a] });
  });

  test('$retainKeys removes all other keys', () => {
    const patch = { strategy: { $retainKeys: ['type'], type: 'Recreate' } };
    expect(apply({ strategy: { type: 'RollingUpdate', rolling: { x: '1' } } }, patch)).toEqual({
      strategy: { type: 'Recreate' },
    });
    const item = { name: 'v', $retainKeys: ['name', 'host'], host: { path: '/' } };
    expect(apply({ volumes: [{ name: 'v', secret: { name: 's' } }] }, { volumes: [item] })).toEqual({
      volumes: [{ name: 'v', host: { path: '/' } }],
    });
  });

  test('$retainKeys must contain all keys of the patch', () => {
    expect(() => apply({}, { strategy: { $retainKeys: ['type'], rolling: {} } })).toThrow(
      '$retainKeys must be a superset',
    );
  });

  test('the patch strategy replace replaces a map', () => {
    expect(apply({ whole: { a: true } }, { whole: { b: true } })).toEqual({ whole: { b: true } });
  });

  test('new objects contain no directives', () => {
    const patch = {
      items: [{ $patch: 'delete', name: 'x' }, a],
      labels: { q: null },
      '$setElementOrder/items': [{ name: 'a' }],
    };
    expect(apply({}, patch)).toEqual({ items: [a], labels: {} });
  });

  test('__proto__ is an ordinary label', () => {
    const result = apply({ labels: {} }, JSON.parse('{"labels":{"__proto__":"x"}}'));
    expect(JSON.stringify(result)).toBe('{"labels":{"__proto__":"x"}}');
  });

  test('the original document is not changed', () => {
    const document = { items: [a, b], labels: { x: '1' }, finalizers: ['x'] };
    const before = clone(document);
    apply(document, {
      items: [{ name: 'a', value: '9' }],
      labels: { x: null },
      '$deleteFromPrimitiveList/finalizers': ['x'],
    });
    expect(document).toEqual(before);
  });
});

describe('creating strategic patches', () => {
  test('the three-way patch deletes previously applied fields and keeps fields of others', () => {
    const original = { labels: { mine: '1', gone: '1' }, items: [a, b] };
    const modified = { labels: { mine: '2' }, items: [a] };
    const current = { labels: { mine: '1', gone: '1', theirs: '1' }, items: [a, b, c] };
    const patch = createThreeWayPatch(Doc, original, modified, current);
    expect(patch).toEqual({
      labels: { mine: '2', gone: null },
      items: [{ $patch: 'delete', name: 'b' }],
      '$setElementOrder/items': [{ name: 'a' }],
    });
    expect(apply(current, patch)).toEqual({ labels: { mine: '2', theirs: '1' }, items: [a, c] });
  });

  test('a patch of the volume source contains $retainKeys', () => {
    const from = { volumes: [{ name: 'v', secret: { name: 's' } }] };
    const to = { volumes: [{ name: 'v', host: { path: '/' } }] };
    const patch = createStrategicPatch(Doc, from, to);
    expect(patch['volumes']).toEqual([{ name: 'v', host: { path: '/' }, secret: null, $retainKeys: ['host', 'name'] }]);
    expect(apply(from, patch)).toEqual(to);
  });

  const name = fc.constantFrom('a', 'b', 'c', 'd');
  const labels = fc.dictionary(fc.constantFrom('x', 'y', '__proto__', 'constructor'), fc.string({ maxLength: 2 }));
  const item = fc.record(
    {
      name,
      value: fc.string({ maxLength: 2 }),
      tags: fc.array(fc.string({ maxLength: 1 }), { maxLength: 2 }),
      secret: fc.record({ name }),
    },
    { requiredKeys: ['name'] },
  );
  const items = fc.uniqueArray(item, { selector: (i) => i.name, maxLength: 4 });
  const doc = fc.record(
    {
      labels,
      items,
      volumes: items,
      finalizers: fc.uniqueArray(name),
      args: fc.array(name, { maxLength: 3 }),
      strategy: fc.record({ type: name, rolling: labels }, { requiredKeys: [] }),
      whole: fc.record({ a: fc.boolean(), b: fc.boolean() }, { requiredKeys: [] }),
    },
    { requiredKeys: [] },
  );
  const toJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

  test('a created patch changes the first object into the second', () => {
    fc.assert(
      fc.property(doc, doc, (from, to) => {
        expect(toJson(apply(toJson(from), createStrategicPatch(Doc, toJson(from), toJson(to))))).toEqual(toJson(to));
      }),
    );
  });

  test('equal objects have an empty patch', () => {
    fc.assert(
      fc.property(doc, (same) => {
        expect(createStrategicPatch(Doc, same, clone(same))).toEqual({});
      }),
    );
  });

  test('applying a configuration twice has the same result as once', () => {
    fc.assert(
      fc.property(doc, doc, doc, (original, modified, current) => {
        const [o, m, live] = [toJson(original), toJson(modified), toJson(current)];
        const after = apply(live, createThreeWayPatch(Doc, o, m, live));
        expect(createThreeWayPatch(Doc, m, m, after)).toEqual({});
      }),
    );
  });

  test('patches of different keys and elements can be applied in any order', () => {
    const only = (names: string[], keys: string[]) =>
      fc.record(
        {
          labels: fc.dictionary(fc.constantFrom(...keys), fc.option(fc.string({ maxLength: 2 }))),
          items: fc.uniqueArray(
            fc.record(
              { name: fc.constantFrom(...names), value: fc.string({ maxLength: 2 }) },
              { requiredKeys: ['name'] },
            ),
            { selector: (i) => i.name },
          ),
          finalizers: fc.uniqueArray(fc.constantFrom(...names)),
        },
        { requiredKeys: [] },
      );
    const sorted = (value: unknown): unknown => {
      const { items: list, finalizers, ...rest } = value as { items?: { name: string }[]; finalizers?: string[] };
      const byName = (x: { name: string }, y: { name: string }) => (x.name < y.name ? -1 : 1);
      return { ...rest, items: list && [...list].sort(byName), finalizers: finalizers && [...finalizers].sort() };
    };
    fc.assert(
      fc.property(
        doc,
        only(['a', 'b'], ['x', 'constructor']),
        only(['c', 'd'], ['y', '__proto__']),
        (from, one, two) => {
          const [first, second] = [toJson(one), toJson(two)];
          const left = apply(apply(toJson(from), first), second);
          const right = apply(apply(toJson(from), second), first);
          // New elements are in the order of the patches.
          expect(sorted(left)).toEqual(sorted(right));
        },
      ),
    );
  });

  test('fields that the configuration never set are kept', () => {
    fc.assert(
      fc.property(doc, doc, doc, (original, modified, current) => {
        const [o, m, live] = [toJson(original), toJson(modified), toJson(current)] as {
          labels?: Record<string, string>;
          items?: { name: string }[];
          finalizers?: string[];
        }[];
        const after = apply(live, createThreeWayPatch(Doc, o, m, live)) as typeof live;
        // A map or list that is missing in the new configuration is removed as a whole, like in kubectl.
        const isKept = (key: 'labels' | 'items' | 'finalizers') => m?.[key] !== undefined || o?.[key] === undefined;
        for (const [key, value] of isKept('labels') ? Object.entries(live?.labels ?? {}) : []) {
          if (Object.hasOwn(o?.labels ?? {}, key) || Object.hasOwn(m?.labels ?? {}, key)) continue;
          expect(Object.entries(after?.labels ?? {})).toContainEqual([key, value]);
        }
        const configuredNames = new Set([...(o?.items ?? []), ...(m?.items ?? [])].map((i) => i.name));
        const others = isKept('items') ? (live?.items ?? []).filter((i) => !configuredNames.has(i.name)) : [];
        expect(after?.items ?? []).toEqual(expect.arrayContaining(others));
        const kept = isKept('finalizers') ? (live?.finalizers ?? []).filter((f) => !o?.finalizers?.includes(f)) : [];
        expect(after?.finalizers ?? []).toEqual(expect.arrayContaining(kept));
      }),
    );
  });
});

describe('elements with the same merge key', () => {
  const one = { name: 'a', value: '1' };
  const two = { name: 'a', value: '2' };

  test('remain separate when they replace a list', () => {
    expect(apply({ items: [one] }, { items: [two, one, { $patch: 'replace' }] })).toEqual({ items: [two, one] });
  });

  test('need no patch if they are already applied, even with additions of others', () => {
    const live = [{ ...one, tags: ['x'] }, two];
    expect(createThreeWayPatch(Doc, { items: [one, two] }, { items: [one, two] }, { items: live })).toEqual({});
  });

  test('are replaced as a whole if they changed', () => {
    const wanted = { items: [two, { name: 'a', value: '3' }] };
    const patch = createThreeWayPatch(Doc, { items: [one, two] }, wanted, { items: [one, two] });
    expect(apply({ items: [one, two] }, patch)).toEqual(wanted);
  });
});
