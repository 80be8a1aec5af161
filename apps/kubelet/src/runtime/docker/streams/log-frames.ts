export interface LogFrame {
  readonly stream: 'stdout' | 'stderr';
  readonly data: Buffer;
}

/**
 * Splits output in the format of Docker's attach call into frames. Each frame has a header of 8 bytes: the stream,
 * three zeros and the length. An incomplete last frame is ignored.
 */
export function splitLogFrames(buffer: Buffer): LogFrame[] {
  const splitter = new LogFrameSplitter();
  return splitter.push(buffer);
}

/**
 * Splits a stream in the format of Docker's attach call into frames. It buffers at most one incomplete frame, which
 * Docker limits to 16 KiB.
 */
export class LogFrameSplitter {
  #rest: Buffer = Buffer.alloc(0);

  push(chunk: Buffer): LogFrame[] {
    let buffer = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    const frames: LogFrame[] = [];
    while (buffer.length >= 8) {
      const end = 8 + buffer.readUInt32BE(4);
      if (buffer.length < end) break;
      frames.push({ stream: buffer[0] === 2 ? 'stderr' : 'stdout', data: buffer.subarray(8, end) });
      buffer = buffer.subarray(end);
    }
    this.#rest = buffer;
    return frames;
  }
}
