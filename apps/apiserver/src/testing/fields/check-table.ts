import { existsSync, readFileSync } from 'node:fs';
import type { Schema } from '@wherry/apimachinery';
import { walk, type Table, type WarningExample } from './table.ts';

const root = new URL('../../../../../', import.meta.url);

/** Returns the text of a file in the repository, or an empty string if it does not exist. */
export function repositoryFile(path: string): string {
  const file = new URL(path, root);
  return existsSync(file) ? readFileSync(file, 'utf8') : '';
}

/** Returns the fields and values that a table lacks, and the tests that it names but that do not exist. */
export function problemsOf(schema: Schema, table: Table): string[] {
  const problems = [...walk(schema, table)].flatMap((finding) => {
    if (!('test' in finding)) return 'problem' in finding ? [finding.problem] : [];
    const [file, name] = finding.test;
    return repositoryFile(file).includes(name) ? [] : [`${file} has no test "${name}"`];
  });
  return [...new Set(problems)];
}

export function examplesOf(schema: Schema, table: Table): WarningExample[] {
  return [...walk(schema, table)].flatMap((finding) => ('example' in finding ? [finding.example] : []));
}

/** Returns the texts of the Warning headers of a response. Node joins several headers with commas. */
export function warningsOf({ headers }: { readonly headers: { readonly warning?: string | undefined } }): string[] {
  const quoted = headers.warning?.matchAll(/299 - ("(?:[^"\\]|\\.)*")/g) ?? [];
  return [...quoted].map(([, text = '']) => JSON.parse(text) as string);
}
