import { parseDurationNanos } from '@wherry/basics/duration';
import { encodeUtf8 } from '../language/bytes.ts';
import { interruptAfterCpuTime } from '../limits/cpu-limit.ts';
import type { Environment } from '../language/environment.ts';
import { EvaluationError } from '../language/errors.ts';
import { Duration, nanosPerSecond, Timestamp, typeNameOf, TypeValue, UnsignedInt } from '../language/values.ts';
import { formatCelValue } from './format-text.ts';
import { checkInt64, timestampAt } from './operators.ts';

/** Declares the functions that convert values to other types. */
export function registerConversions(environment: Environment): void {
  const same = (value: unknown): unknown => value;
  for (const type of ['bool', 'bytes', 'double', 'duration', 'int', 'string', 'timestamp', 'uint'])
    environment.function(`${type}(${type}): ${type}`, same);
  environment
    .function('type(A): type(A)', (value: unknown) => new TypeValue(typeNameOf(value)))
    .function('bool(string): bool', parseBool)
    .function('bytes(string): bytes', encodeUtf8)
    .function('double(int): double', Number)
    .function('double(uint): double', ({ value }: UnsignedInt) => Number(value))
    .function('double(string): double', parseDouble)
    .function('duration(string): duration', parseDuration)
    .function('int(double): int', doubleToInt)
    .function('int(uint): int', ({ value }: UnsignedInt) => checkInt64(value))
    .function('int(string): int', (text: string) => checkInt64(parseWhole(text, 'int')))
    .function('int(timestamp): int', ({ seconds }: Timestamp) => seconds)
    .function('int(duration): int', ({ nanos }: Duration) => nanos)
    .function('uint(int): uint', (value: bigint) => new UnsignedInt(value))
    .function('uint(double): uint', doubleToUint)
    .function('uint(string): uint', (text: string) => new UnsignedInt(parseWhole(text, 'uint')))
    .function('string(bytes): string', decode)
    .function('timestamp(int): timestamp', (seconds: bigint) => timestampAt(seconds * nanosPerSecond))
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
  if (special !== null) {
    const [, sign, name] = special;
    if (name?.toLowerCase() === 'nan') return NaN;
    return sign === '-' ? -Infinity : Infinity;
  }
  if (!/^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i.test(text)) throw failure('string', 'double');
  return Number(text);
}

function parseWhole(text: string, type: string): bigint {
  if (!/^[+-]?\d{1,30}$/.test(text) || (type === 'uint' && !/^\d/.test(text))) throw failure('string', type);
  return BigInt(text.replace('+', ''));
}

function doubleToInt(value: number): bigint {
  if (Math.abs(value) < 2 ** 63) return BigInt(Math.trunc(value));
  throw new EvaluationError('integer overflow');
}

function doubleToUint(value: number): UnsignedInt {
  if (value >= 0 && value < 2 ** 64) return new UnsignedInt(BigInt(Math.trunc(value)));
  throw new EvaluationError('unsigned integer overflow');
}

function decode(bytes: Uint8Array): string {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    throw new EvaluationError('invalid UTF-8 in bytes, cannot convert to string');
  }
}

/** Parsing a duration up to this length takes a few milliseconds at most. */
const shortDuration = 10_000;

/** Parses a duration as Go writes it: `1h2m3.5s`. */
export function parseDuration(text: string): Duration {
  const parse = () => parseDurationNanos(text);
  const nanos = text.length <= shortDuration ? parse() : interruptAfterCpuTime('parsing the duration', parse);
  if (nanos === undefined) throw failure('string', 'google.protobuf.Duration');
  return new Duration(nanos);
}

export function parseTimestamp(text: string): Timestamp {
  const isValid = /^\d{4}-\d\d-\d\d[Tt]\d\d:\d\d:\d\d(?:\.\d+)?(?:[Zz]|[+-]\d\d:\d\d)$/.test(text);
  const time = isValid ? Timestamp.parse(text) : undefined;
  if (time === undefined) throw failure('string', 'google.protobuf.Timestamp');
  return timestampAt(time.nanos);
}
