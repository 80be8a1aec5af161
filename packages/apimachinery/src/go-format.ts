import { isMap } from './json.ts';
import { shortenText, shortenValue } from './shorten.ts';

const maxLength = 4 * 1024;

/** Formats a JSON value like Go's `%v`, which many of upstream's messages use. Long values are cut. */
export function formatGoValue(value: unknown): string {
  return shortenText(format(shortenValue(value, maxLength)), maxLength);
}

function format(value: unknown): string {
  if (value === null || value === undefined) return '<nil>';
  if (Array.isArray(value)) return `[${value.map(format).join(' ')}]`;
  if (!isMap(value)) return String(value as string | number | bigint | boolean);
  const keys = Object.keys(value).sort();
  return `map[${keys.map((key) => `${key}:${format(value[key])}`).join(' ')}]`;
}

/** Returns the name of the Go type of a JSON value, as `%T` prints it. */
export function formatGoType(value: unknown): string {
  if (value === null || value === undefined) return '<nil>';
  if (Array.isArray(value)) return '[]interface {}';
  if (isMap(value)) return 'map[string]interface {}';
  if (typeof value === 'boolean') return 'bool';
  if (typeof value === 'string') return 'string';
  return typeof value === 'bigint' || Number.isInteger(value) ? 'int64' : 'float64';
}
