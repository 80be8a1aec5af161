import { hash as digest } from 'node:crypto';
import { getOwn, type JsonMap } from '@wherry/apimachinery';
import { isSignedBy, parseJwt } from '@wherry/pki/jwt';
import { userFromClaims, userFromLegacyClaims } from './service-account-claims.ts';
import type { ServiceAccountKeys } from './service-account-keys.ts';
import type { FindCachedObject, TokenAuthenticatorResult } from './token-authenticator.ts';

/** The issuer of legacy tokens, which a controller stores in Secrets of type kubernetes.io/service-account-token. */
export const legacyTokenIssuer = 'kubernetes/serviceaccount';
/** Number of tokens whose verified signature is remembered. Expiry and bound objects are checked for every request. */
const maxRemembered = 4_096;

export class ServiceAccountAuthenticator {
  readonly #keys: ServiceAccountKeys;
  readonly #audiences: readonly string[];
  readonly #lookUp: FindCachedObject;
  /** Verified claims by the hash of their token. The least recently used entry is first. */
  readonly #verified = new Map<string, JsonMap>();

  constructor(keys: ServiceAccountKeys, audiences: readonly string[], lookUp: FindCachedObject) {
    this.#keys = keys;
    this.#audiences = audiences;
    this.#lookUp = lookUp;
  }

  async authenticate(token: string, wanted: readonly string[], now: number): Promise<TokenAuthenticatorResult> {
    const claims = await this.#verify(token);
    if (claims === undefined || 'error' in claims) return claims;
    const { verified } = claims;
    const issuer = getOwn(verified, 'iss');
    const own = audiencesOf(verified);
    if (own === undefined) return { error: 'the audience claim is malformed' };
    const audiences = (own.length === 0 ? this.#audiences : own).filter((audience) => wanted.includes(audience));
    if (audiences.length === 0) {
      const quoted = (list: readonly string[]) => `[${list.map((text) => JSON.stringify(text)).join(' ')}]`;
      return { error: `token audiences ${quoted(own)} is invalid for the target audiences ${quoted(wanted)}` };
    }
    const verdict =
      issuer === legacyTokenIssuer
        ? userFromLegacyClaims(verified, token, this.#lookUp)
        : userFromClaims(verified, this.#lookUp, now);
    return 'error' in verdict ? verdict : { user: verdict.user, audiences };
  }

  async #verify(token: string): Promise<{ verified: JsonMap } | { error: string } | undefined> {
    const hash = digest('sha256', token, 'base64');
    const known = this.#verified.get(hash);
    if (known !== undefined) {
      this.#verified.delete(hash);
      this.#verified.set(hash, known);
      return { verified: known };
    }
    const jwt = parseJwt(token);
    if (jwt === undefined) return undefined;
    const issuer = getOwn(jwt.claims as JsonMap, 'iss');
    if (issuer !== legacyTokenIssuer && !this.#keys.issuers.some((one) => one === issuer)) return undefined;
    if (!(await isSignedBy(token, jwt, this.#keys.keys))) return { error: 'invalid signature' };
    const verified = jwt.claims as JsonMap;
    this.#verified.set(hash, verified);
    if (this.#verified.size > maxRemembered) this.#verified.delete(this.#verified.keys().next().value!);
    return { verified };
  }
}

/**
 * Returns the claim `aud` as a list. It can be a string or a list of strings (RFC 7519). The result is empty if the
 * claim is missing, and undefined if it has another type.
 */
function audiencesOf(claims: JsonMap): string[] | undefined {
  const value = getOwn(claims, 'aud');
  if (typeof value === 'string') return [value];
  if (value === undefined) return [];
  const isList = Array.isArray(value) && value.every((one): one is string => typeof one === 'string');
  return isList ? value : undefined;
}
