import { readFileSync } from 'node:fs';
import type { Schema } from '@wherry/apimachinery';
import { expect, test } from 'vitest';
import { hostList, schemas } from '../../apps/wherry/src/config/configuration-file.ts';
import { checkoutRoot } from '../harness/programs.ts';

function fieldPaths(schema: Schema, path = ''): string[] {
  if (schema.type === 'list' && schema.items.type === 'object') return fieldPaths(schema.items, `${path}[]`);
  if (schema.type !== 'object') return [path];
  return Object.entries(schema.fields).flatMap(([name, field]) =>
    fieldPaths(field.schema, path ? `${path}.${name}` : name),
  );
}

test.for([
  { page: 'settings.md', kinds: Object.values(schemas) },
  { page: 'hosts-file.md', kinds: [hostList] },
])('$page names every field of its file', ({ page, kinds }) => {
  const text = readFileSync(`${checkoutRoot}docs/${page}`, 'utf8');
  const fields = kinds.flatMap((kind) => fieldPaths(kind)).filter((path) => path !== 'apiVersion' && path !== 'kind');
  expect(fields.filter((path) => !text.includes(`\`${path}\``))).toEqual([]);
});
