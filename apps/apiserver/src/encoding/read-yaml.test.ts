import { yamlOptions } from '@wherry/client/yaml-options';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { cases } from '@wherry/harness/cases';
import { readYaml } from './read-yaml.ts';

test('a document is read as YAML 1.1, which includes JSON', async () => {
  expect(await readYaml('a: yes\nb: [1, "x", 0755, 12:30, 2001-01-01]\n<<: { c: d }\n')).toEqual({
    value: { a: true, b: [1, 'x', 493, '12:30', '2001-01-01'], c: 'd' },
    duplicates: [],
  });
  expect(await readYaml('{"a": {"b": null}}')).toEqual({ value: { a: { b: null } }, duplicates: [] });
  expect(await readYaml('')).toEqual({ value: null, duplicates: [] });
});

test('duplicate keys are reported', async () => {
  expect(await readYaml('data:\n  a: x\n  a: z\n')).toEqual({
    value: { data: { a: 'z' } },
    duplicates: ['line 3: key "a" already set in map'],
  });
});

test('keys such as __proto__ do not change a prototype', async () => {
  const { value } = await readYaml('__proto__: {polluted: true}\nconstructor: x\n');
  expect(Object.keys(value as object)).toEqual(['__proto__', 'constructor']);
  expect(({} as { polluted?: unknown }).polluted).toBeUndefined();
});

const many = (count: number, line: (i: number) => string) =>
  Array.from({ length: count }, (_, i) => line(i)).join('\n');

test.each([
  ['an unclosed list', 'a: [1', /^error converting YAML to JSON: yaml: /],
  ['very deep lists', '['.repeat(100_000), /exceeded max depth/],
  ['very deep blocks', '- '.repeat(100_000), /exceeded max depth/],
  [
    'aliases of aliases',
    [
      'a: &a [x,x,x,x,x,x,x,x,x]',
      ...'bcdefgh'.split('').map((c, i) => `${c}: &${c} [${`*${'abcdefg'[i]},`.repeat(9)}]`),
    ].join('\n'),
    /excessive aliasing/,
  ],
  ['aliases of a long text', `a: &a ${'x'.repeat(100_000)}\nb: [${'*a,'.repeat(40)}]`, /excessive aliasing/],
  ['an alias within its anchor', 'a: &a [*a]', /unknown anchor 'a'/],
  [
    'aliases that nest too deeply',
    `a0: &a0 x\n${many(4, (i) => `a${i + 1}: &a${i + 1} ${'['.repeat(300)}*a${i}${']'.repeat(300)}`)}`,
    /exceeded max depth/,
  ],
  ['a missing comma late in a long list', `[${'a, '.repeat(1_000)}"b" "c"]`, /Missing , or :/],
  ['a list as a key', '? [a]\n: b', /invalid map key/],
])('a document with %s is rejected', async (_what, text, message) => {
  await expect(readYaml(text)).rejects.toMatchObject({ code: 400, message: expect.stringMatching(message) });
});

test('a map can have 30,000 keys', async () => {
  const { value } = await readYaml(`data:\n${many(30_000, (i) => `  k${i}: v`)}`);
  expect(Object.keys((value as { data: object }).data)).toHaveLength(30_000);
});

test('a key can follow a large value, and only a key that is long itself is rejected', async () => {
  const spec = `spec:\n${many(1_500, (i) => `  k${i}: v`)}\n`;
  expect((await readYaml(`${spec}status: {}`)).value).toMatchObject({ spec: { k1499: 'v' }, status: {} });
  expect((await readYaml(many(1_500, (i) => `k${i}: v`))).value).toMatchObject({ k1499: 'v' });
  await expect(readYaml(`${spec}${'k'.repeat(1_025)}: v`)).rejects.toThrow('at most 1024 chars');
});

test('an anchor can be used any number of times, and each use is a copy', async () => {
  const { value } = await readYaml(`- &a { b: [1] }\n${many(500, () => '- *a')}\n- { <<: *a, c: 2 }`);
  const list = value as { b: number[] }[];
  expect(list).toEqual([...Array.from({ length: 501 }, () => ({ b: [1] })), { b: [1], c: 2 }]);
  expect(new Set(list.map(({ b }) => b)).size).toBe(502);
});

test('own keys and earlier sources take precedence in a merge', async () => {
  const { value } = await readYaml('a: 1\n<<: [{ a: 2, b: 2, c: 2 }, { b: 3, d: 3 }]\nc: 1');
  expect(value).toEqual({ a: 1, b: 2, c: 1, d: 3 });
});

test('large documents, which are read in parts, equal the data that they were written from', async () => {
  const sizes = fc.constantFrom(0, 999, 1_000, 1_001, 2_000);
  const styles = fc.constantFrom('block' as const, 'flow' as const);
  // Integers with 16 or more digits can be read as bigints, which JSON.parse does not return.
  const values = fc.jsonValue({ maxDepth: 1 }).filter((value) => !/(?<![.\d])\d{16}/.test(JSON.stringify(value)));
  const property = fc.asyncProperty(sizes, styles, values, async (size, collectionStyle, inner) => {
    const list = Array.from({ length: size }, (_, i) => (i % 400 === 0 ? [inner] : i));
    const data: unknown = JSON.parse(
      JSON.stringify([{ list, map: Object.fromEntries(list.map((item, i) => [`k${i}`, item])) }, 1]),
    );
    const text = stringify(data, { ...yamlOptions, collectionStyle, defaultStringType: 'QUOTE_DOUBLE' });
    expect(await readYaml(text)).toEqual({ value: data, duplicates: [] });
  });
  await fc.assert(property, { numRuns: cases(100), seed: 1 });
});
