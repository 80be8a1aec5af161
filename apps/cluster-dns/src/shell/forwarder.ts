import { randomInt } from 'node:crypto';
import { TtlCache } from '../core/ttl-cache.ts';
import { flagCheckingDisabled, responseCodes } from '../core/codes.ts';
import { encodeQuery, parseUpstreamResponse, type UpstreamResponse } from '../core/upstream-response.ts';
import type { DnsRequest } from '../core/request.ts';
import { UpstreamServers, type UpstreamServer } from '../core/upstreams.ts';
import { exchangeTcp, exchangeUdp } from './exchange.ts';

export interface ForwarderOptions {
  readonly upstreams: readonly UpstreamServer[];
  readonly maxConcurrent: number;
  readonly cacheSize: number;
  readonly cacheMaxTtl: number;
  readonly attemptTimeoutMs?: number | undefined;
  readonly observe?: ForwardObserver | undefined;
  readonly now?: (() => number) | undefined;
}

export interface ForwardObserver {
  cache(hit: boolean): void;
  queried(to: UpstreamServer, rcode: number | 'failed', seconds: number): void;
  limitExceeded(): void;
}

/** A response of an upstream server, and the time since it was cached. */
export interface ForwardedResponse {
  readonly upstreamResponse: UpstreamResponse;
  readonly ageSeconds: number;
}

const maxCacheBytes = 16 * 1_024 * 1_024;
const maxAttempts = 4;
const defaultAttemptTimeoutMs = 2_000;
/** Time limit for all attempts to answer a question. Clients usually repeat a question after five seconds. */
const totalTimeoutMs = 5_000;

/**
 * Forwards questions to upstream servers, and caches the responses. Several clients with the same question share one
 * query.
 */
export class Forwarder {
  readonly #options: ForwarderOptions;
  #upstreams: UpstreamServers;
  #stubDomains: ReadonlyMap<string, UpstreamServers> = new Map();
  /** Counts the changes of the servers. It is part of all keys, so that no response of an earlier server is used. */
  #generation = 0;
  readonly #cache: TtlCache<UpstreamResponse>;
  readonly #pending = new Map<string, Promise<UpstreamResponse | undefined>>();
  readonly #now: () => number;
  /** Whether an upstream server has sent a question back to this server. Only stub domains are then forwarded. */
  hasForwardingLoop = false;

  constructor(options: ForwarderOptions) {
    this.#options = options;
    this.#upstreams = new UpstreamServers(options.upstreams);
    this.#now = options.now ?? (() => performance.now());
    this.#cache = new TtlCache({
      maxEntries: options.cacheSize,
      maxBytes: maxCacheBytes,
      maxTtl: options.cacheMaxTtl,
    });
  }

  get cacheEntries(): number {
    return this.#cache.size;
  }
  get pendingQuestions(): number {
    return this.#pending.size;
  }

  /** Replaces the servers. Those of a stub domain receive the questions for the domain and all names below it. */
  setServers(upstreams: readonly UpstreamServer[], stubDomains: ReadonlyMap<string, readonly UpstreamServer[]>): void {
    this.#upstreams = new UpstreamServers(upstreams);
    this.#stubDomains = new Map([...stubDomains].map(([domain, servers]) => [domain, new UpstreamServers(servers)]));
    this.#generation++;
    this.hasForwardingLoop = false;
  }

  /** Returns the cached response to a question, or undefined. */
  getCached(request: DnsRequest): ForwardedResponse | undefined {
    const cached = this.#cache.get(cacheKey(request, this.#generation), this.#now());
    this.#options.observe?.cache(cached !== undefined);
    return cached === undefined ? undefined : { upstreamResponse: cached.value, ageSeconds: cached.ageSeconds };
  }

  /** Forwards a question. @returns undefined if no server responds, or if there are too many open questions */
  async forward(request: DnsRequest): Promise<ForwardedResponse | undefined> {
    const servers = this.#serversFor(request);
    if (servers === undefined || servers.size === 0) return undefined;
    const key = cacheKey(request, this.#generation);
    let pending = this.#pending.get(key);
    if (pending === undefined) {
      if (this.#pending.size >= this.#options.maxConcurrent) {
        this.#options.observe?.limitExceeded();
        return undefined;
      }
      pending = this.#tryUpstreams(servers, key, request).finally(() => this.#pending.delete(key));
      this.#pending.set(key, pending);
    }
    const upstreamResponse = await pending;
    return upstreamResponse === undefined ? undefined : { upstreamResponse, ageSeconds: 0 };
  }

  /** Returns the servers of the longest stub domain that matches, or else the upstream servers. */
  #serversFor({ labels }: DnsRequest): UpstreamServers | undefined {
    for (let start = 0; start < labels.length && this.#stubDomains.size > 0; start++) {
      const servers = this.#stubDomains.get(labels.slice(start).join('.'));
      if (servers !== undefined) return servers;
    }
    return this.hasForwardingLoop ? undefined : this.#upstreams;
  }

  async #tryUpstreams(
    servers: UpstreamServers,
    key: string,
    request: DnsRequest,
  ): Promise<UpstreamResponse | undefined> {
    const startMs = this.#now();
    const order = servers.order(startMs);
    for (let index = 0; index < Math.min(maxAttempts, Math.max(2, order.length)); index++) {
      const upstream = order[index % order.length] as UpstreamServer;
      const remainingMs = startMs + totalTimeoutMs - this.#now();
      if (remainingMs < 50) return undefined;
      const upstreamResponse = await this.#queryUpstream(upstream, request, remainingMs);
      if (upstreamResponse === undefined) {
        servers.reportFailure(upstream, this.#now());
        continue;
      }
      servers.reportSuccess(upstream);
      this.#cacheResponse(key, upstreamResponse);
      return upstreamResponse;
    }
    return undefined;
  }

  async #queryUpstream(
    upstream: UpstreamServer,
    request: DnsRequest,
    remainingMs: number,
  ): Promise<UpstreamResponse | undefined> {
    const startMs = this.#now();
    const timeoutMs = Math.min(remainingMs, this.#options.attemptTimeoutMs ?? defaultAttemptTimeoutMs);
    const query = encodeQuery(randomInt(65_536), request.question, request);
    const parseResponse = (message: Buffer): UpstreamResponse | undefined => parseUpstreamResponse(message, query);
    const observe = (result: number | 'failed'): void =>
      this.#options.observe?.queried(upstream, result, (this.#now() - startMs) / 1_000);
    try {
      const udpResponse = await exchangeUdp(upstream, query, parseResponse, timeoutMs);
      const upstreamResponse = udpResponse.truncated
        ? await exchangeTcp(upstream, query, parseResponse, timeoutMs)
        : udpResponse;
      observe(upstreamResponse.rcode);
      return upstreamResponse;
    } catch {
      // After any failure, such as a timeout or an unreachable host, the next server is tried.
      observe('failed');
      return undefined;
    }
  }

  #cacheResponse(key: string, upstreamResponse: UpstreamResponse): void {
    if (upstreamResponse.truncated || upstreamResponse.rcode === responseCodes.SERVFAIL) return;
    // A copy, because the message is part of a much larger buffer that would stay in memory.
    const copy = { ...upstreamResponse, bytes: Buffer.from(upstreamResponse.bytes) };
    this.#cache.set(key, copy, { ttl: upstreamResponse.ttl, bytes: copy.bytes.length + 200 }, this.#now());
  }
}

function cacheKey({ labels, type, flags, edns }: DnsRequest, generation: number): string {
  let variant = 0;
  if (edns?.dnssecOk === true) variant |= 1;
  if ((flags & flagCheckingDisabled) !== 0) variant |= 2;
  return `${generation} ${variant} ${type} ${labels.map((label) => `${label.length}.${label}`).join('')}`;
}
