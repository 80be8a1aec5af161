/** A type of the Common Expression Language (CEL). */
export interface CelType {
  readonly kind: TypeKind;
  readonly name: string;
  /** The types of the elements of a list, the keys and values of a map, or the value of an optional. */
  readonly params: readonly CelType[];
  /** The type of a field of a struct, or undefined if there is no such field. */
  readonly field?: (name: string) => CelType | undefined;
  /** The maximum length of a string, or size of a list or map, for cost estimates. */
  readonly maxElements?: number;
}

export type TypeKind = (typeof simpleKinds)[number] | 'list' | 'map' | 'opaque' | 'param' | 'struct' | 'type';

const simpleKinds = [
  'any',
  'bool',
  'bytes',
  'double',
  'duration',
  'dyn',
  'error',
  'int',
  'null',
  'string',
  'timestamp',
  'uint',
] as const;

const simple = (kind: TypeKind, name: string = kind): CelType => ({ kind, name, params: [] });

export const anyType = simple('any');
export const boolType = simple('bool');
export const bytesType = simple('bytes');
export const doubleType = simple('double');
export const durationType = simple('duration', 'google.protobuf.Duration');
export const dynType = simple('dyn');
/**
 * The type of an expression with an error. It is compatible with all types, so that one mistake causes only one error
 * message.
 */
export const errorType = simple('error', '!error!');
export const intType = simple('int');
export const nullType = simple('null', 'null_type');
export const stringType = simple('string');
export const timestampType = simple('timestamp', 'google.protobuf.Timestamp');
export const uintType = simple('uint');

export const listTypeOf = (item: CelType): CelType => ({ kind: 'list', name: 'list', params: [item] });
export const mapTypeOf = (key: CelType, value: CelType): CelType => ({
  kind: 'map',
  name: 'map',
  params: [key, value],
});
export const optionalTypeOf = (value: CelType): CelType => ({ kind: 'opaque', name: 'optional_type', params: [value] });
export const typeOfType = (type: CelType): CelType => ({ kind: 'type', name: 'type', params: [type] });
export const paramType = (name: string): CelType => ({ kind: 'param', name, params: [] });
export const structType = (name: string, field: (name: string) => CelType | undefined = () => undefined): CelType => ({
  kind: 'struct',
  name,
  params: [],
  field,
});

/** The types that expressions can name, such as `int` in `type(x) == int`. */
export const namedTypes: ReadonlyMap<string, CelType> = new Map(
  [
    boolType,
    bytesType,
    doubleType,
    durationType,
    intType,
    listTypeOf(dynType),
    mapTypeOf(dynType, dynType),
    nullType,
    optionalTypeOf(dynType),
    stringType,
    timestampType,
    typeOfType(dynType),
    uintType,
  ].map((type) => [type.name, type]),
);

const shortNames: Partial<Record<TypeKind, string>> = { duration: 'duration', timestamp: 'timestamp', null: 'null' };

/** Returns a type as error messages show it, such as `map(string, int)`. */
export function formatType({ kind, name, params }: CelType): string {
  const short = shortNames[kind] ?? name;
  return params.length === 0 ? short : `${short}(${params.map(formatType).join(', ')})`;
}

export function isSameType(a: CelType, b: CelType): boolean {
  return (
    a === b ||
    (a.kind === b.kind &&
      a.name === b.name &&
      a.params.length === b.params.length &&
      a.params.every((param, i) => isSameType(param, b.params[i]!)))
  );
}

export function isOptionalType({ kind, name }: CelType): boolean {
  return kind === 'opaque' && name === 'optional_type';
}

export function isDynType({ kind }: CelType): boolean {
  return kind === 'dyn' || kind === 'any';
}

/**
 * Parses a type in the format of error messages. Single capital letters are type parameters.
 * @param structs returns struct and opaque types by their names
 */
export function parseType(text: string, structs: (name: string) => CelType | undefined): CelType {
  const open = text.indexOf('(');
  const name = open < 0 ? text : text.slice(0, open);
  const params = open < 0 ? [] : splitArguments(text.slice(open + 1, -1)).map((part) => parseType(part, structs));
  const [first = dynType, second = dynType] = params;
  if (/^[A-Z]$/.test(name)) return paramType(name);
  if (name === 'list') return listTypeOf(first);
  if (name === 'map') return mapTypeOf(first, second);
  if (name === 'optional' && open > 0) return optionalTypeOf(first);
  if (name === 'type') return typeOfType(first);
  const known = byShortName.get(name) ?? structs(name);
  if (known === undefined) throw new Error(`unknown type ${name}`);
  return known;
}

const byShortName = new Map(
  [
    anyType,
    boolType,
    bytesType,
    doubleType,
    durationType,
    dynType,
    intType,
    nullType,
    stringType,
    timestampType,
    uintType,
  ].map((type) => [formatType(type), type]),
);

/** Splits at the commas that are outside of parentheses. */
export function splitArguments(text: string): string[] {
  const parts: string[] = [];
  let depth = 0;
  let start = 0;
  for (let i = 0; i < text.length; i++) {
    if (text[i] === '(') depth++;
    else if (text[i] === ')') depth--;
    else if (text[i] === ',' && depth === 0) {
      parts.push(text.slice(start, i).trim());
      start = i + 1;
    }
  }
  const last = text.slice(start).trim();
  return last === '' ? parts : [...parts, last];
}
