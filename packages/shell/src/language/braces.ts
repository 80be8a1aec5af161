import type { Word } from 'unbash';
import { checkSize } from '../kernel/limits.ts';
import { parseWord } from './syntax.ts';

const maxDepth = 32;
/** FROM..TO, with an optional ..STEP whose sign does not matter. */
const numberRange = /^(-?\d{1,15})\.\.(-?\d{1,15})(?:\.\.-?(\d+))?$/;
const letterRange = /^([a-z])\.\.([a-z])(?:\.\.-?(\d+))?$/i;
/** Escapes and quotes are tokens too, so that the commas and brackets in them are skipped. */
const listToken = /\\.|'[^']*'|"[^"]*"|[{}(),]/g;

/**
 * Expands the braces of bash: `a{b,c}` gives `ab` and `ac`, and `{1..3}` gives `1`, `2` and `3`.
 * Yields undefined for each intermediate or empty result, so that the caller can pause.
 */
export function* expandBraces(word: Word, depth = 0): Generator<Word | undefined> {
  checkSize(depth, maxDepth);
  for (const part of word.parts ?? []) {
    if (part.type !== 'BraceExpansion') continue;
    const before = word.text.slice(0, part.pos - word.pos);
    const after = word.text.slice(part.end - word.pos);
    let isExpanded = false;
    for (const choice of choices(part.text.slice(1, -1))) {
      isExpanded = true;
      yield undefined;
      const text = before + choice + after;
      if (text !== '') yield* expandBraces(parseWord(text), depth + 1);
    }
    // The recursion has handled the other braces of the word.
    if (isExpanded) return;
  }
  yield word;
}

function choices(body: string): Iterable<string> {
  const numbers = numberRange.exec(body);
  const [, from, to, stepText] = numbers ?? letterRange.exec(body) ?? [];
  if (!from || !to) return splitList(body);
  const step = Number(stepText) || 1;
  if (!numbers) return range(from.charCodeAt(0), to.charCodeAt(0), step).map((code) => String.fromCharCode(code));
  const hasLeadingZero = /^0\d/.test(from) || /^0\d/.test(to);
  const width = hasLeadingZero ? Math.max(from.length, to.length) : 0;
  return range(Number(from), Number(to), step).map((value) => String(value).padStart(width, '0'));
}

function* range(first: number, last: number, step: number): Generator<number> {
  const direction = Math.sign(last - first);
  for (let distance = 0; distance <= Math.abs(last - first); distance += step) yield first + distance * direction;
}

/** Splits at the commas outside of inner brackets. A text without such a comma is no list, and yields nothing. */
function* splitList(body: string): Generator<string> {
  let depth = 0;
  let start = 0;
  for (const match of body.matchAll(listToken)) {
    const [token] = match;
    if (token === '{' || token === '(') depth++;
    if (token === '}' || token === ')') depth--;
    if (token !== ',' || depth > 0) continue;
    yield body.slice(start, match.index);
    start = match.index + 1;
  }
  if (start > 0) yield body.slice(start);
}
