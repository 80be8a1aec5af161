import { expect, test } from 'vitest';
import { parseYamlBody } from './body.ts';

test('JSON that is sent as YAML is not subject to the limits of the YAML parser', async () => {
  const numbers = Array.from({ length: 100_000 }, (_, index) => index);
  for (const value of [numbers, { numbers }]) {
    expect(await parseYamlBody(Buffer.from(JSON.stringify(value)))).toEqual({ value, duplicates: [] });
  }
});

test('YAML that begins like JSON is read as YAML, with the lines of duplicate keys', async () => {
  expect(await parseYamlBody(Buffer.from('{a: yes}'))).toEqual({ value: { a: true }, duplicates: [] });
  expect(await parseYamlBody(Buffer.from('{"a": 1,\n"a": 2}'))).toEqual({
    value: { a: 2 },
    duplicates: ['line 2: key "a" already set in map'],
  });
});
