import { CommandError, NotSimulated } from '../../kernel/errors.ts';
import { checkSize } from '../../kernel/limits.ts';
import type { Task } from '../../kernel/task.ts';
import { decodeEchoEscapes, decodeEscapes } from '../../values/escapes.ts';
import { invalidNumber, parseInteger } from '../../values/numbers.ts';

/** A conversion such as `%-8.2f`. */
interface Conversion {
  readonly flags: string;
  /** A negative width aligns to the left, as the flag `-` does. */
  readonly width: number;
  readonly precision: number | undefined;
  readonly type: string;
}

/** A token is `%[FLAGS][WIDTH][.PRECISION][l]TYPE`, or the text between two of those. */
const formatToken = /%([-+ 0]*)(\*|\d*)(?:\.(\*|\d*))?l*([^]?)|[^%]+/g;
const radixes = new Map(Object.entries({ d: 10, i: 10, u: 10, f: 10, o: 8, x: 16, X: 16 }));
/** This is the limit of `toFixed`. */
const maxPrecision = 100;

/** `printf FORMAT [VALUE...]` prints values as C does. The format is repeated until all values are used. */
export async function printf(task: Task, args = task.args): Promise<number> {
  const [format, ...values] = args[0] === '--' ? args.slice(1) : args;
  if (format === undefined) throw new CommandError('usage: printf FORMAT [ARGUMENT...]', 2);
  if (format === '-v') throw new NotSimulated('the option -v of printf');
  let used = 0;
  let status = 0;
  const takeValue = () => {
    const value = values[used] ?? '';
    used++;
    return value;
  };
  // A width or a precision of `*` comes from the next value.
  const takeSize = (text: string) => (text === '*' ? Number(takeValue()) || 0 : Number(text));
  do {
    let output = '';
    for (const [token, flags, widthText = '', precisionText, type = ''] of format.matchAll(formatToken)) {
      if (token === '%%') {
        output += '%';
      } else if (flags === undefined) {
        output += decodeEscapes(token);
      } else {
        const width = takeSize(widthText);
        const precision = precisionText === undefined ? undefined : takeSize(precisionText);
        const conversion = { flags, width, precision, type };
        const value = takeValue();
        const text = convert(conversion, value);
        if (text === undefined) status = await task.report(invalidNumber(value), task.name);
        output += text ?? convert(conversion, '0');
      }
      checkSize(output.length);
      await task.work(16);
    }
    await task.print(output);
  } while (used > 0 && used < values.length);
  return status;
}

/** Returns undefined if the conversion needs a number, and the value is none. */
function convert(conversion: Conversion, value: string): string | undefined {
  const width = Math.abs(conversion.width);
  checkSize(width + (conversion.precision ?? 0));
  const text = convertWithoutSpaces(conversion, value);
  return alignsLeft(conversion) ? text?.padEnd(width) : text?.padStart(width);
}

function convertWithoutSpaces(conversion: Conversion, value: string): string | undefined {
  // As in C, a negative precision counts as none.
  const { type, flags, width, precision = -1 } = conversion;
  if (type === 's') return precision >= 0 ? value.slice(0, precision) : value;
  if (type === 'b') return decodeEchoEscapes(value);
  if (type === 'c') return value.charAt(0);

  const radix = radixes.get(type);
  if (!radix || precision > maxPrecision) throw new NotSimulated(`the format %${type} of printf`);
  const number = parseValue(type, value);
  if (number === undefined) return undefined;
  const sign = signOf(conversion, number);
  let digits: string;
  if (typeof number === 'number') {
    digits = toFixed(Math.abs(number), precision >= 0 ? precision : 6);
  } else {
    // A type without a sign shows a negative number as its 64 bits.
    const magnitude = BigInt.asUintN(64, sign === '-' ? -number : number);
    digits = magnitude.toString(radix).padStart(precision, '0');
  }
  if (flags.includes('0') && !alignsLeft(conversion)) digits = digits.padStart(width - sign.length, '0');
  return sign + (type === 'X' ? digits.toUpperCase() : digits);
}

/** A value that starts with a quote stands for the code of its next character: `'A` is 65. */
function parseValue(type: string, value: string): number | bigint | undefined {
  const text = /^['"]./.test(value) ? String(value.charCodeAt(1)) : value;
  if (type !== 'f') return parseInteger(text);
  const number = Number(text);
  return text === '' || Number.isNaN(number) ? undefined : number;
}

function signOf({ type, flags }: Conversion, number: number | bigint): string {
  const isSigned = 'dif'.includes(type);
  if (!isSigned) return '';
  if (number < 0) return '-';
  return /[+ ]/.exec(flags)?.[0] ?? '';
}

function alignsLeft({ flags, width }: Conversion): boolean {
  return flags.includes('-') || width < 0;
}

/** C rounds an exact half to the even digit, whereas JavaScript rounds it up. */
function toFixed(number: number, places: number): string {
  // An exact half is an odd multiple of 2^-(places + 1). Every second one follows an even digit.
  const isHalfAfterEven = (number * 2 ** (places + 1)) % 4 === 1;
  if (!isHalfAfterEven) return number.toFixed(places);
  const slightlyLess = number - 10 ** -places / 4;
  return slightlyLess.toFixed(places);
}
