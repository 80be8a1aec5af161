/** Difference between the clock of another machine and the clock of this host, with its maximum error. */
export interface ClockDifference {
  source: string;
  aheadMs: number;
  uncertaintyMs: number;
}

export interface UnknownClock {
  source: string;
  problem: string;
}

const secondMs = 1_000;

/**
 * Compares a server's clock with the clock of this host, by the Date header of a response. The header has a resolution
 * of one second, and was written between the request and the response.
 */
export function compareClock(
  date: unknown,
  requestedAt: number,
  respondedAt: number,
): Omit<ClockDifference, 'source'> | undefined {
  const at = typeof date === 'string' ? Date.parse(date) : Number.NaN;
  if (Number.isNaN(at)) return undefined;
  const aheadMs = at + secondMs / 2 - (requestedAt + respondedAt) / 2;
  return { aheadMs, uncertaintyMs: (secondMs + respondedAt - requestedAt) / 2 };
}
