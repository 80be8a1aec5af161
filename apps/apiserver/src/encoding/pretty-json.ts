const quote = 0x22;
const backslash = 0x5c;
const comma = 0x2c;
const colon = 0x3a;
const newline = 0x0a;
const space = 0x20;
const opens = new Set([0x7b, 0x5b]);
const closes = new Set([0x7d, 0x5d]);

/** Deeper levels are not indented further. Otherwise a megabyte of deeply nested data would become a gigabyte. */
const maxLevel = 64;
const lines = Array.from({ length: maxLevel + 1 }, (_, level) => Buffer.from(`\n${'  '.repeat(level)}`));
const oneSpace = Buffer.of(space);
/** The number of bytes that are indented in one step. */
const stepBytes = 8 * 1024;

/** Indents JSON that arrives in several pieces, for the query parameter `pretty`. */
export class PrettyJson {
  #depth = 0;
  #inString = false;
  #escaped = false;
  /** True if the last character was an opening bracket. An empty object or list has no line breaks. */
  #opened = false;

  write(piece: Buffer): Buffer {
    const out: Buffer[] = [];
    let from = 0;
    for (let at = 0; at < piece.length; at++) {
      const byte = piece[at]!;
      if (this.#inString) {
        if (this.#escaped) this.#escaped = false;
        else if (byte === backslash) this.#escaped = true;
        else if (byte === quote) this.#inString = false;
        continue;
      }
      if (byte === newline) {
        out.push(piece.subarray(from, at));
        from = at + 1;
        continue;
      }
      const closing = closes.has(byte);
      if (closing) this.#depth--;
      if (this.#opened ? !closing : closing) {
        out.push(piece.subarray(from, at), this.#line());
        from = at;
      }
      this.#opened = false;
      if (byte === quote) this.#inString = true;
      else if (opens.has(byte)) {
        this.#depth++;
        this.#opened = true;
      } else if (byte === comma || byte === colon) {
        out.push(piece.subarray(from, at + 1), byte === comma ? this.#line() : oneSpace);
        from = at + 1;
      }
    }
    out.push(piece.subarray(from));
    return Buffer.concat(out);
  }

  #line(): Buffer {
    return lines[Math.min(this.#depth, maxLevel)]!;
  }
}

export function* indentJson(pieces: Iterable<Buffer>): Iterable<Buffer> {
  const pretty = new PrettyJson();
  for (const piece of pieces)
    for (let at = 0; at < piece.length; at += stepBytes) yield pretty.write(piece.subarray(at, at + stepBytes));
}
