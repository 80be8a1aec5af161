import { parseRoundedJson, stringifyRoundedJson } from '@wherry/apimachinery';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { shareEqualParts } from './share-equal-parts.ts';

test('equal parts are shared, and the others are kept', () => {
  const podNamed = (name: string) => ({ metadata: { name, labels: { app: 'web' } }, spec: { ports: [80, 81] } });
  const first = podNamed('a');
  const second = shareEqualParts(podNamed('b'), first);
  expect(second).toEqual(podNamed('b'));
  expect(second.spec).toBe(first.spec);
  expect(second.metadata.labels).toBe(first.metadata.labels);
});

test('large integers that are rounded to the same number keep their exact values', () => {
  const text = '{"spec":{"limit":9007199254740993}}';
  const similar = parseRoundedJson('{"spec":{"limit":9007199254740992}}');
  expect(stringifyRoundedJson(shareEqualParts(parseRoundedJson(text), similar))).toBe(text);
});

test('no value changes', () => {
  const { json } = fc.letrec((tie) => ({
    json: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(null, 0, 'a'),
      fc.array(tie('json'), { maxLength: 2 }),
      fc.dictionary(fc.constantFrom('0', 'a', '__proto__', 'length'), tie('json'), { maxKeys: 2 }),
    ),
  }));
  const texts = json.map((value) => JSON.stringify(value));
  const property = fc.property(texts, texts, (text, otherText) => {
    const similar: unknown = JSON.parse(otherText);
    expect(shareEqualParts(JSON.parse(text), similar)).toEqual(JSON.parse(text));
    expect(JSON.stringify(similar)).toBe(otherText);
  });
  fc.assert(property, { seed: 1, numRuns: 3_000 });
});
