import type { Word } from 'unbash';
import { itemBytes } from '../kernel/limits.ts';
import { quotePattern } from '../values/patterns.ts';
import { expandBraces } from './braces.ts';
import { expand, type Piece } from './expansion.ts';
import { expandGlob, isGlob } from './pathnames.ts';
import type { Shell } from './shell.ts';

interface Field {
  text: string;
  /** The text as a glob, in which quoted characters are escaped. */
  pattern: string;
  /** The offset of the field in the text of all pieces. */
  start: number;
}

const maxSeparators = 256;

/** Turns a word into arguments: braces, expansions, splitting, and then globs. */
export async function expandFields(shell: Shell, word: Word): Promise<string[]> {
  const fields: string[] = [];
  const variants = shell.context.isBash ? expandBraces(word) : [word];
  for (const variant of variants) {
    await shell.task.work(word.text.length + itemBytes);
    if (!variant) continue;
    const pieces = await expand(shell, variant);
    for (const { text, pattern } of splitFields(shell, pieces)) {
      shell.task.hold(itemBytes);
      await shell.task.work(itemBytes);
      const paths = isGlob(pattern) && !shell.flags.has('f') ? await expandGlob(shell.task, pattern) : [];
      // A glob without a match stays as it is.
      if (paths.length === 0) fields.push(text);
      for (const path of paths) fields.push(path);
    }
  }
  return fields;
}

/**
 * Splits 'expanded' text at the characters of IFS. A run of white space is one separator. Each other character is a
 * separator of its own, so `a::b` has an empty field.
 */
export function* splitFields(shell: Shell, pieces: Piece[]): Generator<Field> {
  const separators = new Set(shell.separators.slice(0, maxSeparators));
  let field: Field | undefined;
  // White space next to another separator belongs to that separator.
  let endedAtSpace = false;
  let start = 0;
  for (const { text, kind } of pieces) {
    const parts = kind === 'expanded' ? cutAt(text, separators) : [text];
    for (const part of parts) {
      const isSeparator = kind === 'break' || (kind === 'expanded' && separators.has(part));
      if (isSeparator) {
        const isSpace = kind === 'break' || ' \t\n'.includes(part);
        if (field) yield field;
        else if (!isSpace && !endedAtSpace) yield { text: '', pattern: '', start };
        endedAtSpace = isSpace && (endedAtSpace || field !== undefined);
        field = undefined;
      } else if (part !== '' || kind === 'quoted') {
        field ??= { text: '', pattern: '', start };
        field.text += part;
        field.pattern += kind === 'quoted' ? quotePattern(part) : part;
      }
      start += part.length;
    }
  }
  if (field) yield field;
}

/** Yields the separators and the text between them. */
function* cutAt(text: string, separators: Set<string>): Generator<string> {
  let start = 0;
  for (let at = 0; at < text.length; at++) {
    const character = text.charAt(at);
    if (!separators.has(character)) continue;
    yield text.slice(start, at);
    yield character;
    start = at + 1;
  }
  yield text.slice(start);
}
