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
  readonly #upstreams: UpstreamServers;
  readonly #cache: TtlCache<UpstreamResponse>;
  readonly #pending = new Map<string, Promise<UpstreamResponse | undefined>>();
  readonly #now: () => number;
  /** Whether an upstream server has sent a question back to this server. Forwarding is then disabled. */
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

  /** Returns the cached response to a question, or undefined. */
  getCached(request: DnsRequest): ForwardedResponse | undefined {
    const cached = this.#cache.get(cacheKey(request), this.#now());
    this.#options.observe?.cache(cached !== undefined);
    return cached === undefined ? undefined : { upstreamResponse: cached.value, ageSeconds: cached.ageSeconds };
  }

  /** Forwards a question. @returns undefined if no server responds, or if there are too many open questions */
  async forward(request: DnsRequest): Promise<ForwardedResponse | undefined> {
    if (this.#upstreams.size === 0 || this.hasForwardingLoop) return undefined;
    const key = cacheKey(request);
    let pending = this.#pending.get(key);
    if (pending === undefined) {
      if (this.#pending.size >= this.#options.maxConcurrent) {
        this.#options.observe?.limitExceeded();
        return undefined;
      }
      pending = this.#tryUpstreams(key, request).finally(() => this.#pending.delete(key));
      this.#pending.set(key, pending);
    }
    const upstreamResponse = await pending;
    return upstreamResponse === undefined ? undefined : { upstreamResponse, ageSeconds: 0 };
  }

  async #tryUpstreams(key: string, request: DnsRequest): Promise<UpstreamResponse | undefined> {
    const startMs = this.#now();
    const order = this.#upstreams.order(startMs);
    for (let index = 0; index < Math.min(maxAttempts, Math.max(2, order.length)); index++) {
      const upstream = order[index % order.length] as UpstreamServer;
      const remainingMs = startMs + totalTimeoutMs - this.#now();
      if (remainingMs < 50) return undefined;
      const upstreamResponse = await this.#queryUpstream(upstream, request, remainingMs);
      if (upstreamResponse === undefined) continue;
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
      this.#upstreams.reportSuccess(upstream);
      observe(upstreamResponse.rcode);
      return upstreamResponse;
    } catch {
      // After any failure, such as a timeout or an unreachable host, the next server is tried.
      this.#upstreams.reportFailure(upstream, this.#now());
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

function cacheKey({ labels, type, flags, edns }: DnsRequest): string {
  const variant = (edns?.dnssecOk === true ? 1 : 0) + ((flags & flagCheckingDisabled) === 0 ? 0 : 2);
  return `${variant} ${type} ${labels.map((label) => `${label.length}.${label}`).join('')}`;
}
