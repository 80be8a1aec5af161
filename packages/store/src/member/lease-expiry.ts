import type { Clock } from '@wherry/raft';
import type { State } from '../core/state.ts';
import { CheckTimer } from './check-timer.ts';

/** Each check reads all leases, so leases that expire within this time share one. */
const minDelayMs = 500;
/** A TTL can be longer than the longest delay of a timer. */
const maxDelayMs = 60_000;
const revokesPerCheck = 500;

export interface LeaseExpiryConfig {
  /** Returns the current state. */
  state(): State;
  clock: Clock;
  /** Returns the current time of the cluster's clock, or undefined if this member is not the leader. */
  timeMs(): number | undefined;
  /** Proposes to revoke the lease. Resolves on success and on failure, and never rejects. */
  revoke(id: number, expiredByMs: number): Promise<void>;
}

/**
 * Proposes to revoke expired leases, if this member is the leader. The cluster's clock stands still while there is no
 * leader, so a lease may live longer than its TTL but never shorter. A lease that is renewed between the proposal and
 * its application stays alive.
 */
export class LeaseExpiry {
  readonly #config: LeaseExpiryConfig;
  readonly #proposed = new Set<number>();
  readonly #timer: CheckTimer;

  constructor(config: LeaseExpiryConfig) {
    this.#config = config;
    this.#timer = new CheckTimer(config.clock, () => this.#check());
    this.checkSoon();
  }

  /** Must be called when the leader has changed, and when a lease was granted or revoked. */
  checkSoon(): void {
    this.#timer.checkWithin(minDelayMs);
  }

  close(): void {
    this.#timer.close();
  }

  #check(): void {
    const nowMs = this.#config.timeMs();
    if (nowMs === undefined) return;
    let delayMs = maxDelayMs;
    for (const { id, expiresAtMs } of this.#config.state().leases.values()) {
      delayMs = Math.min(delayMs, expiresAtMs - nowMs);
      if (expiresAtMs > nowMs || this.#proposed.has(id)) continue;
      if (this.#proposed.size >= revokesPerCheck) break;
      this.#proposed.add(id);
      void this.#config.revoke(id, nowMs).then(() => this.#proposed.delete(id));
    }
    this.#timer.checkWithin(Math.max(minDelayMs, delayMs));
  }
}
