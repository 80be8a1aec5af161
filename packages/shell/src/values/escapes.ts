const letterEscapes = new Map(
  Object.entries({ a: '\x07', b: '\b', e: '\x1b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v', '\\': '\\' }),
);

/** Decodes the escapes of C: `\n`, the octal `\101` and the hexadecimal `\x41`. An unknown escape stays as it is. */
export function decodeEscapes(text: string): string {
  return text.replace(/\\([0-7]{1,3}|x[\da-fA-F]{1,2}|[^])/g, decodeEscape);
}

/** Decodes an argument of `echo -e` or `printf %b`. An octal code may have a leading zero, and `\c` ends the text. */
export function decodeEchoEscapes(text: string): string {
  return text.replace(/\\(0?[0-7]{1,3}|x[\da-fA-F]{1,2}|c[^]+|[^])/g, decodeEscape);
}

function decodeEscape(escape: string, code: string): string {
  if (/^[0-7]/.test(code)) return String.fromCharCode(parseInt(code, 8) & 255);
  if (code.length === 1) return letterEscapes.get(code) ?? escape;
  if (code.startsWith('x')) return String.fromCharCode(parseInt(code.slice(1), 16));
  // This is `\c` with the rest of the text.
  return '';
}
