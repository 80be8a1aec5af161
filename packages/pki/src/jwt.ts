import { createHash, createPublicKey, type KeyObject } from 'node:crypto';
import { decodeProtectedHeader } from 'jose/decode/protected_header';
import { compactVerify } from 'jose/jws/compact/verify';
import { decodeJwt } from 'jose/jwt/decode';
import { SignJWT } from 'jose/jwt/sign';

/** The content of a JSON Web Token whose signature is not verified yet. */
export interface UnverifiedJwt {
  readonly header: Readonly<Record<string, unknown>>;
  readonly claims: Readonly<Record<string, unknown>>;
}

/** A published public key (RFC 7517). */
export interface Jwk {
  readonly use: 'sig';
  readonly kid: string;
  readonly alg: Algorithm;
  readonly [member: string]: unknown;
}

/** A public key that verifies tokens. */
export interface VerificationKey {
  readonly id: string;
  /** The algorithm that `signJwt` uses with this key. */
  readonly algorithm: Algorithm;
  readonly key: KeyObject;
}

type Algorithm = 'RS256' | 'ES256' | 'ES384' | 'ES512';

/** Longer tokens are rejected before they are parsed. */
const maxTokenLength = 32 * 1024;
const curves: Readonly<Record<string, Algorithm>> = { prime256v1: 'ES256', secp384r1: 'ES384', secp521r1: 'ES512' };

/** Algorithms that `isSignedBy` can verify. */
export const signatureAlgorithms: readonly string[] = ['RS', 'ES', 'PS'].flatMap((scheme) =>
  [256, 384, 512].map((bits) => `${scheme}${bits}`),
);

/**
 * Returns the public key, with its id and algorithm, for a private or public key. As in upstream, the id is a hash of
 * the public key. @throws {Error} for a key that is neither RSA nor of the curves P-256, P-384, P-521
 */
export function verificationKey(key: KeyObject): VerificationKey {
  const publicKey = key.type === 'private' ? createPublicKey(key) : key;
  const algorithm = key.asymmetricKeyType === 'rsa' ? 'RS256' : curves[key.asymmetricKeyDetails?.namedCurve ?? ''];
  if (algorithm === undefined) throw new Error('a key for tokens must be RSA, or of the curve P-256, P-384 or P-521');
  const id = createHash('sha256')
    .update(publicKey.export({ type: 'spki', format: 'der' }))
    .digest('base64url');
  return { id, algorithm, key: publicKey };
}

export function signJwt(privateKey: KeyObject, claims: Readonly<Record<string, unknown>>): Promise<string> {
  const { id, algorithm } = verificationKey(privateKey);
  return new SignJWT(claims).setProtectedHeader({ alg: algorithm, kid: id }).sign(privateKey);
}

/** Parses a token without verifying its signature. @returns undefined if the text is not a token */
export function parseJwt(token: string): UnverifiedJwt | undefined {
  if (token.length > maxTokenLength) return undefined;
  try {
    return { header: decodeProtectedHeader(token), claims: decodeJwt(token) };
  } catch {
    // Bearer tokens of other authenticators arrive here too.
    return undefined;
  }
}

/**
 * Whether one of the keys signed the token: the key that the header's `kid` names, or any key if there is no `kid`.
 * @param accepted algorithms that the header may name; by default only the key's own `algorithm`
 */
export async function isSignedBy(
  token: string,
  { header: { kid = '', crit } }: UnverifiedJwt,
  keys: readonly VerificationKey[],
  accepted?: readonly string[],
): Promise<boolean> {
  // `crit` lists extensions that a verifier must support. None is supported.
  if (crit !== undefined) return false;
  const candidates = keys.filter(({ id }) => kid === '' || kid === id);
  const results = await Promise.allSettled(
    candidates.map(({ key, algorithm }) => compactVerify(token, key, { algorithms: [...(accepted ?? [algorithm])] })),
  );
  return results.some(({ status }) => status === 'fulfilled');
}

/** Converts a key to the format of /openid/v1/jwks. */
export function toJwk({ id, algorithm, key }: VerificationKey): Jwk {
  return { use: 'sig', kid: id, alg: algorithm, ...key.export({ format: 'jwk' }) };
}
