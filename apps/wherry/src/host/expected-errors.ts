/** Returns undefined if a system call fails with one of the codes. Other errors are thrown. */
export function unlessFailing<T>(expectedCodes: readonly string[], work: () => T): T | undefined {
  try {
    return work();
  } catch (error) {
    if (expectedCodes.includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}

/** Like `unlessFailing`, for a call without a result. */
export function succeeds(expectedCodes: readonly string[], work: () => void): boolean {
  const isDone = unlessFailing(expectedCodes, () => {
    work();
    return true;
  });
  return isDone === true;
}
