import type { Forecast, Scenario } from '@wherry/rehearsal/report';
import type { Fate } from './fate.ts';
import { keyOf, type Truth } from './observer.ts';

export interface Comparison {
  readonly action: Scenario['action'];
  /** The observed verdicts of workloads and Services, without the assumed ones. */
  readonly verdicts: readonly string[];
  readonly disagreements: readonly string[];
  /** For each workload that comes back: the time for which it is away, or else degraded. */
  readonly times: readonly { readonly key: string; readonly forecastSeconds: number; readonly trueSeconds: number }[];
}

/** Compares everything but the times. An object that only one side knows is a disagreement too. */
export function compare(scenario: Scenario, truth: Truth): Comparison {
  const forecasts = new Map(scenario.forecasts.map((forecast) => [keyOfEntry(forecast), forecast]));
  const disagreements: string[] = [];
  const check = (subject: string, forecast: string, expected: string): void => {
    if (forecast !== expected) disagreements.push(`${subject}: forecast ${forecast}; expected ${expected}`);
  };
  const fates = new Map([...truth.fates, ...(truth.assumed ?? [])]);
  for (const key of new Set([...fates.keys(), ...forecasts.keys()])) {
    check(key, describeFate(forecasts.get(key)), describeFate(fates.get(key)));
  }
  check('preempted pods', listOf(scenario.preempted.map(keyOfEntry)), listOf(truth.preempted));
  check('blockers', listOf(scenario.blockers.map(keyOfEntry)), listOf(truth.blockers));
  const times = [...truth.fates].flatMap(([key, fate]) => {
    const field = fate.verdict === 'away' ? 'awaySeconds' : 'degradedSeconds';
    const forecastSeconds = forecasts.get(key)?.[field];
    const trueSeconds = fate[field];
    if (key.startsWith('Service/') || forecastSeconds === undefined || trueSeconds === undefined) return [];
    return [{ key, forecastSeconds, trueSeconds }];
  });
  const verdicts = [...truth.fates.values()].map(({ verdict }) => verdict);
  return { action: scenario.action, verdicts, disagreements, times };
}

/** Returns the numbers of observed verdicts and disagreements, and the differences in time. */
export function summarize(comparisons: readonly Comparison[]): string {
  const lines: string[] = [];
  for (const [action, group] of Map.groupBy(comparisons, (comparison) => comparison.action)) {
    const byVerdict = Map.groupBy(
      group.flatMap(({ verdicts }) => verdicts),
      String,
    );
    const counts = [...byVerdict].map(([verdict, all]) => `${all.length} ${verdict}`);
    const wrong = group.flatMap(({ disagreements }) => disagreements);
    lines.push(`${action}: ${group.length} scenarios; ${counts.join(', ')}; ${wrong.length} disagreements`);
    const times = group.flatMap((comparison) => comparison.times);
    if (times.length === 0) continue;
    lines.push(
      ...times.map((time) => `  ${time.key}: forecast ${time.forecastSeconds} s, observed ${time.trueSeconds} s`),
    );
    const errors = times.map((time) => time.forecastSeconds - time.trueSeconds).toSorted((a, b) => a - b);
    const median = errors[Math.floor(errors.length / 2)];
    lines.push(`  forecast minus observed: median ${median} s, from ${errors[0]} s to ${errors.at(-1)} s`);
  }
  return lines.join('\n');
}

function keyOfEntry({ object }: Pick<Forecast, 'object'>): string {
  return keyOf(object.kind, object);
}

function describeFate(fate: Fate | undefined): string {
  if (fate === undefined) return 'nothing';
  return `${fate.verdict} and ${fate.recovers ? 'recovers' : 'does not recover'}`;
}

function listOf(keys: readonly string[]): string {
  return keys.toSorted().join(', ') || 'none';
}
