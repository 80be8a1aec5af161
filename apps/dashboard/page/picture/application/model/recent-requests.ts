import type { TraceConnection } from '@wherry/client/trace';
import { mayBeProxied, type LoggedConnection } from '../../model/connection-log.ts';
import { groupOf } from '../../model/connections.ts';

/** The last of several requests that took the same way. */
export interface RecentRequest extends LoggedConnection {
  readonly group: string;
  readonly count: number;
  /** The times of the last few requests. */
  readonly times: readonly number[];
}

const maxGroups = 5;
/** Requests with short or equal pauses are the steady traffic of a program. A user is slower, and less punctual. */
const steady = { count: 4, maxPauseMs: 3_000, toleranceMs: 500 };
/** Time for which steady traffic does not replace the current request. */
const studyMs = 60_000;

/** Keeps the last different requests of a namespace, and chooses the one that the picture shows. */
export class RecentRequests {
  readonly #groups = new Map<string, RecentRequest>();
  readonly #namespace: string | undefined;
  #current: RecentRequest | undefined;

  constructor(namespace: string | undefined) {
    this.#namespace = namespace;
  }

  get current(): RecentRequest | undefined {
    return this.#current;
  }

  /** The newest group is first. A repetition does not change the order, so buttons stay in their places. */
  get all(): RecentRequest[] {
    return [...this.#groups.values()].reverse();
  }

  add({ number, connection }: LoggedConnection): void {
    if (!this.#concerns(connection)) return;
    const group = groupOf(connection);
    const before = this.#groups.get(group);
    const time = Date.parse(connection.time);
    const times = [...(before?.times ?? []), time].slice(-steady.count);
    const request = { number, connection, group, count: (before?.count ?? 0) + 1, times };
    this.#groups.set(group, request);
    const current = this.#current;
    const isFree = current === undefined || current.group === group || time - lastTimeOf(current) > studyMs;
    if (isFree || !isSteady(request)) this.#current = request;
    if (this.#groups.size <= maxGroups) return;
    const others = this.all.filter((one) => one !== this.#current);
    const oldest = others.reduce((a, b) => (a.number < b.number ? a : b));
    this.#groups.delete(oldest.group);
  }

  /** A request that has reached nothing belongs to every namespace. */
  #concerns({ from, to, service, ingress }: TraceConnection): boolean {
    const namespaces = [from?.namespace, to?.namespace, service?.split('/')[0], ingress?.name?.split('/')[0]];
    const known = namespaces.filter((one) => one !== undefined);
    return this.#namespace === undefined || known.length === 0 || known.includes(this.#namespace);
  }
}

function isSteady({ connection, times }: RecentRequest): boolean {
  // A check of a lesson that waits for a timeout is reported too late for the ConnectionLog to drop it.
  if (mayBeProxied(connection) && connection.outcome === 'dropped') return true;
  if (times.length < steady.count) return false;
  const pauses = times.slice(1).map((time, index) => time - times[index]!);
  return Math.max(...pauses) - Math.min(...pauses) < steady.toleranceMs || Math.max(...pauses) < steady.maxPauseMs;
}

function lastTimeOf({ times }: RecentRequest): number {
  return times.at(-1)!;
}
