import { expect, test } from 'vitest';
import { parseHooks } from './parse-hooks.ts';

function parse(fields: Record<string, string>) {
  const entries = Object.entries(fields).map(([key, value]) => [`pre.hook.backup.wherry.io/${key}`, value]);
  const spec = { containers: [{ name: 'db' }], initContainers: [{ name: 'sidecar' }] };
  return parseHooks({ metadata: { name: 'db', annotations: Object.fromEntries(entries) }, spec });
}

test('a hook runs in the first container for 30 seconds, unless annotations choose otherwise', () => {
  expect(parse({ command: 'sync' })).toEqual({ pre: { container: 'db', command: ['sync'], timeoutMs: 30_000 } });
  expect(parse({ command: ' ["a", "b c"]\n', container: 'sidecar', timeout: '5m' })).toEqual({
    pre: { container: 'sidecar', command: ['a', 'b c'], timeoutMs: 300_000 },
  });
});

test.each([
  ['command', ''],
  ['command', 'pg_dump shop'],
  ['command', "['sh']"],
  ['command', '[]'],
  ['command', '["sleep", 1]'],
  ['container', 'other'],
  ['timeout', '300'],
  ['timeout', '0'],
  ['timeout', '6m'],
  ['on-error', 'Continue'],
])('the %s %j is rejected', (field, value) => {
  expect(() => parse({ command: 'sync', [field]: value })).toThrow(`annotation pre.hook.backup.wherry.io/${field} `);
});
