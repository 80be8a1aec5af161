type Task<T> = (signal: AbortSignal) => Promise<T>;

/** Runs two tasks at once. The first error aborts the other task, and is thrown when both have ended. */
export async function together<A, B>(outer: AbortSignal, first: Task<A>, second: Task<B>): Promise<[A, B]> {
  const failure = new AbortController();
  const signal = AbortSignal.any([outer, failure.signal]);
  const running = [first(signal), second(signal)] as const;
  try {
    return await Promise.all(running);
  } catch (error) {
    failure.abort(error);
    await Promise.allSettled(running);
    throw error;
  }
}
