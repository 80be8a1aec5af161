import { StorageError } from '../interface/storage.ts';

export interface QuotaSettings {
  /** The maximum size of all change records on disk. */
  bytes: number;
  /** Set if the store must not grow for another reason than its size, such as a lack of memory. */
  exhausted?: string | undefined;
}

/**
 * Decides whether a member proposes a write that adds data. The decision is made before the proposal and is no part of
 * the replicated state, so members with different quotas still apply the same log in the same way.
 */
export class Quota {
  settings: QuotaSettings;
  readonly #maxValueBytes: number;
  readonly #sizeBytes: () => number;

  constructor(limits: { quotaBytes: number; maxValueBytes: number }, sizeBytes: () => number) {
    this.settings = { bytes: limits.quotaBytes };
    this.#maxValueBytes = limits.maxValueBytes;
    this.#sizeBytes = sizeBytes;
  }

  /** True if the largest value no longer fits. Small values are then refused too, so that a full store is evident. */
  get isFull(): boolean {
    const { bytes, exhausted } = this.settings;
    return exhausted !== undefined || this.#sizeBytes() + Math.min(this.#maxValueBytes, bytes / 10) > bytes;
  }

  /** Throws StorageError `no-space` if the store is full, or if `addedBytes` do not fit. */
  check(addedBytes: number): void {
    const { bytes, exhausted } = this.settings;
    if (!this.isFull && this.#sizeBytes() + addedBytes <= bytes) return;
    throw new StorageError('no-space', exhausted ?? `database space exceeded: the quota is ${bytes} bytes`);
  }
}
