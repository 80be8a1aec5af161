/** A few rounds show that something works. With WHERRY_SOAK=1, there are enough rounds to find rare failures. */
const soak = process.env['WHERRY_SOAK'] === '1';

export function rounds(fault: string): number {
  if (fault.startsWith('kill')) return soak ? 50 : 5;
  return soak ? 10 : 2;
}

/** Additional duration of a fault after the clients have continued, so that the member falls behind. */
export const settleMs = 500;

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[sorted.length >> 1] ?? Number.NaN;
}

/** Number of lists for each of the concurrent clients. */
export const listRounds: number = soak ? 20 : 3;

/** Number of rounds of all five faults while pods run; with WHERRY_SOAK=1 fifty faults in total. */
export const turns: number = soak ? 10 : 1;
