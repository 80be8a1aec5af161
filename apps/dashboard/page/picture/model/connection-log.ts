import type { TraceConnection, TraceRequest } from '@wherry/client/trace';

export interface LoggedConnection {
  /** Counts the connections, from 1. */
  readonly number: number;
  readonly connection: TraceConnection;
}

const maxEntries = 1_000;
/** Time in which the apiserver reports the request that has caused a connection of its proxy. */
const holdMs = 600;

/**
 * The last connections of a simulated network, without those that the dashboard itself causes. A lesson checks its goal
 * through the apiserver's proxy every few seconds, which would hide the requests of the learner.
 */
export class ConnectionLog {
  readonly #entries: LoggedConnection[] = [];
  readonly #held: { readonly connection: TraceConnection; readonly receivedAt: number }[] = [];
  readonly #onAdd: (connection: TraceConnection) => void;

  constructor(onAdd: (connection: TraceConnection) => void) {
    this.#onAdd = onAdd;
  }

  receive(connection: TraceConnection, now: number): void {
    if (!mayBeProxied(connection)) this.#add(connection);
    else if (this.#held.length < maxEntries) this.#held.push({ connection, receivedAt: now });
  }

  /** Drops the connection of a request that the dashboard has just sent through the apiserver's proxy. */
  dropProxied({ time, endTime }: TraceRequest): void {
    // A request for a Service without endpoints has no connection. Times have the order of their texts.
    const index = this.#held.findLastIndex(({ connection }) => time <= connection.time && connection.time <= endTime);
    if (index >= 0) this.#held.splice(index, 1);
  }

  /** Adds the connections that no request of the dashboard has claimed. */
  tick(now: number): void {
    while (this.#held[0] !== undefined && now - this.#held[0].receivedAt >= holdMs) {
      this.#add(this.#held.shift()!.connection);
    }
  }

  /** Returns the connections after the one with this number. */
  since(number: number): LoggedConnection[] {
    return this.#entries.filter((entry) => entry.number > number);
  }

  #add(connection: TraceConnection): void {
    this.#entries.push({ number: (this.#entries.at(-1)?.number ?? 0) + 1, connection });
    if (this.#entries.length > maxEntries) this.#entries.shift();
    this.#onAdd(connection);
  }
}

/** A port-forward begins inside the pod, at its loopback address. */
export function isPortForward(connection: TraceConnection): boolean {
  return isDirect(connection) && connection.to !== undefined && connection.address === '127.0.0.1';
}

/** Whether a connection looks like those of the apiserver's proxy, which go straight to the address of a pod. */
export function mayBeProxied(connection: TraceConnection): boolean {
  return isDirect(connection) && connection.to !== undefined && !isPortForward(connection);
}

function isDirect({ from, service, ingress, dnsName }: TraceConnection): boolean {
  return [from, service, ingress, dnsName].every((field) => field === undefined);
}
