/**
 * A computation that can take long. It yields between its steps, and its return value is the result. The apiserver lets
 * other requests run between the steps.
 */
export type Steps<T> = Generator<undefined, T>;

/** Runs all steps without a pause. */
export function runAtOnce<T>(steps: Steps<T>): T {
  for (;;) {
    const { done, value } = steps.next();
    if (done) return value;
  }
}
