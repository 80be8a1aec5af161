import { createPublicKey } from 'node:crypto';
import { getOwn, isMap, type JsonMap } from '@wherry/apimachinery';
import { isSignedBy, parseJwt, verificationKey, type UnverifiedJwt, type VerificationKey } from '@wherry/pki/jwt';
import { fetchJson } from './fetch-json.ts';
import { userOfClaims, type JwtIssuer } from './jwt-issuer.ts';
import type { TokenAuthenticatorResult } from './token-authenticator.ts';

/** Minimum time between two downloads of the issuer's keys. */
const refreshMs = 1_000;
/**
 * Minimum time between two downloads because of the same missing key. A key is missing if a token names it, but the
 * issuer has not published it. Clients may repeat an outdated token again and again.
 */
const sameKeyMs = 10_000;
/** Maximum number of missing keys to remember. There cannot be more downloads than this within sameKeyMs. */
const maxMissingKeys = sameKeyMs / refreshMs;
/** Maximum number of requests that wait for the issuer's keys. Further requests are rejected at once. */
const maxWaiting = 1_000;

/** Verifies the ID tokens (OpenID Connect) of one issuer. */
export class OidcAuthenticator {
  readonly #issuer: JwtIssuer;
  readonly #fetch: typeof fetchJson;
  #keys: readonly VerificationKey[] | undefined;
  #requestedAtMs = Number.NEGATIVE_INFINITY;
  #refreshing: Promise<void> | undefined;
  #waiting = 0;
  /** The time of the last download for each missing key, by key ID (`kid`). The oldest entry is first. */
  readonly #missing = new Map<string, number>();
  /** The error of the last download of the keys, as a suffix for error messages. Empty after a success. */
  #trouble = '';

  constructor(issuer: JwtIssuer, fetch: typeof fetchJson = fetchJson) {
    this.#issuer = issuer;
    this.#fetch = fetch;
  }

  get issuerUrl(): string {
    return this.#issuer.url;
  }

  /**
   * Downloads the keys for a changed configuration. A known issuer keeps its keys if the download fails, so that its
   * outage does not prevent other changes.
   * @param previous the authenticator that the old configuration has for the issuer
   * @throws {Error} if the issuer is new or has moved, and its keys cannot be downloaded
   */
  async takeOver(previous: OidcAuthenticator | undefined, now: number): Promise<void> {
    const { url, discoveryUrl, ca } = this.#issuer;
    const isKnown =
      previous !== undefined && previous.#issuer.discoveryUrl === discoveryUrl && previous.#issuer.ca === ca;
    if (isKnown) this.#keys = previous.#keys;
    await this.refresh(now);
    if (!isKnown && this.#keys === undefined)
      throw new Error(`oidc: authenticator for issuer ${JSON.stringify(url)} is not healthy${this.#trouble}`);
  }

  /**
   * Authenticates an ID token of this issuer. Downloads the issuer's keys if none fits, because the
   * issuer may have rotated them.
   */
  async authenticate(token: string, now: number, jwt = parseJwt(token)): Promise<TokenAuthenticatorResult> {
    const { url, signingAlgs } = this.#issuer;
    if (jwt === undefined || getOwn(jwt.claims as JsonMap, 'iss') !== url) return undefined;
    // The claims are checked before the signature, as in upstream, so that expired tokens cause no download of keys.
    const problem = problemOf(jwt, this.#issuer, now);
    if (problem !== undefined) return { error: `oidc: verify token: oidc: ${problem}` };
    const tried = this.#keys;
    if (await isSignedBy(token, jwt, tried ?? [], signingAlgs)) return this.#accept(jwt);
    const { kid } = jwt.header;
    // Another request may have downloaded new keys in the meantime.
    if (this.#keys === tried) await this.#refreshFor(typeof kid === 'string' ? kid : '', now);
    const isVerified = this.#keys !== tried && (await isSignedBy(token, jwt, this.#keys ?? [], signingAlgs));
    return isVerified ? this.#accept(jwt) : this.#reject();
  }

  /** Downloads the issuer's keys, unless the last download began less than refreshMs ago. */
  refresh(now: number): Promise<void> {
    if (this.#refreshing !== undefined) return this.#refreshing;
    if (isWithin(refreshMs, this.#requestedAtMs, now)) return Promise.resolve();
    this.#requestedAtMs = now;
    this.#refreshing = this.#fetchKeys().finally(() => (this.#refreshing = undefined));
    return this.#refreshing;
  }

  #accept({ claims }: UnverifiedJwt): TokenAuthenticatorResult {
    try {
      return { user: userOfClaims(claims as JsonMap, this.#issuer) };
    } catch (error) {
      return { error: `oidc: ${(error as Error).message}` };
    }
  }

  #reject(): TokenAuthenticatorResult {
    const why =
      this.#keys === undefined ? `authenticator not initialized${this.#trouble}` : 'failed to verify signature';
    return { error: `oidc: ${why}` };
  }

  /**
   * Downloads the keys of the issuer because the key `kid` is missing. Returns undefined if maxWaiting, refreshMs or
   * sameKeyMs forbids a download now.
   */
  #refreshFor(kid: string, now: number): Promise<void> | undefined {
    if (this.#waiting >= maxWaiting) return undefined;
    if (this.#refreshing === undefined) {
      const sameKeyAtMs = this.#missing.get(kid) ?? Number.NEGATIVE_INFINITY;
      if (isWithin(refreshMs, this.#requestedAtMs, now) || isWithin(sameKeyMs, sameKeyAtMs, now)) return undefined;
      this.#missing.delete(kid);
      this.#missing.set(kid, now);
      if (this.#missing.size > maxMissingKeys) this.#missing.delete(this.#missing.keys().next().value!);
    }
    this.#waiting++;
    return this.refresh(now).finally(() => this.#waiting--);
  }

  async #fetchKeys(): Promise<void> {
    const { url: issuerUrl, discoveryUrl, ca } = this.#issuer;
    try {
      const found = await this.#fetch(discoveryUrl, ca);
      const uri = isMap(found) && found['issuer'] === issuerUrl ? found['jwks_uri'] : undefined;
      if (typeof uri !== 'string' || !uri.startsWith('https://'))
        throw new Error(`${issuerUrl} has no valid jwks_uri in its discovery document`);
      const set = await this.#fetch(uri, ca);
      const list = isMap(set) && Array.isArray(set['keys']) ? set['keys'] : [];
      this.#keys = list.map(keyOf).filter((key) => key !== undefined);
      this.#trouble = '';
    } catch (error) {
      // The message appears in the status of TokenReviews.
      this.#trouble = `: ${(error as Error).message}`;
    }
  }
}

/**
 * Returns true if `now` is less than `periodMs` before or after `sinceMs`. A time long after `now` has no effect,
 * because it only shows that the clock was set back.
 */
function isWithin(periodMs: number, sinceMs: number, now: number): boolean {
  return Math.abs(now - sinceMs) < periodMs;
}

/** Returns undefined for keys that do not verify signatures, and for unsupported key types. */
function keyOf(jwk: unknown): VerificationKey | undefined {
  if (!isMap(jwk) || (jwk['use'] !== undefined && jwk['use'] !== 'sig')) return undefined;
  try {
    const key = verificationKey(createPublicKey({ key: jwk as Record<string, string>, format: 'jwk' }));
    return typeof jwk['kid'] === 'string' ? { ...key, id: jwk['kid'] } : key;
  } catch {
    return undefined;
  }
}

/**
 * Validates the audience, lifetime and signature algorithm. Returns the error message, or undefined for a valid token.
 */
function problemOf({ header, claims }: UnverifiedJwt, issuer: JwtIssuer, now: number): string | undefined {
  const { audiences, signingAlgs } = issuer;
  const audience = getOwn(claims as JsonMap, 'aud');
  if (!audiences.some((one) => one === audience || (Array.isArray(audience) && audience.includes(one)))) {
    const quoted = audiences.map((one) => JSON.stringify(one)).join(' ');
    return `expected audience ${audiences.length === 1 ? quoted : `in [${quoted}]`} got ${JSON.stringify(audience ?? [])}`;
  }
  const expires = getOwn(claims as JsonMap, 'exp');
  const begins = getOwn(claims as JsonMap, 'nbf');
  if (typeof expires !== 'number' || expires * 1_000 <= now) return 'token is expired';
  if (typeof begins === 'number' && begins * 1_000 > now + 5 * 60_000)
    return 'current time before the nbf (not before) time';
  const algorithm = getOwn(header as JsonMap, 'alg');
  if (typeof algorithm === 'string' && signingAlgs.includes(algorithm)) return undefined;
  const expected = signingAlgs.map((one) => JSON.stringify(one)).join(' ');
  return `id token signed with unsupported algorithm, expected [${expected}] got ${JSON.stringify(algorithm ?? '')}`;
}
