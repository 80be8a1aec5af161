import { setTimeout as sleep } from 'node:timers/promises';
import type { Health, Logger } from '@wherry/daemon';
import type { StoreStatus } from '@wherry/store';

/** The methods of the embedded store that this file uses. */
export interface WatchedMember {
  status(): Pick<StoreStatus, 'leader' | 'term'>;
  linearize(): Promise<void>;
  onLeaderChange(listener: () => void): void;
}

const retryMs = 200;
const logEveryMs = 5_000;
const readinessMs = 2_000;
/**
 * Time without a leader after which the store is reported as unreachable. Several elections fit into this time. If all
 * of them fail, this member is disconnected, or a majority of the members is down.
 */
const leaderlessMs = 5_000;

/**
 * Resolves when this member has a leader and has applied all writes that were acknowledged before. Waits without a
 * limit, because other members may be down, or may still have to add this one.
 */
export async function waitForLeader(member: WatchedMember, log: Logger, signal: AbortSignal): Promise<void> {
  let loggedMs = performance.now();
  for (;;) {
    signal.throwIfAborted();
    try {
      return await member.linearize();
    } catch (error) {
      if (performance.now() - loggedMs > logEveryMs) {
        loggedMs = performance.now();
        log.warn({ reason: (error as Error).message }, 'waiting for a leader of the store');
      }
    }
    await sleep(retryMs, undefined, { signal });
  }
}

/** Observes whether the store has a leader. */
export class LeaderWatch implements Disposable {
  readonly #member: WatchedMember;
  readonly #listeners: ((reachable: boolean) => void)[] = [];
  #reachable = true;
  #leaderlessTimer: NodeJS.Timeout | undefined;
  #known = { leader: 0, term: 0 };
  /** Number of leader changes since the first leader. */
  changes = 0;

  constructor(member: WatchedMember) {
    this.#member = member;
    this.#look();
    member.onLeaderChange(() => this.#look());
  }

  /**
   * Adds a listener. It is called with false when the store has had no leader for several elections, and with true when
   * it has a leader again.
   */
  onReachable(listener: (reachable: boolean) => void): void {
    this.#listeners.push(listener);
  }

  #look(): void {
    const { leader, term } = this.#member.status();
    if (leader === 0) {
      this.#leaderlessTimer ??= setTimeout(() => this.#report(false), leaderlessMs).unref();
      return;
    }
    if (leader !== this.#known.leader || term !== this.#known.term) {
      if (this.#known.leader !== 0) this.changes++;
      this.#known = { leader, term };
    }
    clearTimeout(this.#leaderlessTimer);
    this.#leaderlessTimer = undefined;
    this.#report(true);
  }

  #report(reachable: boolean): void {
    if (reachable === this.#reachable) return;
    this.#reachable = reachable;
    for (const listener of this.#listeners) listener(reachable);
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#leaderlessTimer);
    this.#listeners.length = 0;
  }
}

/**
 * Adds health checks with upstream's names. They do not affect liveness, because a restart of this member would not
 * restore the leader.
 */
export function addStoreChecks(health: Health, member: WatchedMember): void {
  health.addCheck('etcd', () => member.status().leader !== 0 || 'etcdserver: no leader', { live: false });
  health.addCheck(
    'etcd-readiness',
    () => {
      const late = sleep(readinessMs, `no answer within ${readinessMs} ms`, { ref: false });
      return Promise.race([member.linearize().then(() => true as const), late]);
    },
    { live: false },
  );
}
