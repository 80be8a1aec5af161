import { readFileSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { logOf } from './run-suite.ts';
import { filesOf, type Selection } from './select.ts';

/** Returns a text such as `fast (120 of 630 files)`, from the log of a running suite. */
export function progressOf(suite: Selection): string {
  const files = filesOf(suite).filter((file) => file.includes(suite.only ?? ''));
  if (files.length < 2) return suite.name;
  const log = stripVTControlCharacters(readFileSync(logOf(suite), 'utf8'));
  // vitest prints `PATH (5 tests)` when a file has ended.
  const ended = files.filter((file) => log.includes(`${file} (`));
  return `${suite.name} (${ended.length} of ${files.length} files)`;
}
