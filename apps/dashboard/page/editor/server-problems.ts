import { type FieldPath, parseFieldPath } from './field-path.ts';

/** The fields of a Kubernetes Status that describe why the server rejected an object. */
export interface ErrorStatus {
  readonly message?: string | undefined;
  readonly details?:
    | {
        readonly causes?:
          | readonly { readonly field?: string | undefined; readonly message?: string | undefined }[]
          | undefined;
      }
    | undefined;
}

export interface FieldProblem {
  /** The path of the invalid field. Empty if the problem does not belong to a field. */
  readonly path: FieldPath;
  readonly message: string;
}

/** JSON types in error messages of the server, and the terms that the editor shows instead. */
const foundTypes: Readonly<Record<string, string>> = {
  array: 'a list',
  object: 'a map',
  string: 'a string',
  number: 'a number',
  bool: 'true or false',
};

/**
 * Returns the problems that the server found, each with its field if the server names it.
 * @param object the object that the server rejected
 */
export function fieldProblems(status: ErrorStatus, object: unknown): FieldProblem[] {
  const { message = 'The server rejected the object.', details } = status;
  const causes = (details?.causes ?? []).filter(({ field }) => field !== undefined && field !== '');
  if (causes.length > 0) {
    return causes.map((cause) => ({ path: parseFieldPath(cause.field ?? ''), message: cause.message ?? message }));
  }
  const strict = Array.from(
    message.matchAll(/(unknown|duplicate) field "((?:[^"\\]|\\.)*)"/g),
    ([, what, field = '']) => ({
      path: parseFieldPath(field.replace(/\\(.)/g, '$1')),
      message: what === 'unknown' ? 'This field does not exist.' : 'This field appears twice.',
    }),
  );
  if (strict.length > 0) return strict;
  const type = /cannot unmarshal (\w+).* into Go struct field \w+\.([\w.[\]-]+) of type (\S+)/.exec(message);
  if (type === null) return [{ path: [], message }];
  const [, found = '', field = '', expected = ''] = type;
  const path = findEntry(object, parseFieldPath(field), found);
  return [{ path, message: `This is ${foundTypes[found] ?? found}, but the field needs ${typeName(expected)}.` }];
}

/**
 * Returns the path of an invalid value in a map, such as `data` of a ConfigMap. The server reports only the path of the
 * map.
 */
function findEntry(object: unknown, path: FieldPath, type: string): FieldPath {
  let value = object;
  for (const key of path) value = (value as Readonly<Record<string, unknown>> | undefined)?.[key];
  if (typeOf(value) !== 'object' || type === 'object') return path;
  const entry = Object.entries(value as object).find(([, one]) => typeOf(one) === type);
  return entry === undefined ? path : [...path, entry[0]];
}

function typeOf(value: unknown): string {
  if (Array.isArray(value)) return 'array';
  if (value === null) return 'null';
  return typeof value === 'boolean' ? 'bool' : typeof value;
}

function typeName(goType: string): string {
  if (/^u?int\d*$/.test(goType)) return 'an integer';
  if (/^float/.test(goType)) return 'a number';
  if (goType === 'bool') return 'true or false';
  if (goType === 'string') return 'a string (use quotes)';
  if (goType.startsWith('[]')) return 'a list';
  return goType.startsWith('map[') || /^\w+\.\w+$/.test(goType) ? 'a map' : goType;
}
