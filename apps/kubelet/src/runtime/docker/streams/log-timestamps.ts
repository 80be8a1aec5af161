const newline = 0x0a;
const space = 0x20;
/** Size of the parts into which Docker splits longer log lines. */
const maxPartBytes = 16 * 1024;

/**
 * Removes superfluous timestamps from logs. Docker splits long lines and writes a timestamp before each part, but a
 * line must have only one.
 */
export class TimestampFilter {
  #isContinued = false;

  /** @param part a line or a part of a line, with its timestamp */
  push(part: Buffer): Buffer {
    const isContinued = this.#isContinued;
    this.#isContinued = part.at(-1) !== newline;
    return isContinued ? part.subarray(part.indexOf(space) + 1) : part;
  }
}

/** Splits the log of a container with a terminal into lines and parts of lines. Such a log has no frames. */
export class TerminalLogSplitter {
  #rest: Buffer = Buffer.alloc(0);

  push(chunk: Buffer): Buffer[] {
    let buffer = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    const parts: Buffer[] = [];
    for (let end = endOfPart(buffer); end > 0; end = endOfPart(buffer)) {
      parts.push(buffer.subarray(0, end));
      buffer = buffer.subarray(end);
    }
    this.#rest = buffer;
    return parts;
  }

  /** Returns the rest of the log after the last complete part: a last line without a newline, or nothing. */
  end(): Buffer {
    return this.#rest;
  }
}

/** Returns the length of the first line or part of a line in the buffer, or 0 if it is still incomplete. */
function endOfPart(buffer: Buffer): number {
  const start = buffer.indexOf(space) + 1;
  if (start === 0) return 0;
  const line = buffer.indexOf(newline, start);
  const longest = start + maxPartBytes;
  if (line >= 0 && line < longest) return line + 1;
  return buffer.length >= longest ? longest : 0;
}
