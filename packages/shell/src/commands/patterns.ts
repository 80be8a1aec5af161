import { CommandError, NotSimulated } from '../kernel/errors.ts';
import { chunkBytes } from '../kernel/limits.ts';
import type { Task } from '../kernel/task.ts';

/** Returns the first match from an offset. The first group is the whole match. */
export type Search = (
  text: string,
  from?: number,
) => Promise<{ start: number; end: number; groups: string[] } | undefined>;

const maxPatternBytes = 1024;
/** Matching needs at most the length of the text times the size of the pattern in steps, and cannot pause. */
const maxMatchSteps = 8_000_000;
const patternToken = /\\[^]|\[[!^]?\]?(?:\[:[a-z]+:\]|\\[^]|[^\]\\])*\]|[^]/g;
const regexToken = /\\[^]|\[\^?\]?(?:\[:[a-z]+:\]|[^\]])*\]|[^]/g;
const letters = { lower: 'a-z', upper: 'A-Z', alpha: 'A-Za-z', digit: '0-9', alnum: '0-9A-Za-z', xdigit: '0-9A-Fa-f' };
const others = {
  space: '\t-\r ',
  blank: '\t ',
  punct: '!-/:-@[-`{-~',
  print: ' -~',
  graph: '!-~',
  cntrl: '\0-\x1f\x7f',
};
const classes = new Map(Object.entries({ ...letters, ...others }));

/** Compiles a POSIX regular expression for RE2, which matches in linear time. */
export async function compileRegex(
  task: Task,
  pattern: string,
  { isExtended = false, ignoresCase = false } = {},
): Promise<Search> {
  checkPattern(pattern);
  const repeats = (pattern.match(/\d+(?=,?\\?\})/g) ?? []).reduce((product, count) => product * (+count || 1), 1);
  if (pattern.length * Math.min(repeats, 1000) > 100_000) throw new NotSimulated('a pattern with so many repetitions');
  const source = translateRegex(pattern, isExtended);
  const { RE2JS, RE2JSException } = await import('re2js');
  let regex: ReturnType<typeof RE2JS.compile>;
  try {
    regex = RE2JS.compile(source, RE2JS.LONGEST_MATCH | RE2JS.DOTALL | (ignoresCase ? RE2JS.CASE_INSENSITIVE : 0));
  } catch (error) {
    throw error instanceof RE2JSException
      ? new CommandError(`bad regex '${pattern}': Invalid regular expression`, 2)
      : error;
  }
  task.hold(chunkBytes + 256 * regex.programSize());
  await task.work(256 * regex.programSize());
  return async (text, from = 0) => {
    const steps = (text.length - from) * regex.programSize();
    checkSteps(steps * (1 + regex.groupCount() / 8));
    await task.work(Math.min(chunkBytes, 16 + steps / 8));
    const matcher = regex.matcher(text);
    if (from > text.length || !matcher.find(from)) return undefined;
    const groups = Array.from({ length: regex.groupCount() + 1 }, (_, index) => matcher.group(index) ?? '');
    return { start: matcher.start(), end: matcher.end(), groups };
  };
}

/** Quotes text for a glob or an extended regular expression. */
export function quotePattern(text: string): string {
  return text.replace(/[\\*?[\]!^$.+(){}|-]/g, '\\$&');
}

/** A pattern of the shell. The matcher follows all alternatives at once, and never backtracks. */
export class Glob {
  readonly #tokens: ('*' | ((character: string) => boolean))[];
  #steps = 0;

  constructor(pattern: string) {
    if (pattern.includes('[')) checkPattern(pattern);
    this.#tokens = (pattern.match(patternToken) ?? []).map((token) => {
      if (token === '*') return token;
      if (token.length <= 2) return (character) => token === '?' || character === token.at(-1);
      const isNegated = '!^'.includes(token[1]!);
      const set = new Set(expandSet(token.slice(isNegated ? 2 : 1, -1)));
      return (character) => set.has(character) !== isNegated;
    });
  }

  matches(text: string): boolean {
    return this.lengths(text).at(-1) === text.length;
  }

  /** Returns the lengths of the prefixes or suffixes that match, in ascending order. */
  lengths(text: string, side: 'prefix' | 'suffix' = 'prefix'): number[] {
    const tokens = side === 'prefix' ? this.#tokens : this.#tokens.toReversed();
    const lengths: number[] = [];
    for (let states = new Set([0]), length = 0; states.size > 0 && length <= text.length; length++) {
      const character = text.at(side === 'prefix' ? length : -1 - length) ?? '';
      const next = new Set<number>();
      for (const state of states) {
        const token = tokens[state];
        if (token === undefined) lengths.push(length);
        else if (token === '*') {
          states.add(state + 1);
          next.add(state);
        } else if (token(character)) next.add(state + 1);
      }
      checkSteps((this.#steps += 4 * states.size));
      states = next;
    }
    return lengths;
  }
}

/** Lists the characters of a set such as `a-f[:digit:]`. */
export function expandSet(set: string): string {
  checkPattern(set);
  return set.replace(
    /\[:([a-z]+):\]|\\([^])|([^])-([^])/g,
    (all, name: string, quoted?: string, from?: string, to = '') => {
      if (from === undefined) return quoted ?? (classes.has(name) ? expandSet(classes.get(name)!) : all);
      const first = from.charCodeAt(0);
      const last = String(to).charCodeAt(0);
      return Array.from({ length: last - first + 1 }, (_, index) => String.fromCharCode(first + index)).join('');
    },
  );
}

function translateRegex(pattern: string, isExtended: boolean): string {
  const tokens = pattern.match(regexToken) ?? [];
  const translated = tokens.map((token, index) => {
    if (/^\\[^wWsSbBntr\W]/.test(token)) throw new NotSimulated(`${token} in a regular expression`);
    if (token === '\\<' || token === '\\>') return '\\b';
    if (token.startsWith('[')) return token.replaceAll('\\', '\\\\');
    if (isExtended) return token;
    // In a basic expression, these operators need a backslash, and the others depend on their position.
    if (/^\\?[(){}|+?]$/.test(token)) return token[1] ?? `\\${token}`;
    const isFirst = [undefined, '\\(', '\\|'].includes(tokens[index - 1]);
    const isLast = [undefined, '\\)', '\\|'].includes(tokens[index + 1]);
    const isLiteral = { '*': isFirst || tokens[index - 1] === '^', '^': !isFirst, $: !isLast }[token];
    return isLiteral ? `\\${token}` : token;
  });
  return translated.join('');
}

function checkPattern(pattern: string): void {
  if (pattern.length > maxPatternBytes) throw new NotSimulated(`a pattern of more than ${maxPatternBytes} bytes`);
}

function checkSteps(steps: number): void {
  if (steps > maxMatchSteps) throw new NotSimulated('matching so much text with this pattern');
}
