import { Condition } from './condition.ts';
import { BrokenPipe } from './errors.ts';

export interface Input {
  /** Returns undefined at the end. An aborted read rejects, and loses no data. */
  read(signal: AbortSignal): Promise<string | undefined>;
}

export interface Output {
  /** May wait for the reader. Fails if the reader is gone. */
  write(bytes: string, signal: AbortSignal): Promise<void> | void;
}

/** One end of a TCP connection. */
export interface Socket extends Input, Output {
  /** Closes the sending half. */
  end(): void;
  /** Closes both halves. The other end still receives the data that was written. */
  close(): void;
}

export const pipeBytes = 16 * 1024;

/** A bounded buffer. Writes wait while the buffer is full, and keep their order even if nobody awaits them. */
export class Pipe implements Input, Output {
  readonly #changed = new Condition();
  /** The rest of each write that does not fit into the buffer yet, oldest first. */
  readonly #waiting = new Set<{ bytes: string }>();
  #buffer = '';
  #isEnded = false;
  #isClosed = false;

  async read(signal: AbortSignal): Promise<string | undefined> {
    while (this.#buffer === '' && !this.#isEnded) await this.#changed.wait(signal);
    signal.throwIfAborted();
    const bytes = this.#buffer;
    this.#buffer = '';
    this.#fill();
    return bytes || undefined;
  }

  async write(bytes: string, signal: AbortSignal): Promise<void> {
    if (this.#isEnded) throw new BrokenPipe('broken pipe');
    const rest = { bytes };
    this.#waiting.add(rest);
    this.#fill();
    try {
      while (rest.bytes !== '' && !this.#isClosed) await this.#changed.wait(signal);
      if (rest.bytes !== '') throw new BrokenPipe('broken pipe');
    } finally {
      this.#waiting.delete(rest);
    }
  }

  /** Reports that the writer is done. The reader receives the rest, and then undefined. */
  end(): void {
    this.#isEnded = true;
    this.#changed.notify();
  }

  /** Reports that the reader is gone. Writes fail from now on. */
  close(): void {
    this.#isClosed = true;
    this.#buffer = '';
    this.#waiting.clear();
    this.end();
  }

  /** Moves as much of the waiting writes into the buffer as fits. */
  #fill(): void {
    for (const rest of this.#waiting) {
      const free = pipeBytes - this.#buffer.length;
      this.#buffer += rest.bytes.slice(0, free);
      rest.bytes = rest.bytes.slice(free);
    }
    this.#changed.notify();
  }
}

/** Returns both ends of a new connection. */
export function socketPair(): [Socket, Socket] {
  const first = new Pipe();
  const second = new Pipe();
  return [socketOf(first, second), socketOf(second, first)];
}

function socketOf(incoming: Pipe, outgoing: Pipe): Socket {
  return {
    read: (signal) => incoming.read(signal),
    write: (bytes, signal) => outgoing.write(bytes, signal),
    end: () => outgoing.end(),
    close() {
      outgoing.end();
      incoming.close();
    },
  };
}
