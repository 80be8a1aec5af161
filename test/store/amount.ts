import { isSoak } from '../harness/soak.ts';

/** A few rounds show that something works. With WHERRY_SOAK=1, there are enough rounds to find rare failures. */
export function rounds(fault: string): number {
  if (fault.startsWith('kill')) return isSoak ? 50 : 2;
  return isSoak ? 10 : 1;
}

/** Additional duration of a fault after the clients have continued, so that the member falls behind. */
export const settleMs = 500;

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[sorted.length >> 1] ?? Number.NaN;
}

/** Number of lists for each of the concurrent clients. */
export const listRounds: number = isSoak ? 20 : 3;

/** Number of rounds of all five faults while pods run; with WHERRY_SOAK=1 fifty faults in total. */
export const turns: number = isSoak ? 10 : 1;
