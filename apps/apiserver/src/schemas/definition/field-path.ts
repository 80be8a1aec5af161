import type { JSONSchemaProps } from '@wherry/api';
import { getOwn } from '@wherry/apimachinery';

/**
 * Whether the `fieldPath` of a rule names a field of the schema: `.a.b`, `.a['b.c']`, or a key of a map. Paths cannot
 * lead into lists.
 */
export function isFieldPath(text: string, props: JSONSchemaProps): boolean {
  const steps = /(?:\.([^.[\]]+)|\['((?:\\.|[^'\\])*)'\])/gy;
  let at = props;
  let end = 0;
  for (const [step, name, quoted] of text.matchAll(steps)) {
    end += step.length;
    const inner = fieldOf(at, name ?? unescape(quoted!));
    if (inner === undefined) return false;
    at = inner;
  }
  return end > 0 && end === text.length;
}

function fieldOf({ properties, additionalProperties: additional }: JSONSchemaProps, name: string) {
  if (properties !== undefined) return getOwn(properties, name);
  return typeof additional === 'object' ? additional : undefined;
}

function unescape(text: string): string {
  return text.replaceAll(/\\(.)/g, '$1');
}
