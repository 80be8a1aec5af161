const nonAscii = /[^\0-\x7f]/;

/** Encodes text as UTF-8. All strings of this package have one character for each byte, so binary data stays intact. */
export function toBytes(text: string): string {
  if (!nonAscii.test(text)) return text;
  return Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join('');
}

/** Decodes UTF-8. */
export function fromBytes(bytes: string): string {
  if (!nonAscii.test(bytes)) return bytes;
  return new TextDecoder().decode(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0)));
}

/** Copies a string for storage. A slice or a concatenation would keep its sources in memory, outside any budget. */
export function compact(bytes: string): string {
  return ` ${bytes}`.slice(1);
}

/** Removes trailing characters. A regular expression would need quadratic time for this. */
export function trimEnd(bytes: string, characters: string): string {
  let end = bytes.length;
  while (end > 0 && characters.includes(bytes.charAt(end - 1))) end--;
  return bytes.slice(0, end);
}

/** Splits at the first separator, if there is one. */
export function splitOnce(bytes: string, separator: string): [before: string, after: string | undefined] {
  const index = bytes.indexOf(separator);
  if (index < 0) return [bytes, undefined];
  return [bytes.slice(0, index), bytes.slice(index + separator.length)];
}

/** Returns the part after the last separator, or everything if there is none. */
export function afterLast(bytes: string, separator: string): string {
  const index = bytes.lastIndexOf(separator);
  return index < 0 ? bytes : bytes.slice(index + separator.length);
}
