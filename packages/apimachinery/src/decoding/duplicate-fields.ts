import { childSchema } from '../shape.ts';
import { formatSteps, maxReportedErrors } from './decode-errors.ts';
import { endOfString } from './exact-json.ts';
import { any, type Schema } from '../schema.ts';

/**
 * Finds duplicate keys in objects of valid JSON text and returns messages such as `duplicate field "spec.replicas"`.
 * JSON.parse would silently use the last value.
 */
export function findDuplicateFields(text: string): string[] {
  return findUnknownAndDuplicateFields(text, any);
}

/**
 * Finds duplicate keys and fields that the schema lacks, in the order of the text. Like Go's decoder, it reports each
 * field once and ignores the content of unknown fields. The search is linear and not recursive.
 */
export function findUnknownAndDuplicateFields(text: string, schema: Schema): string[] {
  const messages: string[] = [];
  const stack: JsonContainer[] = [];
  let container: JsonContainer | undefined;
  for (let position = 0; position < text.length && messages.length < maxReportedErrors; position++) {
    const char = text.charCodeAt(position);
    if (char === quoteCode) {
      const end = endOfString(text, position);
      const problem = container?.expectsKey ? readKey(container, text.slice(position + 1, end)) : undefined;
      if (problem) messages.push(`${problem} field ${JSON.stringify(formatSteps(stack.map(({ step }) => step)))}`);
      position = end;
    } else if (char === openObjectCode || char === openListCode) {
      container = openContainer(container === undefined ? schema : container.inner, char === openObjectCode);
      stack.push(container);
    } else if (char === closeObjectCode || char === closeListCode) {
      stack.pop();
      container = stack.at(-1);
    } else if (char === commaCode && container !== undefined) {
      if (typeof container.step === 'number') container.step++;
      else container.expectsKey = true;
    }
  }
  return [...new Set(messages)];
}

interface JsonContainer {
  /** The schemas of the container and of its current value. They are undefined within an unknown field. */
  readonly schema: Schema | undefined;
  inner: Schema | undefined;
  /** The current key of an object, or the current index of a list. */
  step: string | number;
  expectsKey: boolean;
  /** How often each key has occurred so far. */
  keys: Map<string, number> | undefined;
}

const quoteCode = 0x22;
const openObjectCode = 0x7b;
const closeObjectCode = 0x7d;
const openListCode = 0x5b;
const closeListCode = 0x5d;
const commaCode = 0x2c;

function openContainer(schema: Schema | undefined, isObject: boolean): JsonContainer {
  const inner = schema && (schema.type === 'list' ? schema.items : any);
  return { schema, inner, step: isObject ? '' : 0, expectsKey: isObject, keys: undefined };
}

function readKey(container: JsonContainer, raw: string): 'unknown' | 'duplicate' | undefined {
  container.expectsKey = false;
  if (container.schema === undefined) return undefined;
  const key = raw.includes('\\') ? (JSON.parse(`"${raw}"`) as string) : raw;
  const count = ((container.keys ??= new Map<string, number>()).get(key) ?? 0) + 1;
  container.keys.set(key, count);
  container.step = key;
  container.inner = childSchema(container.schema, key);
  if (container.inner === undefined) return count === 1 ? 'unknown' : undefined;
  return count === 2 ? 'duplicate' : undefined;
}
