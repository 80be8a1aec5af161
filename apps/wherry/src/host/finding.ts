import type { Finding } from '../checks/facts/host-facts.ts';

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

export function asWarning(found: Finding): Finding {
  return { ...found, fatal: false };
}
