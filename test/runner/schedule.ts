import type { Suite } from '../suites.ts';

/** Orders a whole level so that no long suite is left for the end. Those that run alone come first, and wait for none. */
export function longestFirst<T extends Suite>(suites: readonly T[]): T[] {
  const byMinutes = suites.toSorted((a, b) => b.minutes - a.minutes);
  return [...byMinutes.filter(({ alone }) => alone), ...byMinutes.filter(({ alone }) => !alone)];
}

/** Up to `jobs` suites run at once. With several jobs, there is room for one more if one of them mostly waits. */
export function canStart(suite: Suite, running: readonly Suite[], jobs: number): boolean {
  if (running.length === 0) return true;
  // Two parts of one suite would write the same log and report.
  if (running.some(({ name }) => name === suite.name)) return false;
  const together = [...running, suite];
  if (together.some(({ alone }) => alone)) return false;
  const hasExtraJob = jobs > 1 && together.some(({ mostlyWaits }) => mostlyWaits);
  return together.length <= (hasExtraJob ? jobs + 1 : jobs);
}
