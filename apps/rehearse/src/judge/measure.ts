import type { Forecast } from '@wherry/rehearsal/report';

/** The time in which one pod serves. The change is at 0. */
export interface Span {
  readonly fromMs: number;
  readonly untilMs: number;
}

export type Measure = Pick<
  Forecast,
  'verdict' | 'pods' | 'recovers' | 'awaySeconds' | 'degradedSeconds' | 'failingRequests'
>;

export interface Expectation {
  /** The number of pods that served before the change. */
  readonly before: number;
  /** The number that should serve in the end. */
  readonly wanted: number;
  readonly isRolloutStuck?: boolean;
}

/** Turns the times of the pods of a workload or Service into its verdict. */
export function measure(spans: readonly Span[], { before, wanted, isRolloutStuck }: Expectation): Measure {
  const changes = new Map<number, number>([[0, 0]]);
  const add = (atMs: number, change: number): void => void changes.set(atMs, (changes.get(atMs) ?? 0) + change);
  for (const { fromMs, untilMs } of spans) {
    add(Math.max(0, fromMs), 1);
    if (untilMs < Infinity) add(untilMs, -1);
  }
  // A workload that is scaled up is not degraded while its additional pods start.
  const enough = Math.min(before, wanted);
  const times = [...changes.keys()].toSorted((a, b) => a - b);
  let count = 0;
  let lowest = before;
  let awayMs = 0;
  let degradedMs = 0;
  for (const [index, atMs] of times.entries()) {
    count += changes.get(atMs) ?? 0;
    lowest = Math.min(lowest, count);
    const durationMs = (times[index + 1] ?? atMs) - atMs;
    if (count === 0) awayMs += durationMs;
    if (count < enough) degradedMs += durationMs;
  }
  const pods = { before, lowest, after: count };
  if (count === 0 && before + wanted > 0) return { verdict: 'away-for-good', pods, recovers: false };
  const recovers = count >= wanted && !isRolloutStuck;
  if (recovers && lowest >= enough) return { verdict: 'unaffected', pods, recovers };
  const degradedSeconds = recovers ? Math.round(degradedMs / 1_000) : undefined;
  if (lowest > 0 || before === 0) return { verdict: 'degraded', pods, recovers, degradedSeconds };
  return { verdict: 'away', pods, recovers, awaySeconds: Math.round(awayMs / 1_000), degradedSeconds };
}

/** Returns the verdict of a CronJob or a new Job, which either can run or cannot. */
export function measureRun(succeeds: boolean): Measure {
  return {
    verdict: succeeds ? 'unaffected' : 'away-for-good',
    pods: { before: 0, lowest: 0, after: 0 },
    recovers: succeeds,
  };
}
