/** Thrown if something that the kubelet builds for a pod exceeds its SizeBudget. */
export class TooLargeError extends Error {}

/** Limits the data that is built from the spec of a pod, in which references can repeat a large value many times. */
export class SizeBudget {
  readonly #message: string;
  #left: number;

  /** @param subject name of the data in the error message, in the plural */
  constructor(subject: string, mebibytes: number) {
    this.#message = `${subject} exceed ${mebibytes} MiB`;
    this.#left = mebibytes * 2 ** 20;
  }

  /** @throws {TooLargeError} if the limit is exceeded */
  spend(length: number): void {
    this.#left -= length;
    if (this.#left < 0) throw new TooLargeError(this.#message);
  }
}
