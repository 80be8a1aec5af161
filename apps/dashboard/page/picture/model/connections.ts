import type { TraceConnection } from '@wherry/client/trace';
import { appOf } from './pod-look.ts';

/** A dot that travels between two pods. It stands for one or more similar connections. */
export interface Trip {
  readonly connection: TraceConnection;
  /** The same for all connections between two workloads that have the same result. */
  readonly group: string;
  readonly departAt: number;
  count: number;
}

export interface ConnectionSummary extends Pick<Trip, 'connection' | 'group' | 'count'> {
  readonly sentence: string;
}

/** Duration of a trip. Connections are also combined in intervals of this length. */
export const tripMs = 1_200;
/** Limits for one interval. Each outcome has its own groups, so that successful connections cannot hide failures. */
const maxTripsPerGroup = 3;
const maxGroups = 10;
const maxTrips = 5_000;
const summaryMs = 60_000;

/** The connections of a simulated network. They are kept apart from the timeline, so they displace no message. */
export class Connections {
  readonly #trips: Trip[] = [];
  /** The trips of the current interval. */
  #open: Trip[] = [];

  get isEmpty(): boolean {
    return this.#trips.length === 0;
  }

  add(connection: TraceConnection): void {
    const { from, to, outcome } = connection;
    const departAt = Date.parse(connection.time);
    if (departAt - (this.#open[0]?.departAt ?? 0) >= tripMs) this.#open = [];
    const group = groupOf(connection);
    const groups = Map.groupBy(
      this.#open.filter((trip) => trip.connection.outcome === outcome),
      (trip) => trip.group,
    );
    const similar = groups.get(group) ?? [];
    const same = similar.find(
      ({ connection: other }) => other.from?.name === from?.name && other.to?.name === to?.name,
    );
    const shared = same ?? similar[maxTripsPerGroup - 1];
    if (shared !== undefined) shared.count++;
    else if (groups.has(group) || groups.size < maxGroups) {
      const trip = { connection, group, departAt, count: 1 };
      this.#open.push(trip);
      this.#trips.push(trip);
      if (this.#trips.length > maxTrips) this.#trips.shift();
    }
  }

  /** Returns the trips that are under way at a certain time, or have departed in the `spanMs` before it. */
  at(time: number, spanMs = tripMs): Trip[] {
    return this.#trips.filter(({ departAt }) => departAt <= time && departAt > time - spanMs);
  }

  /** Returns a sentence for each group of the minute before a time. The order is stable, with failures first. */
  summarize(time: number): ConnectionSummary[] {
    const groups = Map.groupBy(this.at(time, summaryMs), ({ group }) => group);
    const isWell = ({ connection }: ConnectionSummary): number => Number(connection.outcome === 'connected');
    return Array.from(groups.values(), summaryOf).sort((a, b) => isWell(a) - isWell(b) || (a.group < b.group ? -1 : 1));
  }
}

/** Returns a key that is the same for connections between two workloads that take the same way, with the same result. */
export function groupOf(connection: TraceConnection): string {
  const { from, to, service, dnsName, ingress, address, port, outcome, reason } = connection;
  const workloads = [from, to].map((pod) => pod && `${pod.namespace}/${appOf(pod.name)}`);
  // The pods of a workload differ in their addresses, so an address counts only if it belongs to no pod.
  const target = service ?? (to ? '' : address);
  return [...workloads, dnsName, ingress?.host, ingress?.name, target, port, outcome, reason].join(' ');
}

function summaryOf(trips: readonly Trip[]): ConnectionSummary {
  const { connection, group } = trips.at(-1)!;
  const count = trips.reduce((sum, trip) => sum + trip.count, 0);
  return { connection, group, sentence: sentenceOf(connection, trips), count };
}

function sentenceOf(connection: TraceConnection, trips: readonly Trip[]): string {
  const { service, dnsName, ingress, stoppedAt, address, port, outcome, reason } = connection;
  const source = describeEnd('from', connection, trips) ?? 'your machine';
  const subject = source.charAt(0).toUpperCase() + source.slice(1);
  const cause = reason ? `: ${reason}` : '';
  if (stoppedAt === 'dns') return `${subject} could not resolve the name ${dnsName}${cause}.`;
  if (ingress !== undefined) {
    const request = `A request from ${source} for ${ingress.host}${ingress.path}`;
    if (outcome !== 'connected') return `${request} failed${cause}.`;
    return `${request} reached ${describeEnd('to', connection, trips) ?? 'its endpoint'} through Ingress ${ingress.name}.`;
  }
  const names = [describeEnd('to', connection, trips), service && `Service ${service}`].filter(Boolean);
  const target = `${names.join(' through ') || address} on port ${port}`;
  if (outcome === 'connected') return `${subject} connected to ${target}.`;
  return `A connection from ${source} to ${target} was ${outcome}${cause}.`;
}

/** Names the pod at one end of a connection, or its workload if the trips have different pods there. */
function describeEnd(end: 'from' | 'to', connection: TraceConnection, trips: readonly Trip[]): string | undefined {
  const name = connection[end]?.name;
  if (name === undefined) return undefined;
  const isOnePod = trips.every((trip) => trip.connection[end]?.name === name);
  return isOnePod ? `pod ${name}` : `pods of ${appOf(name)}`;
}
