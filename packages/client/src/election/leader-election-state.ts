import type { LeaseSpec } from '@wherry/api';
import { formatMicroTime } from '../clock.ts';

/**
 * The Lease as a candidate saw it last. The clocks of other candidates are not trusted. A Lease has expired if it has
 * not changed for the lease duration, measured with the monotonic clock of this candidate.
 */
export interface ObservedLease {
  readonly holder: string;
  readonly durationMs: number;
  /** Serialized fields of the Lease, to detect changes. */
  readonly record: string;
  /** Time at which the candidate first saw this record. */
  readonly sinceMs: number;
}

export function observeLease(
  previous: ObservedLease | undefined,
  lease: LeaseSpec | undefined,
  nowMs: number,
): ObservedLease {
  const record = JSON.stringify([lease?.holderIdentity, lease?.renewTime, lease?.acquireTime, lease?.leaseTransitions]);
  if (previous?.record === record) return previous;
  const durationMs = (lease?.leaseDurationSeconds ?? 0) * 1000;
  return { holder: lease?.holderIdentity ?? '', durationMs, record, sinceMs: nowMs };
}

export function mayAcquire(observed: ObservedLease, identity: string, nowMs: number): boolean {
  if (observed.holder === '' || observed.holder === identity) return true;
  return nowMs >= observed.sinceMs + observed.durationMs;
}

/** Returns the spec with which a candidate acquires or renews the Lease. */
export function claimLease(
  old: LeaseSpec | undefined,
  identity: string,
  leaseDurationMs: number,
  wallMs: number,
): LeaseSpec {
  const now = formatMicroTime(wallMs);
  const renewed = old?.holderIdentity === identity;
  const transitions = old?.leaseTransitions ?? 0;
  return {
    holderIdentity: identity,
    leaseDurationSeconds: Math.round(leaseDurationMs / 1000),
    acquireTime: renewed ? (old.acquireTime ?? now) : now,
    renewTime: now,
    leaseTransitions: renewed || old === undefined ? transitions : transitions + 1,
  };
}

/** Returns the spec of a Lease without a holder, which another candidate can acquire without waiting. */
export function releaseLease(old: LeaseSpec, wallMs: number): LeaseSpec {
  const now = formatMicroTime(wallMs);
  return {
    holderIdentity: '',
    leaseDurationSeconds: 1,
    acquireTime: now,
    renewTime: now,
    leaseTransitions: old.leaseTransitions,
  };
}
