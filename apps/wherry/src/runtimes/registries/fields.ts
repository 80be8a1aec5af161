// A typing mistake can move a password into any value or key, so these messages quote only keys that look like fields.
import { isMap } from '@wherry/apimachinery';

export function mapAt(value: unknown, path: string): Record<string, unknown> {
  if (value === undefined || value === null) return {};
  if (!isMap(value)) throw new Error(`${path || 'the file'} must be a map`);
  return value;
}

/** @param refused the alternatives to fields of k3s that are not supported. Generated files have them without content. */
export function fieldsAt(
  value: unknown,
  path: string,
  known: readonly string[],
  refused: Readonly<Record<string, string>> = {},
): Record<string, unknown> {
  const fields = mapAt(value, path);
  for (const name of Object.keys(fields).filter((one) => !known.includes(one))) {
    const field = pathOf(path, name);
    if (!Object.hasOwn(refused, name)) {
      const shown = looksLikeField(path, name) ? ` "${field}"` : '';
      throw new Error(`unknown field${shown} (${path || 'the file'} has ${known.join(', ')})`);
    }
    if (Object.keys(fields[name] ?? {}).length > 0) throw new Error(`${field} is not supported; ${refused[name]}`);
  }
  return fields;
}

export function textAt(value: unknown, path: string): string {
  if (value === undefined || value === null) return '';
  if (typeof value !== 'string') throw new Error(`${path} must be text; put it in quotes`);
  return value;
}

/** k3s reads YAML 1.1, in which `yes` and `on` are true. */
export function switchAt(value: unknown, path: string): boolean {
  if (typeof value === 'boolean') return value;
  const text = value ?? 'false';
  if (typeof text === 'string' && /^(true|yes|y|on)$/i.test(text)) return true;
  if (typeof text === 'string' && /^(false|no|n|off)$/i.test(text)) return false;
  throw new Error(`${path} must be true or false`);
}

export function pathOf(parent: string, name: string): string {
  return parent === '' ? name : `${parent}.${name}`;
}

function looksLikeField(parent: string, name: string): boolean {
  // In `{password: one,two}`, the end of the password is a key.
  if (parent.endsWith('.auth')) return /^(token|email|user|username|passwd|password|tls)$/i.test(name);
  return /^[a-z_.-]{1,40}$/i.test(name);
}
