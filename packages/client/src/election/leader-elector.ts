import { isConflict, isNotFound } from '@wherry/apimachinery';
import { leases, type Lease } from '@wherry/api';
import { pause, systemClock, type Clock } from '../clock.ts';
import { deadline } from '../deadline.ts';
import { claimLease, mayAcquire, observeLease, releaseLease, type ObservedLease } from './leader-election-state.ts';
import { LeaseWatch } from './lease-watch.ts';
import {
  hasRivalMark,
  isLong,
  longTimes,
  needsRivalMark,
  shortTimes,
  specForSlot,
  withRivalMark,
  withSlot,
  type LeaseTimes,
  type Slot,
} from './long-lease.ts';
import type { ResourceClient } from '../rest/resource-client.ts';
import type { RestClient } from '../rest/rest-client.ts';

export interface LeaderElectorOptions {
  readonly client: RestClient;
  readonly lease: { readonly namespace: string; readonly name: string };
  /** Unique name of this candidate, for example the host name with a random suffix. */
  readonly identity: string;
  readonly leaseDurationMs?: number | undefined;
  readonly renewDeadlineMs?: number | undefined;
  readonly retryPeriodMs?: number | undefined;
  /**
   * Whether to watch the Lease and renew it less often. Without the verbs list and watch, the candidate reports errors
   * and polls. It has no effect if one of the three times is given.
   */
  readonly isQuiet?: boolean | undefined;
  /** Allows a quiet leader to write a long Lease. */
  readonly slot?: Slot | undefined;
  /** Clock for renewals and for the age of Leases. Request timeouts always use the system clock. */
  readonly clock?: Clock | undefined;
  /**
   * Runs the work of the leader.
   * @param signal aborts when leadership is lost or the elector is stopped
   * @param tenure aborts when the elector is stopped, or finds that the Lease is no longer its own or comes from a
   *   backup. A leader that only could not reach the apiserver gets the same signal again. No other leader has worked
   *   since, so it can keep its state.
   */
  onStartedLeading(signal: AbortSignal, tenure: AbortSignal): Promise<void>;
  /**
   * Called after the work has ended. `lost` is true if this candidate could not renew the Lease, so that another
   * candidate may already be the leader.
   */
  onStoppedLeading(lost: boolean): void;
  readonly onNewLeader?: ((identity: string) => void) | undefined;
  readonly onError?: ((error: unknown) => void) | undefined;
}

/** Elects a leader among several candidates with a Lease, like client-go's leaderelection. */
export class LeaderElector {
  readonly #options: LeaderElectorOptions;
  readonly #leases: ResourceClient<Lease>;
  readonly #isQuiet: boolean;
  /** The times of all Leases but long ones. */
  readonly #times: LeaseTimes;
  readonly #retryPeriodMs: number;
  readonly #clock: Clock;
  #watch: LeaseWatch | undefined;
  /** The Lease from the last read or write, and never from the watch. */
  #lease: Lease | undefined;
  #observed: ObservedLease | undefined;
  #reportedLeader = '';
  #tenure: AbortController | undefined;
  /** The last successful write. Its times count from the request, because rivals may see it before the response. */
  #written = { sentMs: 0, times: shortTimes };
  #isWorking = false;

  /** Creates a candidate. @throws {Error} if the durations would allow two leaders at the same time */
  constructor(options: LeaderElectorOptions) {
    this.#options = options;
    this.#leases = options.client.resource(leases);
    const { leaseDurationMs, renewDeadlineMs, retryPeriodMs } = options;
    checkElectionTimes(leaseDurationMs, renewDeadlineMs, retryPeriodMs);
    this.#isQuiet = options.isQuiet === true && (leaseDurationMs ?? renewDeadlineMs ?? retryPeriodMs) === undefined;
    this.#retryPeriodMs = retryPeriodMs ?? defaultRetryPeriodMs;
    const givenTimes = {
      durationMs: leaseDurationMs ?? defaultDurationMs,
      renewDeadlineMs: renewDeadlineMs ?? defaultRenewDeadlineMs,
      renewPeriodMs: this.#retryPeriodMs,
    };
    this.#times = this.#isQuiet ? shortTimes : givenTimes;
    this.#clock = options.clock ?? systemClock;
  }

  get isLeader(): boolean {
    return this.#lease?.spec.holderIdentity === this.#options.identity;
  }

  /** Upstream's health check `leaderElection`: it fails if the work of a leader continues long after its Lease has expired. */
  checkHealth(): true | string {
    const { sentMs, times } = this.#written;
    if (!this.#isWorking || this.#clock.monotonicMs() <= sentMs + times.durationMs + maxOverrunMs) return true;
    return `failed election to renew leadership on lease ${this.#options.lease.name}`;
  }

  /** Waits for leadership and leads. Returns when leadership is lost or the signal aborts, and can be called again. */
  async run(signal: AbortSignal): Promise<void> {
    const { client, lease, onError } = this.#options;
    if (this.#isQuiet) this.#watch = new LeaseWatch(client, lease, onError);
    const ended = new AbortController();
    await Promise.all([this.#watch?.run(ended.signal), this.#runTerm(signal).finally(() => ended.abort())]);
  }

  async #runTerm(signal: AbortSignal): Promise<void> {
    if (!(await this.#acquire(signal))) return this.#endTenure();
    this.#isWorking = true;
    this.#tenure ??= new AbortController();
    const leadership = new AbortController();
    let failure: unknown;
    const work = this.#options
      .onStartedLeading(leadership.signal, this.#tenure.signal)
      .catch((error: unknown) => {
        // Work that is aborted usually rejects with the abort reason, which is no failure.
        if (!leadership.signal.aborted || error !== leadership.signal.reason)
          failure = error ?? new Error('the leader failed');
      })
      .finally(() => leadership.abort());
    const lost = await this.#renew(signal, leadership.signal);
    leadership.abort();
    await work;
    this.#isWorking = false;
    if (!lost) {
      this.#endTenure();
      await this.#releaseLease();
    }
    this.#options.onStoppedLeading(lost);
    if (failure !== undefined) throw failure;
  }

  async #acquire(signal: AbortSignal): Promise<boolean> {
    while (!signal.aborted) {
      if (await this.#tryAcquireOrRenew(signal, this.#times.renewDeadlineMs)) return true;
      await this.#standBy(signal);
    }
    return false;
  }

  /** Waits for the next attempt to acquire the Lease. With a working watch, that is the moment at which it expires. */
  async #standBy(signal: AbortSignal): Promise<void> {
    const watch = this.#watch;
    const pollPeriodMs = this.#retryPeriodMs * (1 + Math.random() * 1.2);
    // If the Lease is free, the last attempt has failed, and must not be repeated at once.
    if (watch === undefined || this.#timeToExpiryMs() <= 0) return pause(this.#clock, pollPeriodMs, signal);
    const pollAtMs = this.#clock.monotonicMs() + pollPeriodMs;
    while (!signal.aborted) {
      const mustPoll = !watch.isWatching || needsRivalMark(watch.lease);
      const waitMs = Math.min(this.#timeToExpiryMs(), mustPoll ? pollAtMs - this.#clock.monotonicMs() : Infinity);
      if (waitMs <= 0) return;
      const news = await watch.next(this.#clock, waitMs, signal);
      if (news === 'gap') return;
      if (news === 'change') this.#observe(watch.lease);
      this.#reportNewLeader();
    }
  }

  #timeToExpiryMs(): number {
    const observed = this.#observed;
    const nowMs = this.#clock.monotonicMs();
    if (observed === undefined || mayAcquire(observed, this.#options.identity, nowMs)) return 0;
    return observed.sinceMs + observed.durationMs - nowMs;
  }

  /**
   * Renews the Lease until leadership ends. @returns true if leadership was lost, false if the work ended or the
   * elector was stopped
   */
  async #renew(signal: AbortSignal, workSignal: AbortSignal): Promise<boolean> {
    const stop = AbortSignal.any([signal, workSignal]);
    const retryPeriodMs = this.#isQuiet ? quietRetryPeriodMs : this.#retryPeriodMs;
    for (;;) {
      const { sentMs, times } = this.#written;
      await this.#waitForRenewal(sentMs + times.renewPeriodMs, stop);
      let startMs = this.#clock.monotonicMs();
      // A write may shorten a long Lease even if its response is lost.
      const deadlineMs = Math.min(sentMs + times.renewDeadlineMs, startMs + this.#times.renewDeadlineMs);
      while (!stop.aborted && !(await this.#tryAcquireOrRenew(signal, deadlineMs - startMs))) {
        if (!signal.aborted && (!this.#tenure || this.#clock.monotonicMs() >= deadlineMs)) return true;
        await this.#pauseUntil(Math.min(startMs + retryPeriodMs, deadlineMs), stop);
        startMs = this.#clock.monotonicMs();
      }
      if (stop.aborted) return false;
    }
  }

  /** Waits until `dueMs`, or until the Lease may be lost or too long. */
  async #waitForRenewal(dueMs: number, signal: AbortSignal): Promise<void> {
    const watch = this.#watch;
    if (watch === undefined) return this.#pauseUntil(dueMs, signal);
    while ((await watch.next(this.#clock, Math.max(dueMs - this.#clock.monotonicMs(), 0), signal)) === 'change') {
      const { lease } = watch;
      if (lease?.spec.holderIdentity !== this.#options.identity) return;
      if ((isLong(lease) && hasRivalMark(lease)) || this.#clock.monotonicMs() >= dueMs) return;
    }
  }

  #pauseUntil(dueMs: number, signal: AbortSignal): Promise<void> {
    return pause(this.#clock, Math.max(dueMs - this.#clock.monotonicMs(), 0), signal);
  }

  async #tryAcquireOrRenew(signal: AbortSignal, timeoutMs: number): Promise<boolean> {
    try {
      return await this.#claimLease(signal, Math.max(1, timeoutMs));
    } catch (error) {
      if (!signal.aborted) this.#options.onError?.(error);
      return false;
    } finally {
      this.#reportNewLeader();
    }
  }

  async #claimLease(caller: AbortSignal, timeoutMs: number): Promise<boolean> {
    const limit = deadline(caller, timeoutMs, () => new Error('the lease could not be renewed in time'));
    const { signal } = limit;
    try {
      // A leader updates the Lease that it wrote last, without reading it again. If another candidate has changed the
      // Lease, the apiserver answers with a conflict.
      if (this.isLeader && this.#lease !== undefined) {
        const renewed = await this.#update(this.#lease, signal).catch((error: unknown) => {
          if (signal.aborted) throw error;
          return undefined;
        });
        if (renewed !== undefined) return true;
      }
      const current = await this.#get(signal);
      this.#observe(current);
      const isRestored = isRenewedEarlier(current, this.#lease);
      this.#lease = current;
      if (isRestored && this.#tenure !== undefined) {
        // The state of the leader describes writes that the cluster no longer has.
        this.#endTenure();
        return false;
      }
      if (!this.isLeader) this.#endTenure();
      if (current !== undefined && this.#timeToExpiryMs() > 0) {
        if (needsRivalMark(current)) await this.#leases.update(withRivalMark(current), { signal });
        return false;
      }
      await (current === undefined ? this.#create(signal) : this.#update(current, signal));
      return true;
    } finally {
      limit.done();
    }
  }

  async #get(signal: AbortSignal): Promise<Lease | undefined> {
    const { namespace, name } = this.#options.lease;
    try {
      return await this.#leases.get(name, { namespace, signal });
    } catch (error) {
      if (isNotFound(error)) return undefined;
      throw error;
    }
  }

  #create(signal: AbortSignal): Promise<Lease> {
    const spec = claimLease(undefined, this.#options.identity, this.#times.durationMs, this.#clock.epochMs());
    const lease = { metadata: { ...this.#options.lease }, spec };
    return this.#write(this.#times, () => this.#leases.create(lease, { signal }));
  }

  #update(old: Lease, signal: AbortSignal): Promise<Lease> {
    const { identity, slot } = this.#options;
    // Without a watch, the leader would not notice the mark of a rival.
    const isAlone = this.isLeader && this.#watch?.isWatching && slot?.isAlone() && !hasRivalMark(old);
    const times = isAlone ? longTimes : this.#times;
    const spec = claimLease(old.spec, identity, times.durationMs, this.#clock.epochMs());
    const lease = withSlot({ ...old, spec: { ...old.spec, ...spec } }, isAlone ? slot : undefined);
    return this.#write(times, () => this.#leases.update(lease, { signal }));
  }

  async #write(times: LeaseTimes, send: () => Promise<Lease>): Promise<Lease> {
    const sentMs = this.#clock.monotonicMs();
    const lease = await send();
    this.#written = { sentMs, times };
    this.#lease = lease;
    this.#observe(lease);
    return lease;
  }

  #observe(lease: Lease | undefined): void {
    const spec = lease && specForSlot(lease, this.#options.slot);
    this.#observed = observeLease(this.#observed, spec, this.#clock.monotonicMs());
  }

  async #releaseLease(): Promise<void> {
    if (!this.isLeader) return;
    const signal = AbortSignal.timeout(releaseTimeoutMs);
    try {
      for (;;) {
        // The Lease is read again each time, because a renewal sent before the stop may still change it.
        const lease = await this.#get(signal);
        if (lease?.spec.holderIdentity !== this.#options.identity) return;
        const released = { ...lease, spec: releaseLease(lease.spec, this.#clock.epochMs()) };
        const done = await this.#leases.update(released, { signal }).catch((error: unknown) => {
          if (!isConflict(error)) throw error;
        });
        if (done) return;
      }
    } catch (error) {
      this.#options.onError?.(error);
    }
  }

  #endTenure(): void {
    this.#tenure?.abort();
    this.#tenure = undefined;
  }

  #reportNewLeader(): void {
    const holder = this.#observed?.holder ?? '';
    if (holder === '' || holder === this.#reportedLeader) return;
    this.#reportedLeader = holder;
    this.#options.onNewLeader?.(holder);
  }
}

function isRenewedEarlier(lease: Lease | undefined, than: Lease | undefined): boolean {
  return Date.parse(lease?.spec.renewTime ?? '') < Date.parse(than?.spec.renewTime ?? '');
}

const defaultDurationMs = 15_000;
const defaultRenewDeadlineMs = 10_000;
const defaultRetryPeriodMs = 2_000;
/** A quiet leader starts a renewal later, so it repeats a failed one sooner. */
const quietRetryPeriodMs = 1_000;
const releaseTimeoutMs = 2_000;
/** Time that the work of a leader may need to end after its Lease has expired, as in upstream. */
const maxOverrunMs = 20_000;

/** @throws {Error} with upstream's message if a leader could not renew its Lease in time */
export function checkElectionTimes(
  durationMs: number = defaultDurationMs,
  renewDeadlineMs: number = defaultRenewDeadlineMs,
  retryPeriodMs: number = defaultRetryPeriodMs,
): void {
  if (durationMs <= renewDeadlineMs) throw new Error('leaseDuration must be greater than renewDeadline');
  if (renewDeadlineMs <= retryPeriodMs * 1.2) {
    throw new Error('renewDeadline must be greater than retryPeriod*JitterFactor');
  }
}
