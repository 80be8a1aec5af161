/**
 * JSON with integers of 64 bits. JavaScript's numbers are exact only up to 2^53, so there are two ways to read more:
 *
 * - parseExactJson() returns bigints. The apiserver and the command line use it, because they compare and print values.
 * - parseRoundedJson() returns numbers and remembers the exact values. Clients use it, because controllers calculate
 *   with these fields, and a calculation that mixes bigints and numbers throws.
 */
import { getOwn, setOwn, type JsonMap } from '../json.ts';

/** JSON.rawJSON(), which TypeScript's types lack. It is needed to write numbers without quotes and without rounding. */
interface WithRawJson {
  readonly rawJSON: (text: string) => unknown;
}

/** JSON.stringify() calls this method for bigint values, and would throw without it. */
Object.defineProperty(BigInt.prototype, 'toJSON', { configurable: true, value: toRawJson });

/** The key for the exact values of an object's rounded fields. A spread and clone() copy it, JSON omits it. */
const exactFields = Symbol('exact fields');

interface WithExactFields {
  [exactFields]?: Record<string, bigint>;
}

/** The number of digits of 2^53. */
const largeDigits = 16;

/** Parses JSON without rounding. Integers beyond 2^53 become bigints, which JSON.stringify() writes in full. */
export function parseExactJson(text: string): unknown {
  const value: unknown = JSON.parse(text);
  if (!mayHaveLargeInteger(text)) return value;
  // A reviver would take seconds for a million values. A second parse, with the large integers in quotes, is faster.
  const root = [value];
  const pairs: [rounded: JsonMap, quoted: JsonMap][] = [
    [root as never, [JSON.parse(quoteLargeIntegers(text))] as never],
  ];
  for (let pair = pairs.pop(); pair !== undefined; pair = pairs.pop()) {
    const [rounded, quoted] = pair;
    for (const key of Array.isArray(rounded) ? rounded.keys() : Object.keys(rounded)) {
      const part = rounded[key];
      const twin = quoted[key];
      if (typeof part === 'number' && typeof twin === 'string') rounded[key] = jsonInteger(BigInt(twin));
      else if (typeof part === 'object' && part !== null) pairs.push([part as JsonMap, twin as JsonMap]);
    }
  }
  return root[0];
}

/** Puts the integers with 16 to 19 digits in valid JSON text in quotes. */
function quoteLargeIntegers(text: string): string {
  const pattern = /"|(?<![\d.eE+-])-?\d{16,19}(?![\d.eE])/g;
  let quoted = '';
  let from = 0;
  for (let found = pattern.exec(text); found !== null; found = pattern.exec(text)) {
    if (found[0] === '"') pattern.lastIndex = endOfString(text, found.index) + 1;
    else {
      quoted += `${text.slice(from, found.index)}"${found[0]}"`;
      from = pattern.lastIndex;
    }
  }
  return quoted + text.slice(from);
}

/** Returns the index of the closing quote of a string in JSON text. */
export function endOfString(text: string, start: number): number {
  let end = text.indexOf('"', start + 1);
  while (end >= 0 && isEscaped(text, end)) end = text.indexOf('"', end + 1);
  return end < 0 ? text.length : end;
}

function isEscaped(text: string, position: number): boolean {
  let backslashes = 0;
  while (text.charCodeAt(position - 1 - backslashes) === 0x5c) backslashes++;
  return backslashes % 2 === 1;
}

/** Parses JSON with rounded numbers. stringifyRoundedJson() restores the exact value of each unchanged number. */
export function parseRoundedJson(text: string): unknown {
  return mayHaveLargeInteger(text) ? JSON.parse(text, reviveRounded) : JSON.parse(text);
}

export function stringifyRoundedJson(value: unknown): string {
  const text = JSON.stringify(value);
  return mayHaveLargeInteger(text) ? JSON.stringify(value, restoreExact) : text;
}

/**
 * Returns a number if that is exact, and otherwise the bigint. As in Go, integers that do not fit 64 bits become
 * floating-point numbers.
 */
export function jsonInteger(integer: bigint): number | bigint {
  const rounded = Number(integer);
  return Number.isSafeInteger(rounded) || integer !== BigInt.asIntN(64, integer) ? rounded : integer;
}

/** Returns the exact value of an integer field that parseRoundedJson() may have rounded. */
export function exactInteger<K extends string>(object: Readonly<Record<K, number>>, key: K): bigint {
  const exact = getOwn((object as WithExactFields)[exactFields], key);
  return exact !== undefined && Number(exact) === object[key] ? exact : BigInt(object[key]);
}

export function isNumeric(value: unknown): value is number | bigint {
  return typeof value === 'number' || typeof value === 'bigint';
}

/**
 * Whether a JSON text has 16 digits in a place where a number can start. Looking at every 16th character is
 * enough to find them.
 */
function mayHaveLargeInteger(text: string): boolean {
  for (let end = largeDigits - 1; end < text.length; end += largeDigits) {
    if (!isDigit(text.charCodeAt(end))) continue;
    let start = end;
    while (start > 0 && isDigit(text.charCodeAt(start - 1))) start--;
    while (end < text.length && isDigit(text.charCodeAt(end))) end++;
    if (end - start >= largeDigits && (start === 0 || /[-:,[\s]/.test(text.charAt(start - 1)))) return true;
  }
  return false;
}

function isDigit(code: number): boolean {
  return code >= 0x30 && code <= 0x39;
}

function reviveRounded(
  this: WithExactFields,
  key: string,
  value: unknown,
  { source = '' }: { source?: string } = {},
): unknown {
  if (typeof value !== 'number' || Number.isSafeInteger(value) || !/^-?\d{1,19}$/.test(source)) return value;
  const exact = jsonInteger(BigInt(source));
  if (typeof exact === 'bigint') setOwn((this[exactFields] ??= {}), key, exact);
  return value;
}

function restoreExact(this: WithExactFields, key: string, value: unknown): unknown {
  const exact = getOwn(this[exactFields], key);
  return exact !== undefined && Number(exact) === value ? toRawJson.call(exact) : value;
}

function toRawJson(this: bigint): unknown {
  return (JSON as unknown as WithRawJson).rawJSON(this.toString());
}
