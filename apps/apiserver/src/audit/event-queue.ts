export const auditModes = ['batch', 'blocking', 'blocking-strict'] as const;
/**
 * How requests wait for their audit events. `batch`: not at all. `blocking`: until the events are stored or lost.
 * `blocking-strict`: like `blocking`, and a request is rejected if its first event is lost.
 */
export type AuditMode = (typeof auditModes)[number];

/** A place where audit events are stored. */
export interface AuditBackend {
  readonly mode: AuditMode;
  /**
   * Adds an event.
   * @param line the event as JSON with a line break at the end
   * @param outsider the client, if it has needed no rights for the request
   * @returns undefined if the request need not wait. Otherwise, the promise resolves when the event is stored or lost.
   * Its value is false if the request must be rejected.
   */
  add(line: string, outsider?: string): Promise<boolean> | undefined;
  close(): Promise<void>;
}

export interface AuditEventQueueOptions {
  readonly mode: AuditMode;
  /** Maximum number of waiting events. Further events are dropped. */
  readonly bufferSize: number;
  /** Maximum number of events in a batch, only for the mode `batch`. Batches with large events contain fewer. */
  readonly maxBatchSize: number;
  /** Time after which a batch is stored even if it is not full. */
  readonly maxWaitMs: number;
  /** Number of attempts to store a batch before it is dropped. */
  readonly attempts: number;
  /** Delay before the second attempt. It grows with each further attempt. */
  readonly initialBackoffMs: number;
  /** Stores events, each as one line of JSON. The buffer is reused when the promise resolves. */
  store(lines: Buffer): Promise<void>;
  dropped(count: number, error: Error): void;
  /** Called when the last event was stored. */
  close?(): Promise<void>;
}

const batchBytes = 256 * 1024;
/** Maximum total size of the waiting events. Events with request or response bodies can be large. */
const maxBytes = 64 * 1024 * 1024;
/** Maximum number of UTF-8 bytes for one code unit of a string. */
const maxBytesPerUnit = 3;
const backoffFactor = 1.5;

/**
 * Stores audit events in batches, one batch at a time. In the blocking modes, all events that arrive while a batch is
 * being stored form the next batch.
 */
export class AuditEventQueue implements AuditBackend {
  readonly #options: AuditEventQueueOptions;
  /** The batches that wait to be stored. New events are added to the last one. */
  readonly #batches: Batch[] = [];
  #spare: Buffer | undefined;
  #waiting = 0;
  #waitingBytes = 0;
  #sending: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** Ends the delay before the next attempt to store a batch. Undefined if there is no such delay. */
  #retryNow: (() => void) | undefined;
  #isClosing = false;

  constructor(options: AuditEventQueueOptions) {
    this.#options = options;
  }

  get mode(): AuditMode {
    return this.#options.mode;
  }

  add(line: string, outsider?: string): Promise<boolean> | undefined {
    const { mode, bufferSize, maxBatchSize, maxWaitMs, dropped } = this.#options;
    // Clients without rights must not displace the events of others.
    const share = outsider === undefined ? 1 : 0.5;
    if (this.#waiting >= bufferSize * share || this.#waitingBytes + line.length > maxBytes * share) {
      dropped(1, new Error('audit buffer queue blocked'));
      return mode === 'blocking-strict' ? Promise.resolve(false) : undefined;
    }
    const batch = this.#batchFor(line);
    this.#waiting++;
    this.#waitingBytes += batch.add(line);
    if (mode !== 'batch') {
      const stored = batch.stored();
      this.#send();
      if (this.#retryNow === undefined) return mode === 'blocking' ? stored.then(() => true) : stored;
      return mode === 'blocking' ? undefined : Promise.resolve(false);
    }
    if (batch.count >= maxBatchSize || this.#batches.length > 1) this.#send();
    else if (this.#sending === undefined) this.#timer ??= setTimeout(() => this.#send(), maxWaitMs).unref();
    return undefined;
  }

  /** Stores the remaining events. Makes only one attempt for each batch. */
  async close(): Promise<void> {
    this.#isClosing = true;
    this.#retryNow?.();
    while (this.#sending !== undefined || this.#batches.length > 0) {
      this.#send();
      await this.#sending;
    }
    await this.#options.close?.();
  }

  #batchFor(line: string): Batch {
    const { mode, maxBatchSize } = this.#options;
    const last = this.#batches.at(-1);
    if (last?.hasRoom(line) === true && (mode !== 'batch' || last.count < maxBatchSize)) return last;
    const batch = new Batch(this.#bufferFor(line));
    this.#batches.push(batch);
    return batch;
  }

  #bufferFor(line: string): Buffer {
    if (line.length * maxBytesPerUnit > batchBytes) return Buffer.allocUnsafeSlow(Buffer.byteLength(line));
    const buffer = this.#spare ?? Buffer.allocUnsafeSlow(batchBytes);
    this.#spare = undefined;
    return buffer;
  }

  #send(): void {
    if (this.#sending !== undefined) return;
    const batch = this.#batches.shift();
    if (batch === undefined) return;
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#waiting -= batch.count;
    this.#waitingBytes -= batch.length;
    this.#sending = this.#store(batch).finally(() => {
      this.#sending = undefined;
      if (batch.buffer.length === batchBytes) this.#spare = batch.buffer;
      const { mode, maxBatchSize, maxWaitMs } = this.#options;
      const [next] = this.#batches;
      if (next === undefined) return;
      if (mode !== 'batch' || next.count >= maxBatchSize || this.#batches.length > 1) this.#send();
      else this.#timer = setTimeout(() => this.#send(), maxWaitMs).unref();
    });
  }

  async #store(batch: Batch): Promise<void> {
    const { store, attempts, initialBackoffMs, dropped } = this.#options;
    for (let attempt = 1; ; attempt++) {
      try {
        await store(batch.buffer.subarray(0, batch.length));
        batch.settle(true);
        return;
      } catch (error) {
        batch.settle(false);
        if (attempt >= attempts || this.#isClosing) {
          dropped(batch.count, error as Error);
          return;
        }
      }
      await this.#backOff(initialBackoffMs * backoffFactor ** (attempt - 1));
    }
  }

  async #backOff(delayMs: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = setTimeout(resolve, delayMs).unref();
    this.#retryNow = resolve;
    await promise;
    this.#retryNow = undefined;
    clearTimeout(timer);
  }
}

/**
 * The events of one batch, as lines in one buffer. They are not kept as strings, because every garbage collection would
 * copy the strings of waiting events.
 */
class Batch {
  readonly buffer: Buffer;
  length = 0;
  count = 0;
  #stored: PromiseWithResolvers<boolean> | undefined;

  constructor(buffer: Buffer) {
    this.buffer = buffer;
  }

  hasRoom(line: string): boolean {
    return this.buffer.length - this.length >= line.length * maxBytesPerUnit;
  }

  /** Adds an event. Returns its size in bytes. */
  add(line: string): number {
    const bytes = this.buffer.write(line, this.length);
    this.length += bytes;
    this.count++;
    return bytes;
  }

  /** Resolves after the first attempt to store the batch, with true if it succeeded. */
  stored(): Promise<boolean> {
    this.#stored ??= Promise.withResolvers<boolean>();
    return this.#stored.promise;
  }

  settle(stored: boolean): void {
    this.#stored?.resolve(stored);
  }
}
