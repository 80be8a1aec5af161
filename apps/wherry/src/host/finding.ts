/** Result of one check of a host. */
export interface Finding {
  /** Short name of the check for tables, such as `root`, `Docker` or `port 6443`. */
  check: string;
  ok: boolean;
  /** Detected value, which is also shown if the check succeeds. */
  found?: string | undefined;
  problem?: string | undefined;
  /** Suggested fix, as a command if possible. */
  remedy?: string | undefined;
  /** Whether a cluster cannot work on this host until the problem is fixed. */
  fatal: boolean;
  /** Set if the other hosts would find the same, so that only one of them sends a notification. */
  isAboutCluster?: true;
}

export const onlyRootMessage = 'not checked: only root can see this';

interface FindingDetails {
  found?: string;
  fatal?: boolean;
  problem?: string;
  remedy?: string;
}

/** Returns the result of a check, with the details that apply to it. */
export function finding(check: string, ok: boolean, details: FindingDetails): Finding {
  const { found, fatal = false, problem, remedy } = details;
  return ok ? { check, ok, found, fatal } : { check, ok, fatal, problem, remedy };
}

export function aboutCluster(found: Finding): Finding {
  return { ...found, isAboutCluster: true };
}

export function asWarning(found: Finding): Finding {
  return { ...found, fatal: false };
}
