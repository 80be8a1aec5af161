import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { importMap } from './libraries.ts';

const root = join(import.meta.dirname, '../../../..');

test("the import map has every module that the page and Wherry's packages in it import by name", () => {
  const files = new Set(globSync(join(root, 'apps/dashboard/page/**/!(*.test|testing).ts')));
  const names = new Set<string>();
  for (const file of files) {
    for (const [, name = ''] of readFileSync(file, 'utf8').matchAll(
      /^(?:import|export) (?!type )[^;(]* from '(.+)';/gm,
    )) {
      if (name.startsWith('.')) files.add(join(file, '..', name));
      else names.add(name);
      if (importMap[name]?.startsWith('/packages/')) files.add(join(root, importMap[name]));
    }
  }
  expect(names).toContain('@wherry/diagnosis');
  expect([...names].filter((name) => !(name in importMap))).toEqual([]);
});
