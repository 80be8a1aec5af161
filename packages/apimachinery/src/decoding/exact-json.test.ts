import fc from 'fast-check';
import { expect, test } from 'vitest';
import { jsonInteger, parseExactJson, parseRoundedJson, stringifyRoundedJson } from './exact-json.ts';
import { clone, deepEqual } from '../json.ts';

test('64-bit integers survive parsing and writing', () => {
  const text =
    '{"seed":3546343826724305833,"list":[-9223372036854775808,1.5,1e300],"text":"3546343826724305833","small":7}';
  expect(parseExactJson(text)).toMatchObject({ seed: 3546343826724305833n, small: 7 });
  expect(JSON.stringify(parseExactJson(text))).toBe(text.replace('1e300', '1e+300'));
});

test('larger integers become floating-point numbers', () => {
  expect(parseExactJson('[9223372036854775807,9223372036854775808]')).toEqual([9223372036854775807n, 2 ** 63]);
});

test('large integers are found at any position of a text', () => {
  const near = (limit: bigint) => fc.bigInt(limit - 9n, limit + 9n);
  const integer = fc
    .oneof(fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n), near(2n ** 53n), near(-(2n ** 53n)))
    .map(jsonInteger);
  const scalar = fc.oneof(integer, fc.nat(), fc.string(), integer.map(String));
  const values = fc.oneof(scalar, fc.array(scalar), fc.dictionary(fc.string(), scalar));
  const property = fc.property(values, fc.nat(2), (value, indent) => {
    expect(parseExactJson(JSON.stringify(value, null, indent))).toEqual(value);
    const text = JSON.stringify({ value });
    expect(stringifyRoundedJson(parseRoundedJson(text))).toBe(text);
  });
  fc.assert(property, { seed: 1, numRuns: 1_000 });
});

test('a copy of a rounded object is written exactly, except for the changed fields', () => {
  const object = parseRoundedJson('{"kept":9223372036854775807,"changed":9007199254740993}') as { kept: number };
  expect(object.kept).toBe(2 ** 63);
  expect(stringifyRoundedJson({ ...clone(object), changed: 1 })).toBe('{"kept":9223372036854775807,"changed":1}');
});

test('a large floating-point number equals its stored copy', () => {
  expect(deepEqual(1e18, parseExactJson(JSON.stringify(1e18)))).toBe(true);
  expect(deepEqual(10n ** 18n + 1n, 1e18)).toBe(false);
  expect(deepEqual(10n ** 18n, '1000000000000000000')).toBe(false);
});
