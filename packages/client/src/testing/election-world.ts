import { EventEmitter, on, once } from 'node:events';
import type { Lease } from '@wherry/api';
import { StatusError } from '@wherry/apimachinery';
import { pause, systemClock } from '../clock.ts';
import { LeaderElector, type LeaderElectorOptions } from '../election/leader-elector.ts';
import type { RestClient } from '../rest/rest-client.ts';

export const linkFaults = [
  'none',
  'refused',
  'silent',
  'lost responses',
  'slow responses',
  'late writes',
  'silent watch',
  'no watch',
] as const;

export interface Candidate {
  readonly identity: string;
  fault: (typeof linkFaults)[number];
  requests: number;
  terms: number;
  stop(): void;
  kill(): void;
}

const slowMs = 8_000;

/** One Lease and its candidates, for tests with fake timers. */
export class ElectionWorld {
  /** All versions of the Lease. */
  readonly writes: Lease[] = [];
  readonly leaders: Set<Candidate> = new Set();
  readonly violations: string[] = [];
  readonly #events = new EventEmitter().setMaxListeners(0);
  #started = 0;

  get lease(): Lease | undefined {
    return this.writes.at(-1);
  }

  start(options: Partial<LeaderElectorOptions>): Candidate {
    const stopping = new AbortController();
    this.#started++;
    const candidate: Candidate = {
      identity: `candidate-${this.#started}`,
      fault: 'none',
      requests: 0,
      terms: 0,
      stop: () => stopping.abort(),
      kill: () => {
        candidate.fault = 'refused';
        this.#endWork(candidate);
        stopping.abort();
      },
    };
    const elector = new LeaderElector({
      ...options,
      client: { resource: () => this.#connect(candidate) } as unknown as RestClient,
      lease: { namespace: 'n', name: 'x' },
      identity: candidate.identity,
      onStartedLeading: async (leading) => {
        candidate.terms++;
        if (this.leaders.add(candidate).size > 1) this.violations.push(`${candidate.identity} is a second leader`);
        await once(leading, 'abort');
        this.#endWork(candidate);
      },
      onStoppedLeading: () => undefined,
    });
    const run = async (): Promise<void> => {
      while (!stopping.signal.aborted) await elector.run(stopping.signal);
    };
    void run();
    return candidate;
  }

  #endWork(candidate: Candidate): void {
    this.#checkLeaders();
    this.leaders.delete(candidate);
  }

  #checkLeaders(): void {
    const { holderIdentity, renewTime = '', leaseDurationSeconds = 0 } = this.lease?.spec ?? {};
    const hasExpired = Date.now() > Date.parse(renewTime) + leaseDurationSeconds * 1_000;
    for (const { identity } of this.leaders)
      if (identity !== holderIdentity || hasExpired) this.violations.push(`${identity} works beyond its Lease`);
  }

  #connect(candidate: Candidate) {
    type Call = { signal: AbortSignal; resourceVersion?: string };
    const send = async <T>({ signal }: Call, serve: () => T): Promise<T> => {
      const { fault } = candidate;
      candidate.requests++;
      await pause(systemClock, fault === 'silent' ? Infinity : 5, signal);
      signal.throwIfAborted();
      if (fault === 'refused') throw new Error('connection refused');
      const result = serve();
      if (fault === 'lost responses') throw new Error('connection lost');
      await pause(systemClock, fault === 'slow responses' ? slowMs : 5, signal);
      signal.throwIfAborted();
      return result;
    };
    const write = (lease: Lease, call: Call): Promise<Lease> =>
      send(call, () => {
        if (candidate.fault !== 'late writes') return this.#store(lease) ?? fail(409, 'Conflict');
        setTimeout(() => this.#store(lease), slowMs);
        return fail(504, 'Timeout');
      });
    const list = () => ({
      items: this.lease ? [this.lease] : [],
      metadata: { resourceVersion: String(this.writes.length) },
    });
    return {
      create: write,
      update: write,
      get: (_name: string, call: Call) => send(call, () => this.lease ?? fail(404, 'NotFound')),
      list: (call: Call) => send(call, () => (candidate.fault === 'no watch' ? fail(403, 'Forbidden') : list())),
      watchBatches: (call: Call) => this.#watch(candidate, Number(call.resourceVersion), call.signal),
    };
  }

  async *#watch(candidate: Candidate, from: number, signal: AbortSignal): AsyncGenerator<object[]> {
    const changes = on(this.#events, 'write', { signal });
    let sent = from;
    do {
      if (candidate.fault === 'refused' || candidate.fault === 'no watch') throw new Error('the watch has ended');
      if (candidate.fault === 'silent' || candidate.fault === 'silent watch') continue;
      const batch = this.writes.slice(sent).map((lease) => ({ type: 'MODIFIED', object: lease }));
      sent += batch.length;
      yield batch;
    } while (!(await changes.next()).done);
  }

  #store(given: Lease): Lease | undefined {
    if (given.metadata.resourceVersion !== this.lease?.metadata.resourceVersion) return undefined;
    this.#checkLeaders();
    const lease = { ...given, metadata: { ...given.metadata, resourceVersion: String(this.writes.length + 1) } };
    this.writes.push(lease);
    this.#events.emit('write');
    return lease;
  }
}

function fail(code: number, reason: 'Conflict' | 'Timeout' | 'NotFound' | 'Forbidden'): never {
  throw new StatusError({
    apiVersion: 'v1',
    kind: 'Status',
    metadata: {},
    status: 'Failure',
    message: reason,
    code,
    reason,
  });
}
