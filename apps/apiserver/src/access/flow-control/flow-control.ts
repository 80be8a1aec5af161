import { createHash } from 'node:crypto';
import {
  flowSchemas,
  priorityLevelConfigurations,
  type FlowSchema,
  type PriorityLevelConfiguration,
  type Resource,
} from '@wherry/api';
import { findServed, type Registry } from '../../registry/registry.ts';
import type { User } from '../../request/context.ts';
import type { RequestInfo } from '../../request/request-info.ts';
import { measureWait } from '../../request/waiting-time.ts';
import { classifyRequest, sortFlowSchemas } from './classify.ts';
import { FairQueues, type PriorityLevelLimits } from './fair-queues.ts';
import { overloadError } from './overload-error.ts';

/** The seat of a running request. Release it exactly once. */
export interface Seat {
  /** The response headers X-Kubernetes-PF-FlowSchema-UID and X-Kubernetes-PF-PriorityLevel-UID. */
  readonly headers: Readonly<Record<string, string>>;
  release(): void;
}

/** The FlowSchemas and PriorityLevelConfigurations of the cluster. */
export interface FlowControlConfiguration {
  /** A number that changes with every change of a FlowSchema or PriorityLevelConfiguration. */
  lastChange(): number;
  schemas(): FlowSchema[];
  levels(): PriorityLevelConfiguration[];
}

export interface FlowControlOptions {
  /** The number of requests that can run at the same time, in all levels except exempt ones. */
  readonly totalSeats: number;
  /** The longest time that a request waits for a seat. */
  readonly maxWaitMs: number;
}

interface Level {
  readonly uid: string;
  readonly name: string;
  readonly generation: string;
  /** The seats and queues of the level. Undefined for exempt levels, which have no limit. */
  readonly queues: FairQueues | undefined;
}

/**
 * API priority and fairness (KEP-1040). FlowSchemas assign requests to priority levels, and PriorityLevelConfigurations
 * limit the running and waiting requests of a level. Requests are not limited until the default objects exist, which
 * the first start of a cluster creates.
 */
export class FlowControl {
  readonly #configuration: FlowControlConfiguration;
  readonly #options: FlowControlOptions;
  #schemas: readonly FlowSchema[] = [];
  #levels = new Map<string, Level>();
  #seen = -1;

  constructor(configuration: FlowControlConfiguration, options: FlowControlOptions) {
    this.#configuration = configuration;
    this.#options = options;
  }

  /** The current usage of all levels except exempt ones, for metrics. */
  *levels(): Iterable<{ name: string; inUse: number; waiting: number; seats: number }> {
    for (const { name, queues } of this.#levels.values()) {
      if (queues) yield { name, inUse: queues.inUse, waiting: queues.waiting, seats: queues.limits.seats };
    }
  }

  /**
   * Returns a seat for the request, immediately or after waiting in a queue. Throws 429 if the queue is full, the wait
   * exceeds maxWaitMs or `timeoutMs`, or the signal is aborted.
   */
  async acquire(user: User, info: RequestInfo, signal: () => AbortSignal, timeoutMs = Infinity): Promise<Seat> {
    this.#refresh();
    const flow = classifyRequest(this.#schemas, user, info);
    const level = flow && this.#levels.get(flow.schema.spec.priorityLevelConfiguration.name);
    if (flow === undefined || level === undefined) return free;
    const headers = {
      'x-kubernetes-pf-flowschema-uid': flow.schema.metadata.uid ?? '',
      'x-kubernetes-pf-prioritylevel-uid': level.uid,
    };
    const { queues } = level;
    if (queues === undefined) return { headers, release: () => undefined };
    const seat: Seat = { headers, release: () => this.#release(queues) };
    if (queues.waiting === 0 && queues.canRun(this.#idleBeside(queues))) {
      queues.take();
      return seat;
    }
    const hash = hashOf(flow.schema.metadata.name, flow.distinguisher);
    return measureWait(info, this.#wait(queues, hash, seat, signal(), timeoutMs));
  }

  #wait(queues: FairQueues, hash: number, seat: Seat, signal: AbortSignal, timeoutMs: number): Promise<Seat> {
    return new Promise((resolve, reject) => {
      const waiter = {
        run: () => {
          end();
          resolve(seat);
        },
      };
      const giveUp = () => {
        if (!queues.remove(waiter)) return;
        end();
        reject(overloadError());
      };
      const timer = setTimeout(giveUp, Math.min(this.#options.maxWaitMs, timeoutMs));
      const end = () => {
        clearTimeout(timer);
        signal.removeEventListener('abort', giveUp);
      };
      signal.addEventListener('abort', giveUp, { once: true });
      if (queues.enqueue(hash, waiter)) return;
      end();
      reject(overloadError());
    });
  }

  #release(queues: FairQueues): void {
    queues.release();
    this.#dispatch(queues);
    // Other levels may be able to borrow the released seat.
    for (const other of this.#levels.values())
      if (other.queues && other.queues !== queues) this.#dispatch(other.queues);
  }

  #dispatch(queues: FairQueues): void {
    while (queues.waiting > 0 && queues.canRun(this.#idleBeside(queues))) queues.next()?.run();
  }

  /**
   * The number of seats that a level can borrow from the others now. Seats that are already borrowed are subtracted.
   */
  #idleBeside(queues: FairQueues): number {
    let idle = 0;
    for (const level of this.#levels.values()) {
      if (level.queues === undefined) continue;
      if (level.queues !== queues) idle += level.queues.idleLendable;
      idle -= level.queues.borrowed;
    }
    return idle;
  }

  /** Reads the FlowSchemas and PriorityLevelConfigurations again if they have changed since the last request. */
  #refresh(): void {
    const seen = this.#configuration.lastChange();
    if (seen === this.#seen) return;
    this.#seen = seen;
    this.#schemas = sortFlowSchemas(this.#configuration.schemas());
    this.#levels = this.#build(this.#configuration.levels());
  }

  #build(configurations: readonly PriorityLevelConfiguration[]): Map<string, Level> {
    let shares = 0;
    for (const { spec } of configurations) shares += sharesOf(spec);
    const built = new Map<string, Level>();
    for (const { metadata, spec } of configurations) {
      const limits = priorityLevelLimits(spec, this.#options.totalSeats, shares);
      const generation = JSON.stringify(limits?.queuing);
      const known = this.#levels.get(metadata.name);
      // Requests stay in their queues unless the settings for queuing have changed.
      const kept = known?.queues && limits && known.generation === generation ? known.queues : undefined;
      if (limits) kept?.configure(limits);
      const queues = limits === undefined ? undefined : (kept ?? new FairQueues(limits));
      built.set(metadata.name, { uid: metadata.uid ?? '', name: metadata.name, generation, queues });
    }
    return built;
  }
}

/** Reads the FlowSchemas and PriorityLevelConfigurations from the watch caches. */
export function cachedFlowControlConfiguration(registry: Registry): FlowControlConfiguration {
  const cacheOf = ({ group, version, plural }: Pick<Resource, 'group' | 'version' | 'plural'>) =>
    findServed(registry, group, version, plural)!.cache;
  const schemas = cacheOf(flowSchemas);
  const levels = cacheOf(priorityLevelConfigurations);
  return {
    lastChange: () => Math.max(schemas.lastChange, levels.lastChange),
    schemas: () => schemas.list().map((entry) => entry.object as FlowSchema),
    levels: () => levels.list().map((entry) => entry.object as PriorityLevelConfiguration),
  };
}

const free: Seat = { headers: {}, release: () => undefined };

function sharesOf({ type, limited, exempt }: PriorityLevelConfiguration['spec']): number {
  return type === 'Exempt' ? (exempt?.nominalConcurrencyShares ?? 0) : (limited?.nominalConcurrencyShares ?? 30);
}

/**
 * Returns the limits of a priority level, which gets its share of all seats (KEP-1040). Returns undefined for an exempt
 * level.
 */
export function priorityLevelLimits(
  spec: PriorityLevelConfiguration['spec'],
  totalSeats: number,
  totalShares: number,
): PriorityLevelLimits | undefined {
  if (spec.type === 'Exempt') return undefined;
  const { limited } = spec;
  const seats = Math.ceil((totalSeats * sharesOf(spec)) / Math.max(totalShares, 1));
  const lendable = Math.round((seats * (limited?.lendablePercent ?? 0)) / 100);
  const percent = limited?.borrowingLimitPercent;
  const borrowable = percent === undefined ? totalSeats : Math.round((seats * percent) / 100);
  const { type, queuing } = limited?.limitResponse ?? {};
  if (type !== 'Queue') return { seats, lendable, borrowable };
  const { queues = 64, handSize = 8, queueLengthLimit = 50 } = queuing ?? {};
  return { seats, lendable, borrowable, queuing: { queues, handSize, queueLengthLimit } };
}

/**
 * Returns a hash of a flow, which determines the queues of the flow. The hash has 48 bits, because a JavaScript number
 * can represent no more than 53 bits exactly.
 */
function hashOf(schema: string, distinguisher: string): number {
  return createHash('sha256').update(schema).update('\0').update(distinguisher).digest().readUIntBE(0, 6);
}
