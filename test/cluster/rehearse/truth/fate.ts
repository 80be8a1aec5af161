import type { Forecast } from '@wherry/rehearsal/report';

export type Fate = Pick<Forecast, 'verdict' | 'recovers' | 'awaySeconds' | 'degradedSeconds'>;

/** The number of serving pods from a moment on. */
export interface Sample {
  readonly atMs: number;
  readonly count: number;
}

/** Judges the samples of a workload or Service. A DaemonSet needs one pod less after a loss, unless it had only one. */
export function fateOf(samples: readonly Sample[], needsOneLess: boolean): Fate {
  const counts = samples.map(({ count }) => count);
  const needed = needsOneLess ? Math.max(1, counts[0]! - 1) : counts[0]!;
  const lowest = Math.min(...counts);
  const last = counts.at(-1)!;
  if (lowest >= needed) return { verdict: 'unaffected', recovers: true };
  if (last === 0) return { verdict: 'away-for-good', recovers: false };
  const recovers = last >= needed;
  const degradedSeconds = recovers ? secondsBelow(samples, needed) : undefined;
  if (lowest > 0) return { verdict: 'degraded', recovers, degradedSeconds };
  return { verdict: 'away', recovers, awaySeconds: secondsBelow(samples, 1), degradedSeconds };
}

export function fateOfCronJob(canRun: boolean): Fate {
  return { verdict: canRun ? 'unaffected' : 'away-for-good', recovers: canRun };
}

function secondsBelow(samples: readonly Sample[], needed: number): number {
  const spansMs = samples.map(({ atMs, count }, index) => (count < needed ? samples[index + 1]!.atMs - atMs : 0));
  return Math.round(spansMs.reduce((sum, spanMs) => sum + spanMs) / 1_000);
}
