import { setTimeout as sleep } from 'node:timers/promises';
import type { ConnectTiming } from './connect.ts';
import { defaultLiveness, type Http2Liveness } from './http2-transport.ts';
import type { Transport } from './transport.ts';

/** Opens a connection with the identity of a client. */
export type Connect = (server: URL, timing: ConnectTiming) => Promise<Transport>;

const firstRetryDelayMs = 25;
const maxRetryDelayMs = 1_000;
const connectTimeoutMs = 10_000;
const maxRetired = 8;

/** Short time limits for clients that can fail over to another server. */
const failOverTiming = { connectTimeoutMs: 2_000, liveness: { idleMs: 2_000, pingTimeoutMs: 3_000 } };

/**
 * Holds the current connection of a client and replaces it when it is lost. Concurrent callers share one connection
 * attempt. An attempt tries each server once, beginning with the last one that worked. After a failed attempt the next
 * one is delayed by up to a second, so that many retrying callers open no more connections than a single one.
 */
export class ServerPool {
  readonly #liveness: Http2Liveness | undefined;
  #servers: readonly URL[];
  #connect: Connect;
  #index = 0;
  #current: Transport | undefined;
  #connecting: Promise<Transport> | undefined;
  /** Replaced connections that still have running requests. */
  #retired: Transport[] = [];
  #failedAttempts = 0;
  #lastFailureMs = 0;
  #closed = false;

  constructor(servers: readonly URL[], connect: Connect, liveness?: Http2Liveness) {
    this.#liveness = liveness;
    this.#servers = servers;
    this.#connect = connect;
  }

  /** The server of the current or last connection. */
  get server(): URL {
    return this.#servers[this.#index] as URL;
  }

  /** Returns the current connection or opens one. @throws {ConnectionError} if no server is reachable */
  async acquire(signal?: AbortSignal): Promise<{ transport: Transport; server: URL }> {
    signal?.throwIfAborted();
    if (this.#closed) throw new Error('the client is closed');
    if (!this.#current?.usable) {
      if (this.#current !== undefined) this.discard(this.#current);
      this.#connecting ??= this.#connectToAny().finally(() => {
        this.#connecting = undefined;
      });
      await waitOrAbort(this.#connecting, signal);
      // Another caller may already have discarded the new connection.
      if (this.#current === undefined) return this.acquire(signal);
    }
    return { transport: this.#current, server: this.server };
  }

  get size(): number {
    return this.#servers.length;
  }

  /**
   * Stops using a connection after a failure or a 503 response, and selects the next server. Running requests continue.
   */
  discard(transport: Transport): void {
    if (this.#current !== transport) return;
    this.#index = (this.#index + 1) % this.#servers.length;
    this.#retire(transport);
  }

  get servers(): readonly URL[] {
    return this.#servers;
  }

  /** Replaces the list of servers. A working connection stays in use even if its server is not in the new list. */
  useServers(servers: readonly URL[]): void {
    const currentIndex = servers.findIndex(({ href }) => href === this.server.href);
    // The current server stays first, so that a later failure moves on to the first server of the new list.
    this.#servers = currentIndex < 0 && this.#current !== undefined ? [this.server, ...servers] : servers;
    this.#index = Math.max(currentIndex, 0);
  }

  /** Replaces certificate and key. New requests use a new connection to the same server. */
  useIdentity(connect: Connect): void {
    this.#connect = connect;
    if (this.#current !== undefined) this.#retire(this.#current);
  }

  #retire(transport: Transport): void {
    this.#current = undefined;
    transport.retire();
    this.#retired = this.#retired.filter((old) => !old.ended);
    this.#retired.push(transport);
    if (this.#retired.length > maxRetired) this.#retired.shift()?.close();
  }

  async #connectToAny(): Promise<Transport> {
    const pauseMs =
      this.#failedAttempts === 0 ? 0 : Math.min(maxRetryDelayMs, firstRetryDelayMs * 2 ** (this.#failedAttempts - 1));
    const waitMs = this.#lastFailureMs + pauseMs - performance.now();
    if (waitMs > 0) await sleep(waitMs);
    let failure: unknown;
    for (let tried = 0; tried < this.#servers.length && !this.#closed; tried++) {
      try {
        const connect = this.#connect;
        const transport = await connect(this.server, this.#connectTiming());
        if (connect !== this.#connect && !this.#closed) {
          // The certificate was replaced during the handshake. Connect to the same server again.
          transport.close();
          tried--;
          continue;
        }
        this.#failedAttempts = 0;
        return this.#use(transport);
      } catch (error) {
        failure = error;
        this.#index = (this.#index + 1) % this.#servers.length;
      }
    }
    this.#failedAttempts = Math.min(this.#failedAttempts + 1, 16);
    this.#lastFailureMs = performance.now();
    throw failure ?? new Error('the client is closed');
  }

  /** The time limit grows with each failed attempt, because a server may be slow rather than dead. */
  #connectTiming(): ConnectTiming {
    if (this.#servers.length === 1) return { connectTimeoutMs, liveness: this.#liveness ?? defaultLiveness };
    const timeoutMs = failOverTiming.connectTimeoutMs * 2 ** Math.min(this.#failedAttempts, 4);
    return {
      connectTimeoutMs: Math.min(connectTimeoutMs, timeoutMs),
      liveness: this.#liveness ?? failOverTiming.liveness,
    };
  }

  #use(transport: Transport): Transport {
    if (this.#closed) {
      transport.close();
      throw new Error('the client is closed');
    }
    this.#current = transport;
    return transport;
  }

  close(): void {
    this.#closed = true;
    this.#current?.close();
    this.#current = undefined;
    for (const transport of this.#retired.splice(0)) transport.close();
  }
}

/** Waits for a shared promise until the signal aborts. Other callers can still wait for the same promise. */
function waitOrAbort<T>(promise: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (signal === undefined) return promise;
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason);
    signal.addEventListener('abort', abort, { once: true });
    promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}
