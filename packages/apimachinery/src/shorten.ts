import { isMap, setOwn, type JsonMap } from './json.ts';

/** Returns the beginning of a text and `...` if the text has more than `maxLength` characters. */
export function shortenText(text: string, maxLength: number): string {
  return text.length <= maxLength ? text : `${text.slice(0, maxLength).toWellFormed()}...`;
}

/**
 * Returns a copy of the beginning of JSON data, for a message that shows at most `maxLength` characters of it. Strings
 * are cut, and later items and fields are omitted. Data that fits into the message is complete.
 */
export function shortenValue(value: unknown, maxLength: number): unknown {
  let left = maxLength;
  const copy = (part: unknown): unknown => {
    left--;
    if (typeof part === 'string') {
      const text = part.slice(0, Math.max(0, left));
      left -= text.length;
      return text;
    }
    if (Array.isArray(part)) {
      const items: unknown[] = [];
      for (let i = 0; i < part.length && left > 0; i++) items.push(copy(part[i]));
      return items;
    }
    if (!isMap(part)) return part;
    const fields: JsonMap = {};
    for (const key in part) {
      if (left <= 0) break;
      if (part[key] !== undefined) setOwn(fields, copy(key) as string, copy(part[key]));
    }
    return fields;
  };
  return copy(value);
}
