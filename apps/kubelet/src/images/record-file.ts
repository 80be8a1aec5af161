import { writeFileAtomically } from '@wherry/basics';

/** A private JSON file with records that are also in memory. */
export class RecordFile {
  readonly #path: string;
  readonly #content: () => unknown;
  #writing: Promise<void> = Promise.resolve();

  constructor(path: string, content: () => unknown) {
    this.#path = path;
    this.#content = content;
  }

  /** Writes the current records. Writes run one after another, and each replaces the file atomically and flushes it. */
  write(): Promise<void> {
    const written = this.#writing.then(() => writeFileAtomically(this.#path, `${JSON.stringify(this.#content())}\n`));
    // The caller receives the error. The next write must still run.
    this.#writing = written.catch(() => undefined);
    return written;
  }
}
