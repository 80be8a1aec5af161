import { CommandError, NotSimulated } from '../kernel/errors.ts';
import { chunkBytes } from '../kernel/limits.ts';
import type { Task } from '../kernel/task.ts';
import { checkMatchSteps, checkPatternLength } from './patterns.ts';

/** The first group is the whole match. */
export type Match = { start: number; end: number; groups: string[] };

/** Returns the first match from an offset. */
export type Search = (text: string, from?: number) => Promise<Match | undefined>;

/** A token is an escaped character, a set in brackets, or any other character. */
const regexToken = /\\[^]|\[\^?\]?(?:\[:[a-z]+:\]|[^\]])*\]|[^]/g;
/** An escaped letter or digit other than the listed ones, such as the back-reference `\1`. */
const unknownEscape = /^\\[^wWsSbBntr\W]/;
/** RE2 itself rejects more repetitions. */
const maxRepetitions = 1000;
const maxUnrolledBytes = 100_000;
/** An estimate of the memory, and of the work, for each instruction of a compiled expression. */
const instructionBytes = 256;

/** Compiles a POSIX regular expression for RE2, which matches in linear time. */
export async function compileRegex(
  task: Task,
  pattern: string,
  { isExtended = false, ignoresCase = false } = {},
): Promise<Search> {
  checkPatternLength(pattern);
  checkRepetitions(pattern);
  const source = translateRegex(pattern, isExtended);
  const { RE2JS, RE2JSException } = await import('re2js');
  let flags = RE2JS.LONGEST_MATCH | RE2JS.DOTALL;
  if (ignoresCase) flags |= RE2JS.CASE_INSENSITIVE;
  let regex: ReturnType<typeof RE2JS.compile>;
  try {
    regex = RE2JS.compile(source, flags);
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error;
    throw new CommandError(`bad regex '${pattern}': Invalid regular expression`, 2);
  }
  const programBytes = instructionBytes * regex.programSize();
  task.hold(chunkBytes + programBytes);
  await task.work(programBytes);

  return async (text, from = 0) => {
    const steps = (text.length - from) * regex.programSize();
    // Each group makes a step more expensive.
    checkMatchSteps(steps * (1 + regex.groupCount() / 8));
    await task.work(Math.min(chunkBytes, 16 + steps / 8));
    const matcher = regex.matcher(text);
    if (from > text.length || !matcher.find(from)) return undefined;
    const groups = Array.from({ length: regex.groupCount() + 1 }, (_, index) => matcher.group(index) ?? '');
    return { start: matcher.start(), end: matcher.end(), groups };
  };
}

/** Returns the offset for the next search. An empty match must advance too. */
export function offsetAfter(match: Match): number {
  return Math.max(match.end, match.start + 1);
}

/** The compiler writes out `{n}` as n copies, and cannot pause. This estimate assumes that all counts are nested. */
function checkRepetitions(pattern: string): void {
  let repetitions = 1;
  for (const [count] of pattern.matchAll(/\d+(?=,?\\?\})/g)) repetitions *= Math.max(1, Number(count));
  const unrolledBytes = pattern.length * Math.min(repetitions, maxRepetitions);
  if (unrolledBytes > maxUnrolledBytes) throw new NotSimulated('a pattern with so many repetitions');
}

/** Translates a basic or an extended expression of POSIX to the syntax of RE2. */
function translateRegex(pattern: string, isExtended: boolean): string {
  const tokens = pattern.match(regexToken) ?? [];
  const translated = tokens.map((token, index) => {
    if (unknownEscape.test(token)) throw new NotSimulated(`${token} in a regular expression`);
    if (token === '\\<' || token === '\\>') return '\\b';
    // For POSIX, a backslash in brackets is an ordinary character.
    if (token.startsWith('[')) return token.replaceAll('\\', '\\\\');
    if (isExtended) return token;
    return translateBasicToken(token, tokens[index - 1], tokens[index + 1]);
  });
  return translated.join('');
}

/** In a basic expression, `(){}|+?` are operators only with a backslash, and `*^$` only in certain positions. */
function translateBasicToken(token: string, previous: string | undefined, next: string | undefined): string {
  if (/^\\[(){}|+?]$/.test(token)) return token.slice(1);
  if (/^[(){}|+?]$/.test(token)) return `\\${token}`;
  const isFirst = previous === undefined || previous === '\\(' || previous === '\\|';
  const isLast = next === undefined || next === '\\)' || next === '\\|';
  if (token === '*' && (isFirst || previous === '^')) return '\\*';
  if (token === '^' && !isFirst) return '\\^';
  if (token === '$' && !isLast) return '\\$';
  return token;
}
