import { getOwn, isMap } from '@wherry/apimachinery';

/** Parses a path that consists only of fields, such as `.spec.replicas` of the scale subresource. */
export function parseFieldPath(text: string): string[] {
  return text.split('.').slice(1);
}

export function readFieldPath(root: unknown, path: readonly string[]): unknown {
  let value = root;
  for (const name of path) value = isMap(value) ? getOwn(value, name) : undefined;
  return value;
}
