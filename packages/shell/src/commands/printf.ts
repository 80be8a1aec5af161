import { CommandError, NotSimulated } from '../kernel/errors.ts';
import { checkSize } from '../kernel/limits.ts';
import type { Task } from '../kernel/task.ts';

export async function echo(task: Task, args = task.args): Promise<number> {
  let first = 0;
  while (/^-[neE]+$/.test(args[first] ?? '')) first++;
  const flags = args.slice(0, first).join('');
  const text = args.slice(first).join(' ') + (flags.includes('n') ? '' : '\n');
  await task.print(flags.includes('e') ? decodeArgument(text) : text);
  return 0;
}

export async function printf(task: Task, args = task.args): Promise<number> {
  const [format, ...values] = args[0] === '--' ? args.slice(1) : args;
  if (format === undefined) throw new CommandError('usage: printf FORMAT [ARGUMENT...]', 2);
  if (format === '-v') throw new NotSimulated('the option -v of printf');
  let used = 0;
  let status = 0;
  const numberOf = (text?: string) => (text === '*' ? Number(values[used++]) || 0 : Number(text));
  do {
    let output = '';
    for (const match of format.matchAll(/%([-+ 0]*)(\*|\d*)(?:\.(\*|\d*))?l*([^]?)|[^%]+/g)) {
      const [all, flags, width, precision, type = ''] = match;
      if (flags === undefined || all === '%%') output += all === '%%' ? '%' : decodeEscapes(all);
      else {
        const field = { flags, type, width: numberOf(width), precision: numberOf(precision) };
        const value = values[used++] ?? '';
        const text = formatField(field, value);
        if (text === undefined) status = await task.report(new CommandError(`invalid number '${value}'`), task.name);
        output += text ?? formatField(field, '0');
      }
      checkSize(output.length);
      await task.work(16);
    }
    await task.print(output);
  } while (used > 0 && used < values.length);
  return status;
}

export function decodeEscapes(text: string, escapes = /\\([0-7]{1,3}|x[\da-fA-F]{1,2}|[^])/g): string {
  return text.replace(escapes, (all, code: string) => {
    if (/^[0-7]/.test(code)) return String.fromCharCode(parseInt(code, 8) & 255);
    if (code.length > 1) return code[0] === 'x' ? String.fromCharCode(parseInt(code.slice(1), 16)) : '';
    return '\x07\b\x1b\f\n\r\t\v\\'['abefnrtv\\'.indexOf(code)] ?? all;
  });
}

/** Parses a decimal, octal or hexadecimal integer of C. */
export function parseInteger(text: string): bigint | undefined {
  const [, sign, digits] = /^\s*([-+]?)(0x[\da-f]{1,16}|0[0-7]{0,22}|[1-9]\d{0,19})$/i.exec(text) ?? [];
  return digits === undefined ? undefined : BigInt(digits.replace(/^0(?=\d)/, '0o')) * (sign === '-' ? -1n : 1n);
}

/** In arguments, an octal code may have a leading zero, and `\c` ends the text. */
function decodeArgument(text: string): string {
  return decodeEscapes(text, /\\(0?[0-7]{1,3}|x[\da-fA-F]{1,2}|c[^]+|[^])/g);
}

/** A missing precision is NaN. */
type Field = { flags: string; type: string; width: number; precision: number };

function formatField({ flags, type, width, precision }: Field, value: string): string | undefined {
  checkSize(Math.abs(width) + (precision || 0));
  const isLeft = flags.includes('-') || width < 0;
  const pad = (text: string) => (isLeft ? text.padEnd(Math.abs(width)) : text.padStart(width));
  if (type === 's') return pad(precision >= 0 ? value.slice(0, precision) : value);
  if (type === 'b' || type === 'c') return pad(type === 'b' ? decodeArgument(value) : value.slice(0, 1));
  const radix = { d: 10, i: 10, u: 10, f: 10, o: 8, x: 16, X: 16 }[type];
  if (!radix || precision > 100) throw new NotSimulated(`the format %${type} of printf`);
  const text = /^['"]./.test(value) ? String(value.charCodeAt(1)) : value;
  const number = type === 'f' ? Number(text || NaN) : parseInteger(text);
  if (number === undefined || Number.isNaN(number)) return undefined;
  const isSigned = 'dif'.includes(type);
  const sign = !isSigned ? '' : number < 0 ? '-' : (/[+ ]/.exec(flags)?.[0] ?? '');
  const digits =
    typeof number === 'number'
      ? toFixed(Math.abs(number), precision >= 0 ? precision : 6)
      : BigInt.asUintN(64, sign === '-' ? -number : number)
          .toString(radix)
          .padStart(precision, '0');
  const filled = sign + digits.padStart(flags.includes('0') && !isLeft ? width - sign.length : 0, '0');
  return pad(type === 'X' ? filled.toUpperCase() : filled);
}

/** C rounds an exact half to the even digit, whereas JavaScript rounds it up. */
function toFixed(number: number, places: number): string {
  const roundsDown = (number * 2 ** (places + 1)) % 4 === 1;
  return (roundsDown ? number - 10 ** -places / 4 : number).toFixed(places);
}
