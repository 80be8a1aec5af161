import { concatBytes, encodeUtf8 } from './bytes.ts';
import { CompilationError } from './errors.ts';
import { UnsignedInt } from './values.ts';

export interface Token {
  readonly kind: 'symbol' | 'name' | 'literal' | 'end';
  /** The token as it is written. */
  readonly text: string;
  readonly at: number;
  readonly value?: unknown;
}

const space = /(?:[ \t\r\n\f]+|\/\/[^\n]*)*/y;
const number = /0x[0-9a-fA-F]+[uU]?|(?:\d+\.\d+(?:[eE][+-]?\d+)?|\d+[eE][+-]?\d+|\.\d+(?:[eE][+-]?\d+)?)|\d+[uU]?/y;
const string =
  /(?:[bB][rR]?|[rR][bB]?)?(?:"""(?:\\[^]|(?!""")[^\\])*"""|'''(?:\\[^]|(?!''')[^\\])*'''|"(?:\\.|[^"\\\r\n])*"|'(?:\\.|[^'\\\r\n])*')/y;
/** Raw strings, in which a backslash does not escape the quote. */
const rawString = /(?:[rR][bB]?|[bB][rR])(?:"""[^]*?"""|'''[^]*?'''|"[^"\r\n]*"|'[^'\r\n]*')/y;
const name = /[A-Za-z_]\w*|`[\w.\-/ ]+`/y;
const symbol = /&&|\|\||==|!=|<=|>=|[-+*/%<>!?:.,()[\]{}]/y;

const words: ReadonlyMap<string, unknown> = new Map<string, unknown>([
  ['true', true],
  ['false', false],
  ['null', null],
]);

/**
 * Splits an expression into tokens.
 * @throws {CompilationError} if a part of the text is not a token
 */
export function tokenize(text: string): Token[] {
  const tokens: Token[] = [];
  let at = 0;
  const match = (pattern: RegExp): string | undefined => {
    pattern.lastIndex = at;
    return pattern.exec(text)?.[0];
  };
  for (;;) {
    at += match(space)!.length;
    if (at >= text.length) return [...tokens, { kind: 'end', text: '<EOF>', at }];
    const token = read(text, at, match);
    tokens.push(token);
    at += token.text.length;
  }
}

function read(source: string, at: number, match: (pattern: RegExp) => string | undefined): Token {
  const quoted = match(rawString) ?? match(string);
  const fail = (message: string): never => {
    throw new CompilationError(source, [{ at, message }]);
  };
  if (quoted !== undefined) return { kind: 'literal', text: quoted, at, value: unquote(quoted, fail) };
  const digits = match(number);
  if (digits !== undefined) return { kind: 'literal', text: digits, at, value: parseNumber(digits, fail) };
  const word = match(name);
  if (word !== undefined)
    return words.has(word)
      ? { kind: 'literal', text: word, at, value: words.get(word) }
      : { kind: word === 'in' ? 'symbol' : 'name', text: word, at };
  const text = match(symbol);
  if (text !== undefined) return { kind: 'symbol', text, at };
  return fail(`Syntax error: token recognition error at: '${source.slice(at, at + 1)}'`);
}

const maxInt = 2n ** 63n;

/** Parses a number. Integers may exceed the maximum by one, because the parser may apply a minus sign later. */
function parseNumber(digits: string, fail: (message: string) => never): unknown {
  if (/^0x/.test(digits) || /^\d+[uU]?$/.test(digits)) {
    const isUnsigned = /[uU]$/.test(digits);
    const value = BigInt(digits.replace(/[uU]$/, ''));
    if (isUnsigned) return value < 2n ** 64n ? new UnsignedInt(value) : fail('invalid uint literal');
    return value <= maxInt ? value : fail('invalid int literal');
  }
  const value = Number(digits);
  return Number.isFinite(value) ? value : fail('invalid double literal');
}

const escapes: Readonly<Record<string, string>> = {
  a: '\u0007',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  '\\': '\\',
  "'": "'",
  '"': '"',
  '`': '`',
  '?': '?',
};

function unquote(quoted: string, fail: (message: string) => never): string | Uint8Array {
  const [, prefix = '', rest = ''] = /^([bBrR]*)([^]*)$/.exec(quoted) ?? [];
  const width = rest.startsWith('"""') || rest.startsWith("'''") ? 3 : 1;
  const body = rest.slice(width, -width).replaceAll(/\r\n?/g, '\n');
  const isBytes = /b/i.test(prefix);
  if (/r/i.test(prefix)) return isBytes ? encodeUtf8(body) : body;
  const pattern =
    /\\(?:x([0-9a-fA-F]{2})|X([0-9a-fA-F]{2})|u([0-9a-fA-F]{4})|U([0-9a-fA-F]{8})|([0-3][0-7]{2})|([^]))/g;
  const parts: Uint8Array[] = [];
  let from = 0;
  let text = '';
  for (const found of body.matchAll(pattern)) {
    const [whole, x, upperX, u, upperU, octal, letter] = found;
    const code =
      octal === undefined ? Number.parseInt(x ?? upperX ?? u ?? upperU ?? '', 16) : Number.parseInt(octal, 8);
    const plain = body.slice(from, found.index);
    from = found.index + whole.length;
    text += plain;
    if (letter !== undefined)
      text += Object.hasOwn(escapes, letter) ? escapes[letter]! : fail(`unable to unescape string`);
    else if (isBytes && u === undefined && upperU === undefined) {
      parts.push(encodeUtf8(text), Uint8Array.of(code));
      text = '';
    } else text += code <= 0x10ffff ? String.fromCodePoint(code) : fail('unable to unescape string');
  }
  text += body.slice(from);
  return isBytes ? concatBytes([...parts, encodeUtf8(text)]) : text;
}
