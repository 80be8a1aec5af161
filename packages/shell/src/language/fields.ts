import type { Word } from 'unbash';
import { Glob, quotePattern } from '../commands/patterns.ts';
import { access } from '../kernel/file-system.ts';
import { checkSize, chunkBytes, itemBytes } from '../kernel/limits.ts';
import { findEntry, isFolder, listFolder } from '../kernel/open-files.ts';
import { sizeOf, type Task } from '../kernel/task.ts';
import { expand, type Piece } from './expansion.ts';
import type { Shell } from './shell.ts';
import { parseWord } from './syntax.ts';

/** Turns a word into arguments: braces, expansions, splitting, and then globs. */
export async function expandFields(shell: Shell, word: Word): Promise<string[]> {
  const fields: string[] = [];
  for (const variant of shell.context.isBash ? expandBraces(word) : [word]) {
    await shell.task.work(word.text.length + itemBytes);
    if (!variant) continue;
    for (const { text, pattern } of splitFields(shell, await expand(shell, variant))) {
      shell.task.hold(itemBytes);
      await shell.task.work(itemBytes);
      const paths = isGlob(pattern) && !shell.flags.has('f') ? await expandGlob(shell.task, pattern) : [];
      for (const field of paths.length > 0 ? paths : [text]) fields.push(field);
    }
  }
  return fields;
}

/** Splits at the characters of IFS. `start` is the offset of a field in the text of all pieces. */
export function* splitFields(
  shell: Shell,
  pieces: Piece[],
): Generator<{ text: string; pattern: string; start: number }> {
  const separators = new Set((shell.get('IFS') ?? ' \t\n').slice(0, 256));
  let field: { text: string; pattern: string; start: number } | undefined;
  // White space next to another separator belongs to that separator.
  let endedAtSpace = false;
  let start = 0;
  for (const { text, kind } of pieces) {
    for (const part of kind === 'expanded' ? cutAt(text, separators) : [text]) {
      if (kind === 'break' || (kind === 'expanded' && separators.has(part))) {
        const isSpace = kind === 'break' || ' \t\n'.includes(part);
        if (field || (!isSpace && !endedAtSpace)) yield field ?? { text: '', pattern: '', start };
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
    if (!separators.has(text[at]!)) continue;
    yield* [text.slice(start, at), text[at]!];
    start = at + 1;
  }
  yield text.slice(start);
}

/** A word that is longer than any path stays as it is. */
const isGlob = (pattern: string) => pattern.length <= 1024 && /[*?]|\[.*\]/.test(pattern.replace(/\\./gs, ''));

async function expandGlob(task: Task, pattern: string): Promise<string[]> {
  let paths = [''];
  for (const segment of pattern.split(/(\/)/).filter(Boolean)) {
    const glob = isGlob(segment) && new Glob(segment);
    const name = segment.replace(/\\(.)/gs, '$1');
    const longer: string[][] = [];
    for (const path of paths) {
      await task.work(glob ? chunkBytes : 256);
      let names = !glob && findEntry(task, path + name) ? [name] : [];
      if (glob && isFolder(task, path || '.', access.read)) {
        names = ['.', '..', ...listFolder(task, path || '.')];
        names = names.filter((other) => (name[0] === '.' || other[0] !== '.') && glob.matches(other));
      }
      task.hold(sizeOf(names) + names.length * path.length);
      longer.push(names.map((name) => path + name));
    }
    paths = longer.flat();
  }
  return paths;
}

/** Yields undefined for each intermediate or empty result, so that the caller can pause. */
function* expandBraces(word: Word, depth = 0): Generator<Word | undefined> {
  checkSize(depth, 32);
  for (const part of word.parts ?? []) {
    if (part.type !== 'BraceExpansion') continue;
    const before = word.text.slice(0, part.pos - word.pos);
    const after = word.text.slice(part.end - word.pos);
    let isExpanded = false;
    for (const choice of choices(part.text.slice(1, -1))) {
      isExpanded = true;
      yield undefined;
      if (before + choice + after !== '') yield* expandBraces(parseWord(before + choice + after), depth + 1);
    }
    if (isExpanded) return;
  }
  yield word;
}

function* choices(body: string): Generator<string> {
  const range = /^(-?\d{1,15})\.\.(-?\d{1,15})(?:\.\.-?(\d+))?$/.exec(body);
  const [, from = '', to = '', step] = range ?? /^([a-z])\.\.([a-z])(?:\.\.-?(\d+))?$/i.exec(body) ?? [];
  if (from) {
    const [first, last] = range ? [Number(from), Number(to)] : [from.charCodeAt(0), to.charCodeAt(0)];
    const width = /^0\d/.test(from) || /^0\d/.test(to) ? Math.max(from.length, to.length) : 0;
    for (let distance = 0; distance <= Math.abs(last - first); distance += Number(step) || 1) {
      const value = first + distance * Math.sign(last - first);
      yield range ? String(value).padStart(width, '0') : String.fromCharCode(value);
    }
    return;
  }
  let depth = 0;
  let start = 0;
  for (const { 0: token, index } of body.matchAll(/\\.|'[^']*'|"[^"]*"|[{}(),]/g)) {
    depth += Number('{('.includes(token)) - Number('})'.includes(token));
    if (token !== ',' || depth > 0) continue;
    yield body.slice(start, index);
    start = index + 1;
  }
  if (start > 0) yield body.slice(start);
}
