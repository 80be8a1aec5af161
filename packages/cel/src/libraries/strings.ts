import type { Matcher } from 're2js';
import { checkCpuTime } from '../limits/cpu-limit.ts';
import { matchesPattern, withPattern } from '../limits/pattern.ts';
import type { Environment } from '../language/environment.ts';
import { EvaluationError } from '../language/errors.ts';
import { PausableCall } from '../evaluation/state.ts';
import { formatWithClauses } from './format-text.ts';

/** Declares the functions for strings and regular expressions. Positions count characters, not UTF-16 units. */
export function registerStrings(environment: Environment): void {
  const matches = (text: string, pattern: string): boolean => matchesPattern(pattern, text);
  environment
    .function('string.contains(string): bool', (text: string, part: string) => text.includes(part))
    .function('string.startsWith(string): bool', (text: string, part: string) => text.startsWith(part))
    .function('string.endsWith(string): bool', (text: string, part: string) => text.endsWith(part))
    .function('matches(string, string): bool', matches)
    .function('string.matches(string): bool', matches)
    .function('string.find(string): string', find)
    .function('string.findAll(string): list(string)', findAll)
    .function('string.findAll(string, int): list(string)', findAll)
    .function('string.charAt(int): string', charAt)
    .function('string.indexOf(string): int', indexOf)
    .function('string.indexOf(string, int): int', indexOf)
    .function('string.lastIndexOf(string): int', (text: string, part: string) => letterAt(text, text.lastIndexOf(part)))
    .function('string.lastIndexOf(string, int): int', lastIndexOf)
    .function('string.lowerAscii(): string', (text: string) => text.replaceAll(/[A-Z]+/g, (part) => part.toLowerCase()))
    .function('string.upperAscii(): string', (text: string) => text.replaceAll(/[a-z]+/g, (part) => part.toUpperCase()))
    .function('string.replace(string, string): string', replace)
    .function('string.replace(string, string, int): string', replace)
    .function('string.reverse(): string', reverse)
    .function('string.split(string): list(string)', (text: string, separator: string) => split(text, separator, -1n))
    .function('string.split(string, int): list(string)', split)
    .function('string.substring(int): string', (text: string, from: bigint) => substring(text, from))
    .function('string.substring(int, int): string', substring)
    .function('string.trim(): string', trim)
    .function('string.format(list(dyn)): string', formatWithClauses)
    .function('strings.quote(string): string', quote)
    .function('list(string).join(): string', (list: string[]) => list.join(''))
    .function('list(string).join(string): string', (list: string[], separator: string) => list.join(separator));
}

function find(text: string, pattern: string): string {
  // Without a match, test() is several times faster than find().
  if (!matchesPattern(pattern, text)) return '';
  return withPattern(pattern, text, (compiled) => {
    const matcher = compiled.matcher(text);
    return matcher.find() ? (matcher.group() ?? '') : '';
  });
}

/** Number of matches of a regular expression after which the evaluation may pause. */
const matchesAtOnce = 500;

function findAll(text: string, pattern: string, limit = -1n): string[] | PausableCall {
  if (limit === 0n || !matchesPattern(pattern, text)) return [];
  return new PausableCall(findParts(text, pattern, limit < 0n ? Infinity : Number(limit)));
}

function* findParts(text: string, pattern: string, limit: number): Generator<void, string[]> {
  const found: string[] = [];
  for (let from = 0; found.length < limit && from <= text.length; ) {
    const count = Math.min(matchesAtOnce, limit - found.length);
    const { parts, next } = withPattern(pattern, text, (compiled) =>
      findFrom(compiled.matcher(text), text, from, count),
    );
    found.push(...parts);
    from = next;
    yield;
  }
  return found;
}

/** Returns the next matches, and the position at which the search continues. */
function findFrom(matcher: Matcher, text: string, from: number, count: number): { parts: string[]; next: number } {
  const parts: string[] = [];
  for (let isFound = matcher.find(from); isFound; isFound = matcher.find()) {
    checkCpuTime();
    if (parts.length === count) return { parts, next: matcher.start() };
    parts.push(matcher.group() ?? '');
  }
  return { parts, next: text.length + 1 };
}

function outOfRange(index: bigint): EvaluationError {
  return new EvaluationError(`index out of range: ${index}`);
}

function position(text: string, index: bigint): number {
  if (index < 0n || index > letterAt(text, text.length)) throw outOfRange(index);
  return Number(index);
}

function charAt(text: string, index: bigint): string {
  const code = text.codePointAt(unitAt(text, position(text, index)));
  return code === undefined ? '' : String.fromCodePoint(code);
}

/**
 * Converts a position in UTF-16 units to one in characters. It only counts the characters, because converting a text to
 * an array of a million characters would take 100 ms.
 */
function letterAt(text: string, unit: number): bigint {
  if (unit < 0) return -1n;
  let pairs = 0;
  for (let i = 1; i < unit; i++) {
    if (!isPair(text, i - 1)) continue;
    pairs++;
    i++;
  }
  return BigInt(unit - pairs);
}

function unitAt(text: string, letter: number): number {
  let unit = 0;
  for (let i = 0; i < letter && unit < text.length; i++) unit += isPair(text, unit) ? 2 : 1;
  return unit;
}

/** Whether the character at a position consists of two UTF-16 units. */
function isPair(text: string, unit: number): boolean {
  return (text.charCodeAt(unit) & 0xfc00) === 0xd800 && (text.charCodeAt(unit + 1) & 0xfc00) === 0xdc00;
}

function reverse(text: string): string {
  return Array.from(text).reverse().join('');
}

/** Removes the same white space as Go. The method trim() of JavaScript keeps U+0085 and removes U+FEFF. */
function trim(text: string): string {
  const start = text.search(/\P{White_Space}/u);
  if (start < 0) return '';
  let end = text.length;
  while (/\p{White_Space}/u.test(text[end - 1]!)) end--;
  return text.slice(start, end);
}

function indexOf(text: string, part: string, from = 0n): bigint {
  return search(text, part, from, (unit) => text.indexOf(part, unit));
}

function lastIndexOf(text: string, part: string, from: bigint): bigint {
  return search(text, part, from, (unit) => text.lastIndexOf(part, unit));
}

/** As in cel-go, a search from beyond the last character finds nothing. The specification requires an error. */
function search(text: string, part: string, from: bigint, findAt: (unit: number) => number): bigint {
  if (part === '') return from;
  if (from < 0n) throw outOfRange(from);
  const unit = unitAt(text, Number(from));
  return unit >= text.length ? -1n : letterAt(text, findAt(unit));
}

function replace(text: string, from: string, to: string, limit = -1n): string {
  // An empty text matches before and after each character.
  const parts = from === '' ? ['', ...Array.from(text), ''] : text.split(from);
  if (limit < 0n || parts.length <= Number(limit)) return parts.join(to);
  const head = parts.slice(0, Number(limit) + 1).join(to);
  const tail = parts.slice(Number(limit) + 1);
  return tail.length === 0 ? head : [head, ...tail].join(from);
}

function split(text: string, separator: string, limit: bigint): string[] {
  const parts = separator === '' ? Array.from(text) : text.split(separator);
  if (limit < 0n || parts.length <= Number(limit)) return parts;
  if (limit === 0n) return [];
  return [...parts.slice(0, Number(limit) - 1), parts.slice(Number(limit) - 1).join(separator)];
}

function substring(text: string, from: bigint, to?: bigint): string {
  const start = position(text, from);
  if (to === undefined) return text.slice(unitAt(text, start));
  const end = position(text, to);
  if (start > end) throw new EvaluationError(`invalid substring range. start: ${from}, end: ${to}`);
  return text.slice(unitAt(text, start), unitAt(text, end));
}

const escapes: Readonly<Record<string, string>> = {
  '\u0007': '\\a',
  '\b': '\\b',
  '\f': '\\f',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\v': '\\v',
  '\\': '\\\\',
  '"': '\\"',
};

function quote(text: string): string {
  return `"${text.replaceAll(/[\u0007\b\f\n\r\t\v\\"]/g, (letter) => escapes[letter]!)}"`;
}
