const maxRevision = 2n ** 63n - 1n;

/** Parses a revision number. As in upstream, it is a 64-bit integer, and any other text counts as 0. */
export function parseRevision(text: string | undefined): bigint {
  const revision = text !== undefined && /^[+-]?\d{1,19}$/.test(text) ? BigInt(text) : 0n;
  return revision === BigInt.asIntN(64, revision) ? revision : 0n;
}

/** Returns the number after a revision. The largest one is kept, because a larger one could not be read again. */
export function nextRevision(revision: bigint): bigint {
  return revision < maxRevision ? revision + 1n : maxRevision;
}

export function compareRevisions(a: bigint, b: bigint): number {
  return Number(a - b);
}
