import { createHash, timingSafeEqual } from 'node:crypto';
import type { Secret } from '@wherry/api';
import type { FindCachedObject, TokenAuthenticatorResult } from './token-authenticator.ts';

const tokenPattern = /^([a-z0-9]{6})\.([a-z0-9]{16})$/;
const groupPattern = /^system:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]$/;
const secretType = 'bootstrap.kubernetes.io/token';

/**
 * Authenticates a bootstrap token `<id>.<secret>`, with which new nodes join, by the Secret
 * kube-system/bootstrap-token-<id>. A rejection has no reason, so that clients learn nothing about the Secret.
 */
export function authenticateBootstrapToken(
  token: string,
  lookUp: FindCachedObject,
  now: number,
): TokenAuthenticatorResult {
  const match = tokenPattern.exec(token);
  if (match === null) return undefined;
  const [, id = '', secretPart = ''] = match;
  const secret = lookUp('/v1/secrets', `kube-system/bootstrap-token-${id}`) as Secret | undefined;
  if (secret === undefined || secret.metadata.deletionTimestamp !== undefined || secret.type !== secretType)
    return undefined;
  const data = (key: string): string => {
    const base64 = secret.data && Object.hasOwn(secret.data, key) ? secret.data[key] : undefined;
    return Buffer.from(base64 ?? '', 'base64').toString();
  };
  if (!sameSecret(data('token-secret'), secretPart) || data('token-id') !== id) return undefined;
  if (isExpired(data('expiration'), now) || data('usage-bootstrap-authentication') !== 'true') return undefined;
  const extra = data('auth-extra-groups');
  const groups = extra === '' ? [] : extra.split(',');
  if (!groups.every((group) => groupPattern.test(group))) return undefined;
  return { user: { name: `system:bootstrap:${id}`, groups: [...new Set(['system:bootstrappers', ...groups])].sort() } };
}

/** An invalid date counts as expired, so that a broken Secret grants no access. */
function isExpired(expiration: string, now: number): boolean {
  if (expiration === '') return false;
  const at = Date.parse(expiration);
  return !(at > now);
}

/** Compares hashes in constant time, so that the duration reveals neither the secret nor its length. */
function sameSecret(a: string, b: string): boolean {
  const hash = (text: string) => createHash('sha256').update(text).digest();
  return a !== '' && timingSafeEqual(hash(a), hash(b));
}
