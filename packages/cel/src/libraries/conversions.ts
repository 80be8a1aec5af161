import { checkCpuTime } from '../limits/cpu-limit.ts';
import type { Environment } from '../language/environment.ts';
import { EvaluationError } from '../language/errors.ts';
import { Duration, typeNameOf, TypeValue, UnsignedInt } from '../language/values.ts';
import { formatCelValue } from './format-text.ts';
import { checkTimestamp, checkInt64 } from './operators.ts';

/** Declares the functions that convert values to other types. */
export function registerConversions(environment: Environment): void {
  const same = (value: unknown): unknown => value;
  for (const type of ['bool', 'bytes', 'double', 'duration', 'int', 'string', 'timestamp', 'uint'])
    environment.function(`${type}(${type}): ${type}`, same);
  environment
    .function('type(A): type(A)', (value: unknown) => new TypeValue(typeNameOf(value)))
    .function('bool(string): bool', parseBool)
    .function('bytes(string): bytes', (text: string) => Buffer.from(text))
    .function('double(int): double', Number)
    .function('double(uint): double', ({ value }: UnsignedInt) => Number(value))
    .function('double(string): double', parseDouble)
    .function('duration(string): duration', parseDuration)
    .function('int(double): int', (value: number) => toWhole(value, 'integer overflow'))
    .function('int(uint): int', ({ value }: UnsignedInt) => checkInt64(value))
    .function('int(string): int', (text: string) => checkInt64(parseWhole(text, 'int')))
    .function('int(timestamp): int', (time: Date) => BigInt(Math.floor(time.getTime() / 1000)))
    .function('int(duration): int', ({ nanos }: Duration) => nanos)
    .function('uint(int): uint', (value: bigint) => new UnsignedInt(value))
    .function('uint(double): uint', (value: number) => new UnsignedInt(toWhole(value, 'unsigned integer overflow')))
    .function('uint(string): uint', (text: string) => new UnsignedInt(parseWhole(text, 'uint')))
    .function('string(bytes): string', decode)
    .function('timestamp(int): timestamp', (seconds: bigint) => checkTimestamp(new Date(Number(seconds) * 1000)))
    .function('timestamp(string): timestamp', parseTimestamp);
  for (const type of ['bool', 'double', 'duration', 'int', 'timestamp', 'uint'])
    environment.function(`string(${type}): string`, formatCelValue);
}

function failure(from: string, to: string): EvaluationError {
  return new EvaluationError(`type conversion error from '${from}' to '${to}'`);
}

function parseBool(text: string): boolean {
  if (['1', 't', 'T', 'true', 'TRUE', 'True'].includes(text)) return true;
  if (['0', 'f', 'F', 'false', 'FALSE', 'False'].includes(text)) return false;
  throw failure('string', 'bool');
}

function parseDouble(text: string): number {
  const special = /^([+-]?)(inf(?:inity)?|nan)$/i.exec(text);
  if (special !== null) return special[2]!.toLowerCase() === 'nan' ? NaN : special[1] === '-' ? -Infinity : Infinity;
  if (!/^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i.test(text)) throw failure('string', 'double');
  return Number(text);
}

function parseWhole(text: string, type: string): bigint {
  if (!/^[+-]?\d{1,30}$/.test(text) || (type === 'uint' && !/^\d/.test(text))) throw failure('string', type);
  return BigInt(text.replace('+', ''));
}

function toWhole(value: number, message: string): bigint {
  if (!Number.isFinite(value) || Math.abs(value) >= 2 ** 64) throw new EvaluationError(message);
  const whole = BigInt(Math.trunc(value));
  return message.startsWith('unsigned') ? whole : checkInt64(whole);
}

function decode(bytes: Uint8Array): string {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    throw new EvaluationError('invalid UTF-8 in bytes, cannot convert to string');
  }
}

const units: Readonly<Record<string, bigint>> = {
  h: 3_600_000_000_000n,
  m: 60_000_000_000n,
  s: 1_000_000_000n,
  ms: 1_000_000n,
  us: 1_000n,
  µs: 1_000n,
  μs: 1_000n,
  ns: 1n,
};

const maxDigits = 30;

/** Parses a duration as Go writes it: `1h2m3.5s`. */
export function parseDuration(text: string): Duration {
  const [, sign = '', rest = ''] = /^([+-]?)(.*)$/s.exec(text) ?? [];
  if (rest === '0') return new Duration(0n);
  let [nanos, end] = [0n, 0];
  for (const [part, digits = '', decimals = '', name = ''] of rest.matchAll(
    /(\d*)(?:\.(\d*))?(h|ms|m|s|us|µs|μs|ns)/gy,
  )) {
    if (digits === '' && decimals === '') break;
    checkCpuTime();
    end += part.length;
    // More digits overflow, or are below a nanosecond. Calculations with them would take long.
    const [whole, fraction] = [digits.replace(/^0+/, '').slice(0, maxDigits), decimals.slice(0, maxDigits)];
    const unit = units[name]!;
    nanos += BigInt(whole) * unit + (BigInt(fraction) * unit) / 10n ** BigInt(fraction.length);
  }
  if (end === 0 || end < rest.length) throw failure('string', 'google.protobuf.Duration');
  return new Duration(sign === '-' ? -nanos : nanos);
}

export function parseTimestamp(text: string): Date {
  const isValid = /^\d{4}-\d\d-\d\d[Tt]\d\d:\d\d:\d\d(?:\.\d+)?(?:[Zz]|[+-]\d\d:\d\d)$/.test(text);
  const time = new Date(isValid ? text : NaN);
  if (Number.isNaN(time.getTime())) throw failure('string', 'google.protobuf.Timestamp');
  return checkTimestamp(time);
}
