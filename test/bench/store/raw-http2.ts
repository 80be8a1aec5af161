/**
 * The parts of HTTP/2 (RFC 9113) and HPACK that the load generator of the store needs. A full client would take more of
 * the shared cores from the servers under test.
 */
const frameTypes = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, goAway: 7, windowUpdate: 8 } as const;
const endStream = 1;
const ack = 1;
const endHeaders = 4;
const headerTableSize = 1;
const initialWindowSize = 4;
const maxWindow = 2 ** 31 - 1;

/** Returns the first bytes of a client: its settings, without header tables and with large windows. */
export function preface(): Buffer {
  const settings = Buffer.alloc(12);
  settings.writeUInt16BE(headerTableSize, 0);
  settings.writeUInt16BE(initialWindowSize, 6);
  settings.writeUInt32BE(maxWindow, 8);
  const more = Buffer.alloc(4);
  more.writeUInt32BE(maxWindow - 65_535);
  return Buffer.concat([
    Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'),
    frame(frameTypes.settings, 0, 0, settings),
    frame(frameTypes.windowUpdate, 0, 0, more),
  ]);
}

/** Encodes a request. @param stream 1, 3, 5, ... */
export function request(
  stream: number,
  fields: readonly (readonly [name: string, value: string])[],
  body: Buffer,
): Buffer {
  const block = Buffer.concat(fields.map(([name, value]) => literal(name, value)));
  return Buffer.concat([
    frame(frameTypes.headers, endHeaders, stream, block),
    frame(frameTypes.data, endStream, stream, body),
  ]);
}

export interface AnswerHandlers {
  send(data: Buffer): void;
  onData(data: Buffer): void;
  onEnd(): void;
}

/** Reads the frames of the server, sends the required replies, and reports the size and the end of each response. */
export class AnswerReader {
  #rest: Buffer = Buffer.alloc(0);
  readonly #handlers: AnswerHandlers;

  constructor(handlers: AnswerHandlers) {
    this.#handlers = handlers;
  }

  take(data: Buffer): void {
    let rest = this.#rest.length === 0 ? data : Buffer.concat([this.#rest, data]);
    while (rest.length >= 9) {
      const end = 9 + rest.readUIntBE(0, 3);
      if (rest.length < end) break;
      const type = rest[3]!;
      const flags = rest[4]!;
      this.#frame(type, flags, rest.subarray(9, end));
      rest = rest.subarray(end);
    }
    this.#rest = rest;
  }

  #frame(type: number, flags: number, payload: Buffer): void {
    const { send, onData, onEnd } = this.#handlers;
    if (type === frameTypes.goAway)
      throw new Error(`the server has closed the connection: ${payload.toString('latin1', 8)}`);
    if (type === frameTypes.reset)
      throw new Error(`the server has reset the stream with code ${payload.readUInt32BE(0)}`);
    if (type === frameTypes.settings && (flags & ack) === 0) send(frame(frameTypes.settings, ack, 0, Buffer.alloc(0)));
    if (type === frameTypes.ping && (flags & ack) === 0) send(frame(frameTypes.ping, ack, 0, payload));
    if (type === frameTypes.data) onData(payload);
    if ((type === frameTypes.data || type === frameTypes.headers) && (flags & endStream) !== 0) onEnd();
  }
}

function frame(type: number, flags: number, stream: number, payload: Buffer): Buffer {
  const head = Buffer.alloc(9);
  head.writeUIntBE(payload.length, 0, 3);
  head[3] = type;
  head[4] = flags;
  head.writeUInt32BE(stream, 5);
  return Buffer.concat([head, payload]);
}

/** Encodes a header field without a table and without Huffman coding. */
function literal(name: string, value: string): Buffer {
  return Buffer.concat([Buffer.from([0]), text(name), text(value)]);
}

function text(value: string): Buffer {
  const { length } = value;
  const head =
    length < 127
      ? [length]
      : [127, ...(length - 127 < 128 ? [length - 127] : [((length - 127) & 127) | 128, (length - 127) >> 7])];
  return Buffer.concat([Buffer.from(head), Buffer.from(value)]);
}
