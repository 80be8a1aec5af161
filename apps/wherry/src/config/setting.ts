import { UsageError } from '@wherry/command-line/errors';
import type { ExtraArg } from './extra-args.ts';

/** The types of settings, with the types of their values. */
interface Values {
  text: string;
  number: number;
  boolean: boolean;
  /** A boolean that is stored only while it is true. */
  switch: true;
  list: string[];
  flags: ExtraArg[];
}

export type SettingType = keyof Values;

interface SettingOfType<T extends SettingType> {
  /** Decides the schema in configuration files, and the parser of `wherry settings set`. */
  readonly type: T;
  /** The name in `wherry settings set NAME=VALUE`, or in `NAME.FLAG=VALUE` for flags. Without it, only files set the value. */
  readonly name?: string;
  /** Whether the value is final once the cluster exists. */
  readonly isFixed?: true;
  /** The value that is stored if the owner gives none. */
  readonly default?: Values[T];
  /** The allowed values, and the flag of `wherry init` that the error for other values names. */
  readonly choice?: { readonly flag: string; readonly values: readonly string[] };
  /** Returns the reason why a value is invalid. */
  check?(value: Values[T]): string | undefined;
}

/** A row of the table of settings. */
export type Setting = { [T in SettingType]: SettingOfType<T> }[SettingType];

export interface Section {
  readonly [field: string]: Setting | Section;
}

/** A setting with its place in the table, such as `['cluster', 'backup', 'interval']`. */
export interface SettingRow extends SettingOfType<SettingType> {
  readonly path: readonly string[];
}

/** The values of a section. A field is optional unless it, or a setting directly in it, has a default. */
export type ValuesOf<S> = {
  -readonly [K in keyof S as true extends HasDefault<S[K]> ? K : never]: ValueOf<S[K]>;
} & {
  -readonly [K in keyof S as true extends HasDefault<S[K]> ? never : K]?: ValueOf<S[K]> | undefined;
};

type ValueOf<Entry> = Entry extends { type: infer T extends SettingType } ? Chosen<Entry, Values[T]> : ValuesOf<Entry>;
type Chosen<Entry, Otherwise> = Entry extends { choice: { values: readonly (infer Value)[] } } ? Value : Otherwise;
type HasDefault<Entry> = IsDefaulted<Entry | Entry[keyof Entry]>;
type IsDefaulted<Entry> = Entry extends { default: unknown } ? true : false;

export function isSetting(entry: Setting | Section): entry is Setting {
  return typeof entry.type === 'string';
}

export function rowsOf(section: Section, parents: readonly string[] = []): SettingRow[] {
  return Object.entries(section).flatMap(([field, entry]) => {
    const path = [...parents, field];
    return isSetting(entry) ? [{ ...entry, path }] : rowsOf(entry, path);
  });
}

export function valueAt(values: object, { path }: SettingRow): Values[SettingType] | undefined {
  let value: unknown = values;
  for (const field of path) value = (value as Record<string, unknown> | undefined)?.[field];
  return value as Values[SettingType] | undefined;
}

/** Returns a copy in which one value is replaced. Missing sections are added. */
export function withValue<T extends object>(values: T, [field = '', ...below]: readonly string[], value: unknown): T {
  if (below.length === 0) return { ...values, [field]: value };
  const section = (values as Record<string, object | undefined>)[field] ?? {};
  return { ...values, [field]: withValue(section, below, value) };
}

/** Parses the VALUE of `wherry settings set NAME=VALUE`. */
export function parseValue({ type, name }: SettingRow, text: string): Values[SettingType] | undefined {
  if (type === 'number') return Number(text);
  if (type === 'list') return text.split(',');
  if (type !== 'boolean' && type !== 'switch') return text;
  if (text === 'true') return true;
  if (text === 'false') return type === 'switch' ? undefined : false;
  throw new UsageError(`${name}: ${JSON.stringify(text)} is not true or false`);
}

/** Returns a message for each value that its row rejects. */
export function valueProblems(values: object, rows: readonly SettingRow[]): string[] {
  return rows.flatMap((row) => {
    const value = valueAt(values, row);
    if (value === undefined) return [];
    if (typeof value === 'string' && row.choice?.values.includes(value) === false)
      return `${row.choice.flag}: ${JSON.stringify(value)} is not one of ${row.choice.values.join(', ')}`;
    const reason = row.check?.(value);
    return reason === undefined ? [] : `${row.name ?? row.path.join('.')}: ${reason}`;
  });
}
