import { parseExactJson } from '../decoding/exact-json.ts';
import { isMap, type JsonMap } from '../json.ts';
import { exceedsDepth } from '../decoding/depth.ts';
import { leafNode, sortFieldSet, type FieldSet } from './field-set.ts';

/**
 * Parses a FieldsV1 value from a client and sorts it.
 * @returns undefined if it is invalid
 */
export function parseFieldSet(fieldsV1: unknown): FieldSet | undefined {
  if (!isMap(fieldsV1) || exceedsDepth(fieldsV1)) return undefined;
  const set = parseNode(fieldsV1);
  return set && sortFieldSet(set);
}

function parseNode(node: JsonMap): FieldSet | undefined {
  let result: Record<string, FieldSet> | undefined;
  for (const element of Object.keys(node)) {
    const child = node[element];
    const name = element === '.' ? element : parseElement(element);
    if (name === undefined || !isMap(child)) return undefined;
    const parsed = element === '.' ? leafNode : parseNode(child);
    if (parsed === undefined) return undefined;
    (result ??= {})[name] = parsed;
  }
  return result ?? leafNode;
}

function parseElement(element: string): string | undefined {
  const text = element.slice(2);
  switch (element.slice(0, 2)) {
    case 'f:':
      return element;
    case 'i:':
      return /^-?\d{1,9}$/.test(text) ? element : undefined;
    case 'v:': {
      const value = parseJson(text);
      return value === undefined ? undefined : `v:${JSON.stringify(value)}`;
    }
    case 'k:': {
      const keys = parseJson(text);
      return isMap(keys) ? keyElement(Object.entries(keys)) : undefined;
    }
    default:
      return undefined;
  }
}

function parseJson(text: string): unknown {
  try {
    const value = parseExactJson(text);
    return exceedsDepth(value) ? undefined : value;
  } catch {
    // The caller reports that the field set is invalid.
    return undefined;
  }
}

/** Returns the path element of a list item, such as `k:{"containerPort":80,"protocol":"TCP"}`. The keys are sorted. */
export function keyElement(keys: [string, unknown][]): string {
  if (keys.length > 1) keys.sort(([a], [b]) => (a < b ? -1 : 1));
  return `k:{${keys.map(([name, value]) => `${JSON.stringify(name)}:${JSON.stringify(value)}`).join(',')}}`;
}

/** Formats a path as in upstream's messages, such as `.spec.containers[name="web"].image`. */
export function formatPath(path: readonly string[]): string {
  return path.map(formatElement).join('');
}

export function formatElement(element: string): string {
  const text = element.slice(2);
  switch (element[0]) {
    case 'f':
      return `.${text}`;
    case 'k': {
      const keys = Object.entries(parseExactJson(text) as JsonMap);
      return `[${keys.map(([name, value]) => `${name}=${JSON.stringify(value)}`).join(',')}]`;
    }
    case 'v':
      return `[=${text}]`;
    default:
      return `[${text}]`;
  }
}
