import type { Forecast, RehearsalReport, Scenario } from '@wherry/rehearsal/report';

/** The values of --fail-on, from the mildest to the worst. */
export const thresholds = ['degraded', 'away', 'away-for-good'] as const;
export type Threshold = (typeof thresholds)[number];

export const migrationExitCodes = { ready: 0, 'needs-changes': 2, unknown: 3 } as const;

/** Returns 2 for a finding and 3 for an open question, as `check-operator` does. */
export function exitCodeOf(
  { scenarios, notRehearsed }: Pick<RehearsalReport, 'scenarios' | 'notRehearsed'>,
  threshold: Threshold,
): number {
  if (scenarios.some((scenario) => hasFinding(scenario, threshold))) return 2;
  // An outage whose end is unknown may be one for good.
  const isOpen = ({ verdict, unknownRecovery }: Forecast): boolean =>
    verdict === 'unknown' || (verdict === 'away' && unknownRecovery !== undefined);
  return scenarios.some(({ forecasts }) => forecasts.some(isOpen)) || notRehearsed.length > 0 ? 3 : 0;
}

function hasFinding({ action, forecasts, isApiAway, blockers, newProblems }: Scenario, threshold: Threshold): boolean {
  if (blockers.length > 0 || newProblems.length > 0 || isApiAway) return true;
  const failing: readonly string[] = thresholds.slice(thresholds.indexOf(threshold));
  const isStuck = ({ verdict, recovers }: Forecast): boolean =>
    action === 'apply' && verdict !== 'unknown' && !recovers;
  return forecasts.some((forecast) => failing.includes(forecast.verdict) || isStuck(forecast));
}
