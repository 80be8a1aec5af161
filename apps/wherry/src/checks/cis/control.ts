import type { CisFacts } from './facts.ts';

/** Result of a control of the CIS Kubernetes Benchmark. */
export type ControlVerdict =
  | { readonly status: 'pass'; readonly found: string }
  | { readonly status: 'fail'; readonly problem: string; readonly remedy: string }
  | { readonly status: 'not applicable'; readonly reason: string };

export interface CisControl {
  /** Number of the control in the CIS Kubernetes Benchmark, such as `1.2.3`. */
  readonly id: string;
  readonly title: string;
  check(facts: CisFacts): ControlVerdict;
}

export type ControlCheck = CisControl['check'];

/** Creates controls from a table with their numbers, titles and checks. */
export function createControls(
  table: readonly (readonly [id: string, title: string, check: ControlCheck])[],
): CisControl[] {
  return table.map(([id, title, check]) => ({ id, title, check }));
}

export function pass(found: string): ControlVerdict {
  return { status: 'pass', found };
}

export function fail(problem: string, remedy: string): ControlVerdict {
  return { status: 'fail', problem, remedy };
}

export function notApplicable(reason: string): ControlVerdict {
  return { status: 'not applicable', reason };
}

/** Creates a check that always passes, because Wherry has no setting that could violate the control. */
export function alwaysPass(found: string): ControlCheck {
  return () => pass(found);
}

export function neverApplicable(reason: string): ControlCheck {
  return () => notApplicable(reason);
}

const maxNames = 3;

/** Returns the first three names, and the number of further ones. */
export function listNames(names: readonly string[]): string {
  const distinct = [...new Set(names)];
  const more = distinct.length - maxNames;
  return `${distinct.slice(0, maxNames).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}
