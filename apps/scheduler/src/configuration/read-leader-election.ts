import { fieldInvalid, type FieldError } from '@wherry/apimachinery';
import { mustParseDuration } from '@wherry/basics';
import type { LeaderElectionConfiguration } from './schema.ts';

/**
 * The settings for leader election in the configuration file, under the names of the daemon's flags. Missing fields are
 * not set.
 */
export interface LeaderElectionFlags {
  leaderElect?: boolean;
  leaderElectLeaseDuration?: number;
  leaderElectRenewDeadline?: number;
  leaderElectRetryPeriod?: number;
  leaderElectResourceName?: string;
  leaderElectResourceNamespace?: string;
}

export function readLeaderElection(object: LeaderElectionConfiguration, errors: FieldError[]): LeaderElectionFlags {
  const { leaderElect, leaseDuration, renewDeadline, retryPeriod, resourceLock, resourceName, resourceNamespace } =
    object;
  const flags: LeaderElectionFlags = {};
  const duration = (name: string, text: string | undefined): number | undefined =>
    text === undefined ? undefined : readPositiveDuration(`leaderElection.${name}`, text, errors);
  if (leaderElect !== undefined) flags.leaderElect = leaderElect;
  const leaseMs = duration('leaseDuration', leaseDuration);
  const renewMs = duration('renewDeadline', renewDeadline);
  const retryMs = duration('retryPeriod', retryPeriod);
  if (leaseMs !== undefined) flags.leaderElectLeaseDuration = leaseMs;
  if (renewMs !== undefined) flags.leaderElectRenewDeadline = renewMs;
  if (retryMs !== undefined) flags.leaderElectRetryPeriod = retryMs;
  if (resourceName) flags.leaderElectResourceName = resourceName;
  if (resourceNamespace) flags.leaderElectResourceNamespace = resourceNamespace;
  if (leaderElect === false) return flags;
  if ((leaseMs ?? 15_000) <= (renewMs ?? 10_000))
    errors.push(
      fieldInvalid('leaderElection.leaseDuration', leaseDuration ?? '15s', 'must be greater than `RenewDeadline`'),
    );
  if ((renewMs ?? 10_000) <= (retryMs ?? 2_000))
    errors.push(
      fieldInvalid('leaderElection.renewDeadline', renewDeadline ?? '10s', 'must be greater than `RetryPeriod`'),
    );
  if (resourceLock && resourceLock !== 'leases')
    errors.push(fieldInvalid('leaderElection.resourceLock', resourceLock, 'resourceLock value must be "leases"'));
  return flags;
}

/** Parses a duration in Go's format. Adds an error and returns undefined if it is invalid or not positive. */
export function readPositiveDuration(path: string, text: string, errors: FieldError[]): number | undefined {
  try {
    const milliseconds = mustParseDuration(text);
    if (milliseconds > 0) return milliseconds;
    errors.push(fieldInvalid(path, text, 'must be greater than zero'));
  } catch (error) {
    errors.push(fieldInvalid(path, text, (error as Error).message));
  }
  return undefined;
}
