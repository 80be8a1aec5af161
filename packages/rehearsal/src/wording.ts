import { humanDuration } from '@wherry/basics/duration';
import type { Forecast, NodeVolume, StoreMajority } from './report.ts';

/** Returns a verdict with its time, such as `away for about 6 min`. */
export function describeVerdict(forecast: Forecast): string {
  const { verdict, recovers, awaySeconds = 0, degradedSeconds = 0, failingRequests } = forecast;
  if (verdict === 'away-for-good') return 'away for good';
  if (verdict === 'away') return `away for ${aboutTime(awaySeconds)}${recovers ? '' : ', then degraded'}`;
  if (verdict !== 'degraded') return verdict;
  const degraded = `degraded for ${recovers ? aboutTime(degradedSeconds) : 'good'}`;
  if (failingRequests === undefined) return degraded;
  return `${degraded}; some requests fail for ${failingRequests.ends ? aboutTime(failingRequests.seconds) : 'good'}`;
}

/** Returns the sentences that explain the verdict `unknown`. */
export function describeUnknown(forecast: Forecast): string {
  const { dependsOn = [], inCopy } = forecast;
  const guess = inCopy ? ` In the copy, it is ${describeVerdict({ ...forecast, verdict: inCopy })}.` : '';
  return `It depends on ${dependsOn.join(', and on ')}.${guess}`;
}

export function describeStore({ members, left, hasMajority }: StoreMajority): string {
  if (hasMajority) return `The store keeps its majority, with ${left} of ${members} members.`;
  const loss = members === 1 ? 'its only member' : `its majority, with ${left} of ${members} members left`;
  const remedy = members < 3 ? ' With three control planes, any one may fail.' : '';
  return `The store loses ${loss}. The API is away, and no pod is replaced.${remedy}`;
}

export function describeBackup({ backup }: NodeVolume): string {
  if (backup === undefined) return 'no backup is known';
  return `the latest backup is ${humanDuration(backup.ageSeconds * 1_000)} old; ${backup.node} saved it as ${backup.file}`;
}

function aboutTime(seconds: number): string {
  if (seconds < 10) return `about ${Math.max(1, seconds)} s`;
  if (seconds < 100) return `about ${Math.round(seconds / 5) * 5} s`;
  return seconds < 7_200 ? `about ${Math.round(seconds / 60)} min` : `about ${Math.round(seconds / 3_600)} h`;
}
