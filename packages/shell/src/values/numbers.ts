import { CommandError } from '../kernel/errors.ts';

const unitExponents = new Map(Object.entries({ '': 0, k: 1, K: 1, m: 2, M: 2, G: 3 }));
const unitSeconds = new Map(Object.entries({ '': 1, s: 1, m: 60, h: 3600, d: 86_400 }));

/** Parses an integer of C: the decimal `10`, the octal `010` or the hexadecimal `0x10`. */
export function parseInteger(text: string): bigint | undefined {
  const [, sign, digits] = /^\s*([-+]?)(0x[\da-f]{1,16}|0[0-7]{0,22}|[1-9]\d{0,19})$/i.exec(text) ?? [];
  if (digits === undefined) return undefined;
  const magnitude = BigInt(digits.replace(/^0(?=\d)/, '0o'));
  return sign === '-' ? -magnitude : magnitude;
}

/** Returns whether `test` and `expr` accept a text as a number. */
export function isDecimal(text: string): boolean {
  return /^\s*[-+]?\d{1,19}\s*$/.test(text);
}

/** Parses a count with an optional unit: `2k` is 2048, and `2kB` is 2000. */
export function parseCount(text: string): number {
  const [, digits, unit = '', decimalMark] = /^\+?(\d{1,20})(?:([a-zA-Z])(B)?)?$/.exec(text) ?? [];
  const exponent = unitExponents.get(unit);
  if (!digits || exponent === undefined) throw invalidNumber(text);
  const base = decimalMark ? 1000 : 1024;
  return Number(digits) * base ** exponent;
}

/** Parses a time such as `1.5`, `2m` or `infinity`. The default unit is the second. */
export function parseDurationMs(text: string): number {
  if (/^inf(inity)?$/i.test(text)) return Infinity;
  const [, number, unit = ''] = /^(\d+(?:\.\d*)?|\.\d+)([a-z])?$/.exec(text) ?? [];
  const seconds = unitSeconds.get(unit);
  if (!number || !seconds) throw invalidNumber(text);
  return Number(number) * 1000 * seconds;
}

export function invalidNumber(text: string): CommandError {
  return new CommandError(`invalid number '${text}'`);
}
