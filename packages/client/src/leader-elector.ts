import { isConflict, isNotFound } from '@wherry/apimachinery';
import { leases, type Lease } from '@wherry/api';
import { pause, systemClock, type Clock } from './clock.ts';
import { deadline } from './deadline.ts';
import { claimLease, mayAcquire, observeLease, releaseLease, type ObservedLease } from './leader-election-state.ts';
import type { ResourceClient } from './rest/resource-client.ts';
import type { RestClient } from './rest/rest-client.ts';

export interface LeaderElectorOptions {
  readonly client: RestClient;
  readonly lease: { readonly namespace: string; readonly name: string };
  /** Unique name of this candidate, for example the host name with a random suffix. */
  readonly identity: string;
  readonly leaseDurationMs?: number | undefined;
  readonly renewDeadlineMs?: number | undefined;
  readonly retryPeriodMs?: number | undefined;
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
  readonly #durationMs: number;
  readonly #renewDeadlineMs: number;
  readonly #retryPeriodMs: number;
  readonly #clock: Clock;
  #lease: Lease | undefined;
  #observed: ObservedLease | undefined;
  #reportedLeader = '';
  #tenure: AbortController | undefined;
  /** Time of the last renewal while the work of a leader runs. */
  #renewedMs: number | undefined;

  /** Creates a candidate. @throws {Error} if the durations would allow two leaders at the same time */
  constructor(options: LeaderElectorOptions) {
    this.#options = options;
    this.#leases = options.client.resource(leases);
    this.#durationMs = options.leaseDurationMs ?? 15_000;
    this.#renewDeadlineMs = options.renewDeadlineMs ?? 10_000;
    this.#retryPeriodMs = options.retryPeriodMs ?? 2_000;
    this.#clock = options.clock ?? systemClock;
    checkElectionTimes(this.#durationMs, this.#renewDeadlineMs, this.#retryPeriodMs);
  }

  get isLeader(): boolean {
    return this.#observed?.holder === this.#options.identity;
  }

  /** Upstream's health check `leaderElection`: it fails if the work of a leader continues long after its Lease has expired. */
  checkHealth(): true | string {
    const sinceMs = this.#clock.monotonicMs() - (this.#renewedMs ?? Infinity);
    return (
      sinceMs <= this.#durationMs + maxOverrunMs ||
      `failed election to renew leadership on lease ${this.#options.lease.name}`
    );
  }

  /** Waits for leadership and leads. Returns when leadership is lost or the signal aborts, and can be called again. */
  async run(signal: AbortSignal): Promise<void> {
    if (!(await this.#acquire(signal))) return this.#endTenure();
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
    this.#renewedMs = undefined;
    if (!lost) {
      this.#endTenure();
      await this.#releaseLease();
    }
    this.#options.onStoppedLeading(lost);
    if (failure !== undefined) throw failure;
  }

  async #acquire(signal: AbortSignal): Promise<boolean> {
    while (!signal.aborted) {
      if (await this.#tryAcquireOrRenew(signal, this.#renewDeadlineMs)) return true;
      await pause(this.#clock, this.#retryPeriodMs * (1 + Math.random() * 1.2), signal);
    }
    return false;
  }

  /**
   * Renews the Lease until leadership ends. @returns true if leadership was lost, false if the work ended or the
   * elector was stopped
   */
  async #renew(signal: AbortSignal, workSignal: AbortSignal): Promise<boolean> {
    let lastMs = this.#clock.monotonicMs();
    let startMs = lastMs;
    const stop = AbortSignal.any([signal, workSignal]);
    for (;;) {
      this.#renewedMs = lastMs;
      // The period includes the last attempt, so that a slow write leaves the next one as much time as possible.
      await pause(this.#clock, Math.max(startMs + this.#retryPeriodMs - this.#clock.monotonicMs(), 0), stop);
      if (stop.aborted) return false;
      startMs = this.#clock.monotonicMs();
      if (await this.#tryAcquireOrRenew(signal, lastMs + this.#renewDeadlineMs - startMs)) lastMs = startMs;
      else if (!signal.aborted && (!this.#tenure || this.#clock.monotonicMs() - lastMs >= this.#renewDeadlineMs))
        return true;
    }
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
    const { identity } = this.#options;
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
      this.#observed = observeLease(this.#observed, current?.spec, this.#clock.monotonicMs());
      const isRestored = isRenewedEarlier(current, this.#lease);
      this.#lease = current;
      if (isRestored && this.#tenure !== undefined) {
        // The state of the leader describes writes that the cluster no longer has.
        this.#endTenure();
        return false;
      }
      if (!this.isLeader) this.#endTenure();
      if (!mayAcquire(this.#observed, identity, this.#clock.monotonicMs())) return false;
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

  async #create(signal: AbortSignal): Promise<Lease> {
    const spec = claimLease(undefined, this.#options.identity, this.#durationMs, this.#clock.epochMs());
    return this.#recordLease(await this.#leases.create({ metadata: { ...this.#options.lease }, spec }, { signal }));
  }

  async #update(old: Lease, signal: AbortSignal): Promise<Lease> {
    const spec = claimLease(old.spec, this.#options.identity, this.#durationMs, this.#clock.epochMs());
    return this.#recordLease(await this.#leases.update({ ...old, spec: { ...old.spec, ...spec } }, { signal }));
  }

  #recordLease(lease: Lease): Lease {
    this.#lease = lease;
    this.#observed = observeLease(this.#observed, lease.spec, this.#clock.monotonicMs());
    return lease;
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

const releaseTimeoutMs = 2_000;
/** Time that the work of a leader may need to end after its Lease has expired, as in upstream. */
const maxOverrunMs = 20_000;

/** @throws {Error} with upstream's message if a leader could not renew its Lease in time */
export function checkElectionTimes(durationMs: number, renewDeadlineMs: number, retryPeriodMs: number): void {
  if (durationMs <= renewDeadlineMs) throw new Error('leaseDuration must be greater than renewDeadline');
  if (renewDeadlineMs <= retryPeriodMs * 1.2) {
    throw new Error('renewDeadline must be greater than retryPeriod*JitterFactor');
  }
}
