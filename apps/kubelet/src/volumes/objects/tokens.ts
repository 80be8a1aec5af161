import { serviceAccounts, type Pod, type ServiceAccountTokenProjection, type TokenRequest } from '@wherry/api';
import { isNamespaceTerminating } from '@wherry/apimachinery';
import { formatTime, type RestClient } from '@wherry/client';
import type { Logger } from '../../logger.ts';
import { VolumeError } from '../disk/volume-error.ts';

interface CachedToken {
  readonly podUid: string;
  readonly token: string;
  readonly expiresAtMs: number;
  refreshAtMs: number;
  /** Time at which the pod is synced to renew its tokens. */
  notifyAtMs: number;
}

/** Returns the token for a projected volume, or throws the error of the token request. */
export type TokenLookup = (projection: ServiceAccountTokenProjection) => string;

/** Thrown if the request for a token has failed. The pod is not notified when to try again. */
export class TokenError extends VolumeError {}

type TokenAudience = Pick<ServiceAccountTokenProjection, 'audience' | 'expirationSeconds'>;

const defaultSeconds = 3_600;
const checkIntervalMs = 5_000;
/** Delay after a failed renewal. The old token stays in use until it expires. */
const retryMs = 30_000;

/** Requests the service account tokens for the volumes of this node's pods, and renews them before they expire. */
export class ServiceAccountTokens {
  readonly #client: RestClient;
  readonly #log: Logger;
  readonly #onDue: ((podUid: string) => void) | undefined;
  readonly #now: () => number;
  readonly #cached = new Map<string, CachedToken>();
  #timer: NodeJS.Timeout | undefined;

  /** Without `onDue` no timer runs, and a token is renewed when it is next fetched. */
  constructor(client: RestClient, log: Logger, onDue?: (podUid: string) => void, now: () => number = Date.now) {
    this.#client = client;
    this.#log = log;
    this.#onDue = onDue;
    this.#now = now;
  }

  /**
   * Fetches all tokens for the volumes of a pod. For a token that could not be fetched, the returned function throws
   * the error.
   */
  async fetch(pod: Pod): Promise<TokenLookup> {
    const found = new Map<string, string | Error>();
    await Promise.all(
      projectionsOf(pod).map(async (projection) => {
        const token = await this.#validToken(pod, projection).then(
          ({ token }) => token,
          (error: Error) => error,
        );
        found.set(keyOf(pod, projection), token);
      }),
    );
    return (projection) => {
      const token = found.get(keyOf(pod, projection));
      if (typeof token === 'string') return token;
      throw new TokenError(`failed to fetch token: ${token?.message ?? 'not requested'}`, { cause: token });
    };
  }

  /** Returns a token of a pod in the form that CSI drivers receive. */
  async get(pod: Pod, audience: TokenAudience): Promise<{ token: string; expirationTimestamp: string }> {
    const { token, expiresAtMs } = await this.#validToken(pod, audience);
    return { token, expirationTimestamp: formatTime(expiresAtMs) };
  }

  /** Removes the cached tokens of a pod after the pod was removed from this node. */
  forget(podUid: string): void {
    for (const [key, cached] of this.#cached) if (cached.podUid === podUid) this.#cached.delete(key);
    if (this.#cached.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  async #validToken(pod: Pod, projection: TokenAudience): Promise<CachedToken> {
    const key = keyOf(pod, projection);
    const cached = this.#cached.get(key);
    if (cached !== undefined && this.#now() < cached.refreshAtMs) return cached;
    try {
      return await this.#request(pod, projection, key);
    } catch (error) {
      if (cached === undefined || this.#now() >= cached.expiresAtMs) throw error;
      // The old token is still valid, so it is used until the next attempt.
      cached.refreshAtMs = this.#now() + retryMs;
      if (!isNamespaceTerminating(error))
        this.#log.warn({ pod: pod.metadata.name, err: error }, 'service account token not renewed');
      return cached;
    }
  }

  async #request(pod: Pod, projection: TokenAudience, key: string): Promise<CachedToken> {
    const { namespace = '', name, uid = '' } = pod.metadata;
    const account = pod.spec.serviceAccountName ?? '';
    const { audience = '', expirationSeconds = defaultSeconds } = projection;
    const body = {
      apiVersion: 'authentication.k8s.io/v1',
      kind: 'TokenRequest',
      spec: {
        audiences: audience === '' ? [] : [audience],
        expirationSeconds,
        boundObjectRef: { apiVersion: 'v1', kind: 'Pod', name, uid },
      },
    };
    const answer = await this.#client
      .resource(serviceAccounts)
      .createSubresource<TokenRequest>(account, 'token', body, { namespace });
    const { token, expirationTimestamp } = answer.status ?? {};
    if (token === undefined || expirationTimestamp === undefined)
      throw new Error('the response to the token request has no token');
    const expiresAtMs = parseExpiryMs(expirationTimestamp);
    const lifeSeconds = answer.spec.expirationSeconds ?? expirationSeconds;
    const dueAtMs = tokenRenewalTimeMs(expiresAtMs, lifeSeconds);
    const cached = { podUid: uid, token, expiresAtMs, refreshAtMs: dueAtMs, notifyAtMs: dueAtMs };
    this.#cached.set(key, cached);
    if (this.#onDue) this.#timer ??= setInterval(() => this.#notifyDuePods(), checkIntervalMs).unref();
    return cached;
  }

  #notifyDuePods(): void {
    const now = this.#now();
    const due = new Set<string>();
    for (const cached of this.#cached.values()) {
      if (now < cached.notifyAtMs) continue;
      // A pod without running containers does not renew its tokens. It is notified again only after a delay.
      cached.notifyAtMs = now + retryMs;
      due.add(cached.podUid);
    }
    for (const podUid of due) this.#onDue?.(podUid);
  }
}

function projectionsOf({ spec }: Pod): ServiceAccountTokenProjection[] {
  return (spec.volumes ?? []).flatMap(({ projected }) =>
    (projected?.sources ?? []).flatMap(({ serviceAccountToken }) =>
      serviceAccountToken === undefined ? [] : [serviceAccountToken],
    ),
  );
}

/** Returns the cache key of a token. Volumes of a pod with the same audience and lifetime share a token. */
function keyOf({ metadata }: Pod, { audience, expirationSeconds }: TokenAudience): string {
  return JSON.stringify([metadata.uid, audience ?? '', expirationSeconds ?? defaultSeconds]);
}

/** Maximum age of a token before it is renewed, as in upstream. */
const maxAgeMs = 24 * 3_600_000;

/** Returns the time at which to renew a token: after 80 % of its lifetime, but at most a day after it was issued. */
export function tokenRenewalTimeMs(expiresAtMs: number, lifeSeconds: number): number {
  const lifeMs = lifeSeconds * 1_000;
  const issuedAtMs = expiresAtMs - lifeMs;
  return issuedAtMs + Math.min(lifeMs * 0.8, maxAgeMs);
}

/**
 * Parses the expiry time of a token. An invalid time counts as expired.
 * @param expirationTimestamp a metav1.Time
 */
export function parseExpiryMs(expirationTimestamp: string): number {
  const at = Date.parse(expirationTimestamp);
  return Number.isNaN(at) ? 0 : at;
}
