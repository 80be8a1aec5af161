import { shellWord } from '@wherry/basics';
import type { DaemonName } from '../../config/extra-args.ts';
import type { CisFacts, DaemonFacts } from './facts.ts';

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

export interface FlagRule {
  readonly daemon: DaemonName;
  /** Name of the flag, without dashes. */
  readonly flag: string;
  /** Value that applies if the flag is not set. */
  readonly byDefault: string;
  accepts(value: string, daemon: DaemonFacts): boolean;
  /**
   * Value for the suggested command. If it is empty, the command removes the user's value, so that Wherry's default
   * applies.
   */
  wanted: string | ((value: string) => string);
  /** Returns the reason if the control does not apply to this host. */
  exempt?(daemon: DaemonFacts): string | undefined;
}

/** Creates the check of one flag. It fails if any daemon of this name has a value that is not accepted. */
export function flagCheck(rule: FlagRule): ControlCheck {
  const { daemon, flag, byDefault, accepts, wanted, exempt } = rule;
  return ({ daemons }) => {
    const running = daemons.filter(({ name }) => name === daemon);
    if (running.length === 0) return daemonNotRunning(daemon);
    const reason = exempt?.(running[0] as DaemonFacts);
    if (reason !== undefined) return notApplicable(reason);
    const valueOf = ({ flags }: DaemonFacts): string => flags.get(flag) ?? byDefault;
    const wrong = running.find((one) => !accepts(valueOf(one), one));
    const value = valueOf(wrong ?? (running[0] as DaemonFacts));
    if (wrong === undefined) return pass(describe(flag, value));
    const better = typeof wanted === 'string' ? wanted : wanted(value);
    return fail(
      value === '' ? `${daemon} runs without --${flag}` : `${daemon} runs with --${flag}=${value}`,
      better === ''
        ? `wherry settings unset ${daemon}.${flag}`
        : `wherry settings set ${shellWord(`${daemon}.${flag}=${better}`)}`,
    );
  };
}

/**
 * Creates a check that a flag has a value. Wherry sets the flag by default, so the suggested command removes the user's
 * value.
 */
export function flagIsSet(daemon: DaemonName, flag: string): ControlCheck {
  return flagCheck({ daemon, flag, byDefault: '', accepts: (value) => value !== '', wanted: '' });
}

/** Combines checks that belong to one control. The first failure is reported. */
export function allChecks(...checks: readonly ControlCheck[]): ControlCheck {
  return (facts: CisFacts) => {
    const verdicts = checks.map((check) => check(facts));
    const decisive =
      verdicts.find(({ status }) => status === 'fail') ?? verdicts.find(({ status }) => status === 'not applicable');
    if (decisive !== undefined) return decisive;
    return pass(verdicts.flatMap((verdict) => (verdict.status === 'pass' ? verdict.found : [])).join(', '));
  };
}

export function daemonNotRunning(daemon: DaemonName): ReturnType<ControlCheck> {
  return notApplicable(`${daemon} does not run on this host`);
}

export function splitFlagList(value: string): string[] {
  return value.split(',').filter((item) => item !== '');
}

function describe(flag: string, value: string): string {
  return value === '' ? `no --${flag}` : `--${flag}=${value}`;
}
