import { mustParseDuration } from '@wherry/basics';

/**
 * Definition of one flag of a daemon. Its key in the FlagTable is the name in the configuration file (`leaderElect`).
 * The flag name is derived from it (`--leader-elect`).
 */
export interface FlagSpec<T> {
  readonly type: 'string' | 'integer' | 'boolean' | 'duration' | 'list' | 'map';
  readonly description: string;
  readonly default: T;
  readonly choices?: readonly string[];
  readonly min?: number;
  readonly max?: number;
  /** Name of the flag, if it cannot be derived from the key. */
  readonly flag?: string;
  /** One-letter form of the flag, without the dash. */
  readonly short?: string;
  /** Character between keys and values in a flag of type `map`. Default: `=`. */
  readonly separator?: string;
}
export type FlagTable = Readonly<
  Record<
    string,
    | FlagSpec<string | undefined>
    | FlagSpec<number>
    | FlagSpec<number | undefined>
    | FlagSpec<boolean>
    | FlagSpec<readonly string[]>
    | FlagSpec<Readonly<Record<string, string>>>
  >
>;
export type FlagValues<F> = { readonly [K in keyof F]: F[K] extends FlagSpec<infer T> ? T : never };

export function stringFlag(description: string, defaultValue: string, options?: FlagExtras): FlagSpec<string>;
export function stringFlag(
  description: string,
  defaultValue?: undefined,
  options?: FlagExtras,
): FlagSpec<string | undefined>;
export function stringFlag(
  description: string,
  defaultValue?: string,
  options: FlagExtras = {},
): FlagSpec<string | undefined> {
  return { type: 'string', description, default: defaultValue, ...options };
}
export function integerFlag(
  description: string,
  defaultValue: number,
  options: FlagExtras & Range = {},
): FlagSpec<number> {
  return { type: 'integer', description, default: defaultValue, min: 0, ...options };
}
export function booleanFlag(description: string, defaultValue: boolean, options: FlagExtras = {}): FlagSpec<boolean> {
  return { type: 'boolean', description, default: defaultValue, ...options };
}
/** Flag with a duration in Go's format, such as `1m30s`. The value is in milliseconds. */
export function durationFlag(
  description: string,
  defaultMs: number,
  options: FlagExtras & Range = {},
): FlagSpec<number> {
  return { type: 'duration', description, default: defaultMs, min: 0, ...options };
}
/** Flag with a comma-separated list. It may be repeated. */
export function listFlag(
  description: string,
  defaultValue: readonly string[] = [],
  options: FlagExtras = {},
): FlagSpec<readonly string[]> {
  return { type: 'list', description, default: defaultValue, ...options };
}
/** Flag with key-value pairs, such as `a=b,c=d`. It may be repeated. */
export function mapFlag(
  description: string,
  defaultValue: Readonly<Record<string, string>> = {},
  options: FlagExtras = {},
): FlagSpec<Readonly<Record<string, string>>> {
  return { type: 'map', description, default: defaultValue, ...options };
}

export interface FlagExtras {
  readonly choices?: readonly string[];
  readonly flag?: string;
  readonly short?: string;
  readonly separator?: string;
}
interface Range {
  readonly min?: number;
  readonly max?: number;
}

export function flagName(key: string, spec: { readonly flag?: string }): string {
  return spec.flag ?? key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/** Parses the value of a flag or of a key in the configuration file. @throws {Error} that describes valid values */
export function parseFlagValue(spec: FlagTable[string], input: unknown): unknown {
  switch (spec.type) {
    case 'string':
      return checkChoice(spec, typeof input === 'number' ? String(input) : expectType(input, 'string', 'a string'));
    case 'integer':
      return checkRange(spec, parseInteger(input));
    case 'boolean':
      if (input === true || input === 'true' || input === '1') return true;
      if (input === false || input === 'false' || input === '0') return false;
      throw new Error('expected true or false');
    case 'duration':
      return checkRange(spec, mustParseDuration(expectType(input, 'string', 'a duration such as 1m30s')));
    case 'list':
      return parseList(input).map((item) => checkChoice(spec, item));
    case 'map':
      return parsePairs(input, spec.separator ?? '=');
  }
}

function expectType(input: unknown, type: 'string', what: string): string {
  if (typeof input !== type) throw new Error(`expected ${what}`);
  return input as string;
}

function parseInteger(input: unknown): number {
  const value = typeof input === 'string' && /^[+-]?\d+$/.test(input) ? Number(input) : input;
  if (typeof value !== 'number' || !Number.isSafeInteger(value)) throw new Error('expected an integer');
  return value;
}

function checkRange(spec: Range, value: number): number {
  if (spec.min !== undefined && value < spec.min) throw new Error(`must not be less than ${spec.min}`);
  if (spec.max !== undefined && value > spec.max) throw new Error(`must not be greater than ${spec.max}`);
  return value;
}

function checkChoice(spec: FlagExtras, value: string): string {
  if (spec.choices === undefined || spec.choices.includes(value)) return value;
  throw new Error(`expected one of ${spec.choices.join(', ')}, not ${JSON.stringify(value)}`);
}

function parseList(input: unknown): string[] {
  if (typeof input === 'string') return input === '' ? [] : input.split(',');
  if (Array.isArray(input) && input.every((item) => typeof item === 'string' || typeof item === 'number'))
    return input.map(String);
  throw new Error('expected a list');
}

function parsePairs(input: unknown, separator: string): Record<string, string> {
  if (typeof input === 'object' && input !== null && !Array.isArray(input)) {
    return Object.fromEntries(Object.entries(input).map(([key, value]) => [key, String(value)]));
  }
  const entries = parseList(input).map((item) => {
    const at = item.indexOf(separator);
    if (at <= 0) throw new Error(`expected key${separator}value, not ${JSON.stringify(item)}`);
    return [item.slice(0, at), item.slice(at + 1)];
  });
  return Object.fromEntries(entries) as Record<string, string>;
}
