// The parts that globs and regular expressions share: quoting, sets of characters, and limits.
import { NotSimulated } from '../kernel/errors.ts';

export const maxPatternBytes = 1024;
/** Matching needs at most the length of the text times the size of the pattern in steps, and cannot pause. */
const maxMatchSteps = 8_000_000;

/** An item of a set is a class, an escaped character or a range. Any other character stands for itself. */
const setItem = /\[:([a-z]+):\]|\\([^])|([^])-([^])/g;
const classes = new Map(
  Object.entries({
    lower: 'a-z',
    upper: 'A-Z',
    alpha: 'A-Za-z',
    digit: '0-9',
    alnum: '0-9A-Za-z',
    xdigit: '0-9A-Fa-f',
    space: '\t-\r ',
    blank: '\t ',
    punct: '!-/:-@[-`{-~',
    print: ' -~',
    graph: '!-~',
    cntrl: '\0-\x1f\x7f',
  }),
);

/** Quotes text for a glob or an extended regular expression. */
export function quotePattern(text: string): string {
  return text.replace(/[\\*?[\]!^$.+(){}|-]/g, '\\$&');
}

/** Lists the characters of a set such as `a-f[:digit:]`. */
export function expandSet(set: string): string {
  checkPatternLength(set);
  return set.replace(setItem, (item, className?: string, escaped?: string, from?: string, to?: string) => {
    if (escaped) return escaped;
    if (from && to) return expandRange(from.charCodeAt(0), to.charCodeAt(0));
    const members = className && classes.get(className);
    return members ? expandSet(members) : item;
  });
}

export function checkPatternLength(pattern: string): void {
  if (pattern.length > maxPatternBytes) throw new NotSimulated(`a pattern of more than ${maxPatternBytes} bytes`);
}

export function checkMatchSteps(steps: number): void {
  if (steps > maxMatchSteps) throw new NotSimulated('matching so much text with this pattern');
}

function expandRange(first: number, last: number): string {
  return Array.from({ length: last - first + 1 }, (_, index) => String.fromCharCode(first + index)).join('');
}
