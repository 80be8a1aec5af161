import { deepEqual } from '@wherry/apimachinery';

/** Lists the changed fields with their old and new values for an error message. Long lists are cut off. */
export function formatSpecDifference(old: unknown, next: unknown): string {
  const lines: string[] = [];
  collectDifferences(old, next, '', lines);
  return lines.slice(0, maxDifferenceLines).join('\n');
}

const maxDifferenceLines = 20;

function collectDifferences(old: unknown, next: unknown, path: string, lines: string[]): void {
  if (lines.length >= maxDifferenceLines || deepEqual(old, next)) return;
  if (!isObject(old) || !isObject(next) || Array.isArray(old) !== Array.isArray(next)) {
    if (old !== undefined) lines.push(`- ${path}: ${JSON.stringify(old)}`);
    if (next !== undefined) lines.push(`+ ${path}: ${JSON.stringify(next)}`);
    return;
  }
  for (const key of new Set([...Object.keys(old), ...Object.keys(next)])) {
    const fieldPath = path === '' ? key : `${path}.${key}`;
    const inner = Array.isArray(old) ? `${path}[${key}]` : fieldPath;
    collectDifferences(ownValue(old, key), ownValue(next, key), inner, lines);
  }
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}
function ownValue(object: object, key: string): unknown {
  return Object.hasOwn(object, key) ? (object as Record<string, unknown>)[key] : undefined;
}
