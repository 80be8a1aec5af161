import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, expect, test } from 'vitest';
import { parseManifests, readManifests } from './manifests.ts';

const names = (text: string): (string | undefined)[] => parseManifests(text, 'x').map((m) => m.object.metadata.name);
const map = (name: string): string => `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\n`;

test('a file can contain several objects, and empty documents are ignored', () => {
  expect(names(`---\n${map('a')}---\n# nothing\n---\n${map('b')}`)).toEqual(['a', 'b']);
});

test('the items of a List are returned, and JSON is accepted', () => {
  expect(
    names(`apiVersion: v1\nkind: List\nitems:\n- {apiVersion: v1, kind: ConfigMap, metadata: {name: a}}\n`),
  ).toEqual(['a']);
  expect(names('{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"j"}}')).toEqual(['j']);
});

test('values have the same types as in kubectl: "yes" is a boolean, and a date is text', () => {
  const [manifest] = parseManifests(
    `${map('a')}data: {a: yes, b: 2024-01-02, d: 017, e: 1e3, f: e1, g: 10:30, h: ., i: .5, j: 1.5}\n`,
    'x',
  );
  expect(manifest?.object['data']).toEqual({
    a: true,
    b: '2024-01-02',
    d: 15,
    e: 1000,
    f: 'e1',
    g: '10:30',
    h: '.',
    i: 0.5,
    j: 1.5,
  });
});

test('the error for an invalid object contains the file name', () => {
  expect(() => names('kind: ConfigMap')).toThrow('error validating "x": error validating data: apiVersion not set');
  expect(() => names('a: 1')).toThrow('[apiVersion not set, kind not set]');
  expect(() => names('{a: [')).toThrow('error parsing x: error converting YAML to JSON: yaml: line 1:');
  expect(() => names('- 1')).toThrow('a manifest must be a map');
});

test('an anchor may be used any number of times, if the result is not too large', () => {
  const keys = Array.from({ length: 30_000 }, (_, index) => `  key${index}: *value`);
  const [manifest] = parseManifests(`${map('a')}data:\n  first: &value text\n${keys.join('\n')}\n`, 'x');
  expect(Object.values(manifest?.object['data'] as object)).toEqual(Array(30_001).fill('text'));
  const levels = Array.from({ length: 30 }, (_, index) => `k${index + 1}: &a${index + 1} [*a${index}, *a${index}]`);
  const bomb = `k0: &a0 ${'x'.repeat(10_000)}\n${levels.join('\n')}\n`;
  expect(() => names(bomb)).toThrow('yaml: document contains excessive aliasing');
});

test('the error for a duplicate key names its line', () => {
  expect(() => names(`${map('a')}kind: Secret\n`)).toThrow('yaml: line 4: key "kind" already set in map');
});

const directory = mkdtempSync(join(tmpdir(), 'wherry-manifests-'));
afterAll(() => rmSync(directory, { recursive: true }));

test('directories are read in alphabetical order, and subdirectories only on request', async () => {
  mkdirSync(join(directory, 'sub'));
  writeFileSync(join(directory, 'b.yaml'), map('b'));
  writeFileSync(join(directory, 'a.yml'), map('a'));
  writeFileSync(join(directory, 'ignored.txt'), 'x');
  writeFileSync(join(directory, 'sub', 'c.json'), '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"c"}}');
  const io = { cwd: directory, env: {}, signal: new AbortController().signal, stdin: Readable.from([map('in')]) };
  const read = async (files: string[], recursive: boolean): Promise<(string | undefined)[]> =>
    (await readManifests(files, { recursive, verb: 'apply' }, io)).map((m) => m.object.metadata.name);
  expect(await read(['.'], false)).toEqual(['a', 'b']);
  expect(await read(['.'], true)).toEqual(['a', 'b', 'c']);
  expect(await read(['-', 'b.yaml'], false)).toEqual(['in', 'b']);
  await expect(read(['nope'], false)).rejects.toThrow('the path "nope" does not exist');
  await expect(read(['b.yaml/x'], false)).rejects.toThrow('the path "b.yaml/x" cannot be accessed: ENOTDIR');
});
