import type { LogOptions } from '../../container-runtime.ts';

export const newline = 0x0a;
/** No header is longer. */
export const maxHeaderBytes = 96;
/** An entry is `TIME STREAM TAGS CONTENT`. The first tag is P for a part of a line, and F for its end. */
const headerPattern = /^(\S{19})(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d) (stdout|stderr) ([PF])(?::\S*)? /;
const lineEnd = Buffer.from('\n');

export interface EntryHeader {
  readonly bytes: number;
  /** The time with nine digits after the seconds, as upstream prints it. */
  readonly time: string;
  readonly stream: string;
  readonly endsLine: boolean;
}

export function parseHeader(data: Buffer, start: number): EntryHeader | undefined {
  const match = headerPattern.exec(data.toString('latin1', start, start + maxHeaderBytes));
  if (match === null) return undefined;
  const [header, seconds, fraction = '', zone, stream = '', tag] = match;
  return { bytes: header.length, time: `${seconds}.${fraction.padEnd(9, '0')}${zone}`, stream, endsLine: tag === 'F' };
}

/** Converts a log in CRI's format to the output of the container. It keeps no more than one header in memory. */
export class LogParser {
  readonly #options: Pick<LogOptions, 'timestamps' | 'sinceMs' | 'stream'>;
  #pending: Buffer = Buffer.alloc(0);
  /** The entry whose content is being read. Invalid and unwanted entries are skipped. */
  #entry: EntryHeader | 'skipped' | undefined;
  #isAtLineStart = true;

  constructor(options: Pick<LogOptions, 'timestamps' | 'sinceMs' | 'stream'>) {
    this.#options = options;
  }

  push(chunk: Buffer): Buffer {
    const data = this.#pending.length === 0 ? chunk : Buffer.concat([this.#pending, chunk]);
    const output: Buffer[] = [];
    let at = 0;
    while (at < data.length) {
      const end = data.indexOf(newline, at);
      if (this.#entry === undefined) {
        if (end === -1 && data.length - at < maxHeaderBytes) break;
        const header = parseHeader(data, at);
        this.#entry = header !== undefined && this.#isWanted(header) ? header : 'skipped';
        if (this.#entry !== 'skipped') {
          at += this.#entry.bytes;
          if (this.#options.timestamps && this.#isAtLineStart) output.push(Buffer.from(`${this.#entry.time} `));
          this.#isAtLineStart = this.#entry.endsLine;
        }
      }
      if (this.#entry !== 'skipped') {
        output.push(data.subarray(at, end === -1 ? undefined : end));
        if (end !== -1 && this.#entry.endsLine) output.push(lineEnd);
      }
      at = end === -1 ? data.length : end + 1;
      if (end !== -1) this.#entry = undefined;
    }
    this.#pending = Buffer.from(data.subarray(at));
    return Buffer.concat(output);
  }

  #isWanted({ time, stream }: EntryHeader): boolean {
    const { sinceMs, stream: wanted } = this.#options;
    return (
      (wanted === 'All' || wanted.toLowerCase() === stream) && (sinceMs === undefined || Date.parse(time) >= sinceMs)
    );
  }
}
