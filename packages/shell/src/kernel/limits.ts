import { FatalError } from './errors.ts';

/** The size of a read, and the amount of work between two calls of the host's `step`. */
export const chunkBytes = 4096;
/** The longest word, line, or other value that a command handles without a pause. */
export const maxValueBytes = 1024 * 1024;
/** The cost of a variable, an argument or a stored line, in addition to its text. */
export const itemBytes = 32;

/** A budget of bytes. Taking from a budget also takes from its parent. */
export class Space {
  readonly #maxBytes: number;
  readonly #parent: Space | undefined;
  #usedBytes = 0;

  constructor(maxBytes: number, parent?: Space) {
    this.#maxBytes = maxBytes;
    this.#parent = parent;
  }

  get usedBytes(): number {
    return this.#usedBytes;
  }

  /** Returns false, and takes nothing, if too little is left. A negative amount gives bytes back. */
  take(bytes: number): boolean {
    if (this.#usedBytes + bytes > this.#maxBytes) return false;
    if (this.#parent && !this.#parent.take(bytes)) return false;
    this.#usedBytes += bytes;
    return true;
  }
}

/** Ends the script if a single value has grown too large. */
export function checkSize(bytes: number, maxBytes = maxValueBytes): void {
  if (bytes > maxBytes) throw new FatalError('out of memory');
}

/** Returns the memory that a list of strings counts for. */
export function sizeOf(items: readonly string[]): number {
  return items.reduce((sum, item) => sum + item.length + itemBytes, 0);
}
