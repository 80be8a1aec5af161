import { deepEqual, getOwn } from '@wherry/apimachinery';

type Json = Readonly<Record<string, unknown>>;

/** The paths and definitions of one API version in OpenAPI v2. */
export interface OpenApiPart {
  paths: Record<string, object>;
  definitions: Record<string, object>;
}

const definitionsPrefix = '#/definitions/';
const parametersPrefix = '#/parameters/';

/**
 * Extracts the paths that start with `prefix` from an OpenAPI v2 document, with the definitions that they refer to.
 * References to shared parameters are replaced by the parameters.
 */
export function extractOpenApiPart(document: Json, prefix: string): OpenApiPart {
  const { paths = {}, definitions = {}, parameters = {} } = document as Record<string, Record<string, object>>;
  const part: OpenApiPart = { paths: {}, definitions: {} };
  const wanted: string[] = [];
  const take = (value: object): object =>
    mapReferences(value, (reference) => {
      if (reference.startsWith(parametersPrefix)) return getOwn(parameters, reference.slice(parametersPrefix.length));
      wanted.push(reference.slice(definitionsPrefix.length));
      return undefined;
    });
  for (const [path, item] of Object.entries(paths)) if (path.startsWith(prefix)) part.paths[path] = take(item);
  for (let name = wanted.pop(); name !== undefined; name = wanted.pop()) {
    if (Object.hasOwn(definitions, name) && !Object.hasOwn(part.definitions, name))
      part.definitions[name] = take(definitions[name]!);
  }
  return part;
}

/**
 * Renames definitions if another definition already has the same name. As in upstream, the new name is NAME_v2, or the
 * next free number.
 * @param known returns the existing definition with a name
 */
export function renameConflictingDefinitions(
  part: OpenApiPart,
  known: (name: string) => object | undefined,
): OpenApiPart {
  const names = new Map<string, string>();
  for (const [name, definition] of Object.entries(part.definitions)) {
    let free = name;
    for (let n = 2; !isFree(known(free), definition); n++) free = `${name}_v${n}`;
    if (free !== name) names.set(name, free);
  }
  if (names.size === 0) return part;
  const rename = (value: object): object =>
    mapReferences(value, (reference) => {
      const name = names.get(reference.slice(definitionsPrefix.length));
      return name === undefined ? undefined : { $ref: definitionsPrefix + name };
    });
  const renamed = (entries: Record<string, object>, nameOf: (key: string) => string): Record<string, object> =>
    Object.fromEntries(Object.entries(entries).map(([key, value]) => [nameOf(key), rename(value)]));
  return {
    paths: renamed(part.paths, (path) => path),
    definitions: renamed(part.definitions, (name) => names.get(name) ?? name),
  };
}

/**
 * Returns true if a definition can have a name, because no other definition has this name or the other one is equal.
 * The extension x-kubernetes-group-version-kind is not compared, because each server lists only its own kinds.
 */
function isFree(known: object | undefined, definition: object): boolean {
  const kinds = { 'x-kubernetes-group-version-kind': undefined };
  return known === undefined || deepEqual({ ...known, ...kinds }, { ...definition, ...kinds });
}

/**
 * Returns a copy in which references are replaced by the results of `replace`. If the result is undefined, the
 * reference stays.
 */
function mapReferences<T>(value: T, replace: (reference: string) => object | undefined): T {
  if (Array.isArray(value)) return value.map((each: unknown) => mapReferences(each, replace)) as T;
  if (typeof value !== 'object' || value === null) return value;
  const { $ref: reference } = value as { $ref?: unknown };
  if (typeof reference === 'string') return (replace(reference) ?? value) as T;
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, mapReferences(each, replace)])) as T;
}
