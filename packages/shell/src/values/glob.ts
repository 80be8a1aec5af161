import { checkMatchSteps, checkPatternLength, expandSet } from './patterns.ts';

/** A star, or a test for one character. */
type Token = '*' | ((character: string) => boolean);

/** A token is an escaped character, a set in brackets, or any other character. */
const patternToken = /\\[^]|\[[!^]?\]?(?:\[:[a-z]+:\]|\\[^]|[^\]\\])*\]|[^]/g;

/**
 * A pattern of the shell, with `*`, `?`, `[a-z]` and `[!a-z]`.
 *
 * @example
 * new Glob('*.txt').matches('a.txt'); // true
 * new Glob('*-').lengths('web-a-0'); // [4, 6]
 */
export class Glob {
  readonly #tokens: Token[];
  /** The limit applies to all matches of a glob together. */
  #steps = 0;

  constructor(pattern: string) {
    if (pattern.includes('[')) checkPatternLength(pattern);
    const texts = pattern.match(patternToken) ?? [];
    this.#tokens = texts.map(parseToken);
  }

  matches(text: string): boolean {
    return this.lengths(text).at(-1) === text.length;
  }

  /** Returns the lengths of the prefixes or suffixes that match, in ascending order. */
  lengths(text: string, side: 'prefix' | 'suffix' = 'prefix'): number[] {
    const tokens = side === 'prefix' ? this.#tokens : this.#tokens.toReversed();
    const lengths: number[] = [];
    // A state is the index of a token that may come next. Following all states at once needs no backtracking.
    let states = new Set([0]);
    for (let length = 0; length <= text.length && states.size > 0; length++) {
      const character = text.charAt(side === 'prefix' ? length : text.length - 1 - length);
      const next = new Set<number>();
      for (const state of states) {
        const token = tokens[state];
        if (token === undefined) {
          lengths.push(length);
        } else if (token === '*') {
          // A star either ends here, so that this loop also tries the token after it, or takes the character.
          states.add(state + 1);
          next.add(state);
        } else if (token(character)) {
          next.add(state + 1);
        }
      }
      this.#steps += 4 * states.size;
      checkMatchSteps(this.#steps);
      states = next;
    }
    return lengths;
  }
}

function parseToken(text: string): Token {
  if (text === '*') return '*';
  if (text === '?') return () => true;
  const isSet = text.length > 2;
  if (!isSet) return (character) => character === text.at(-1);
  const isNegated = text.startsWith('[!') || text.startsWith('[^');
  const members = new Set(expandSet(text.slice(isNegated ? 2 : 1, -1)));
  if (isNegated) return (character) => !members.has(character);
  return (character) => members.has(character);
}
