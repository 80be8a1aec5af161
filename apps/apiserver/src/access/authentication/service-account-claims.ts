import type { Secret } from '@wherry/api';
import { getOwn, isMap, type JsonMap, type KubeObject } from '@wherry/apimachinery';
import { credentialIdKey } from '@wherry/client/authenticators';
import type { User } from '../../request/context.ts';
import type { FindCachedObject } from './token-authenticator.ts';

/** The claims of a service account token. Times are in seconds since 1970. */
export interface ServiceAccountClaims {
  readonly aud: readonly string[];
  readonly exp: number;
  readonly iat: number;
  readonly iss: string;
  readonly jti: string;
  readonly nbf: number;
  readonly sub: string;
  readonly 'kubernetes.io': {
    readonly namespace: string;
    readonly serviceaccount: Reference;
    readonly pod?: Reference | undefined;
    readonly node?: Reference | undefined;
    readonly secret?: Reference | undefined;
    readonly warnafter?: number | undefined;
  };
}

interface Reference {
  readonly name: string;
  readonly uid?: string | undefined;
}

/**
 * The object that a token is bound to: a pod, a node or a Secret. The token becomes invalid when the object is deleted.
 * A token for a pod also contains the pod's node, whose deletion has no effect.
 */
export interface TokenBinding {
  readonly pod?: KubeObject | undefined;
  readonly node?: KubeObject | undefined;
  readonly secret?: KubeObject | undefined;
}

export interface ServiceAccountClaimOptions {
  readonly issuer: string;
  readonly audiences: readonly string[];
  readonly expirationSeconds: number;
  /** Age of the token in seconds from which on requests with it produce a warning. If absent, there is no warning. */
  readonly warnAfterSeconds: number | undefined;
  readonly id: string;
  readonly now: number;
}

/**
 * Tolerance for clock differences when the times in a token are checked. If a token is bound to a pod or another
 * object, it also remains valid for this time after the deletionTimestamp of the object.
 */
const leewayMs = 60_000;
const extraPrefix = 'authentication.kubernetes.io/';

export function serviceAccountUsername(namespace: string, name: string): string {
  return `system:serviceaccount:${namespace}:${name}`;
}

export function serviceAccountClaims(
  account: KubeObject,
  binding: TokenBinding,
  options: ServiceAccountClaimOptions,
): ServiceAccountClaims {
  const now = Math.floor(options.now / 1_000);
  const { namespace = '', name } = account.metadata;
  const { pod, node, secret } = binding;
  const warnafter = options.warnAfterSeconds === undefined ? undefined : now + options.warnAfterSeconds;
  return {
    aud: options.audiences,
    exp: now + options.expirationSeconds,
    iat: now,
    iss: options.issuer,
    jti: options.id,
    'kubernetes.io': {
      namespace,
      ...(node && { node: referenceTo(node) }),
      ...(pod && { pod: referenceTo(pod) }),
      ...(secret && { secret: referenceTo(secret) }),
      serviceaccount: referenceTo(account),
      ...(warnafter === undefined ? {} : { warnafter }),
    },
    nbf: now,
    sub: serviceAccountUsername(namespace, name),
  };
}

/** Returns the user of a token with a valid signature, if its service account and bound object still exist. */
export function userFromClaims(
  claims: JsonMap,
  lookUp: FindCachedObject,
  now: number,
): { user: User } | { error: string } {
  const late = timeError(claims, now);
  if (late !== undefined) return { error: late };
  const about = mapOf(claims, 'kubernetes.io');
  const namespace = textOf(about, 'namespace');
  const account = mapOf(about, 'serviceaccount');
  const name = textOf(account, 'name');
  const found = lookUp('/v1/serviceaccounts', `${namespace}/${name}`);
  if (found === undefined) return { error: `serviceaccounts ${JSON.stringify(name)} not found` };
  if (isGone(found, now)) return { error: `service account ${namespace}/${name} has been deleted` };
  if (found.metadata.uid !== textOf(account, 'uid')) {
    return {
      error: `service account UID (${found.metadata.uid ?? ''}) does not match claim (${textOf(account, 'uid')})`,
    };
  }
  const lost = boundError(about, namespace, lookUp, now);
  if (lost !== undefined) return { error: lost };
  return { user: userOf(claims, about, namespace, name) };
}

/**
 * Returns the user of a legacy token, which is stored in a Secret. It has no audience and no expiry. It is valid as
 * long as the Secret exists.
 */
export function userFromLegacyClaims(
  claims: JsonMap,
  token: string,
  lookUp: FindCachedObject,
): { user: User } | { error: string } {
  const part = (key: string) => textOf(claims, `kubernetes.io/serviceaccount/${key}`);
  const namespace = part('namespace');
  const name = part('service-account.name');
  const secretName = part('secret.name');
  if (textOf(claims, 'sub') === '') return { error: 'sub claim is missing' };
  if (namespace === '') return { error: 'namespace claim is missing' };
  if (secretName === '') return { error: 'secretName claim is missing' };
  if (name === '') return { error: 'serviceAccountName claim is missing' };
  if (part('service-account.uid') === '') return { error: 'serviceAccountUID claim is missing' };
  if (textOf(claims, 'sub') !== serviceAccountUsername(namespace, name)) return { error: 'sub claim is invalid' };
  const secret = lookUp('/v1/secrets', `${namespace}/${secretName}`) as Secret | undefined;
  if (secret === undefined || secret.metadata.deletionTimestamp !== undefined)
    return { error: 'Token has been invalidated' };
  const kept = secret.data && Object.hasOwn(secret.data, 'token') ? secret.data['token'] : '';
  // No constant-time comparison is needed. The signature is already verified, so a different token is an older one of
  // the same Secret.
  if (Buffer.from(kept ?? '', 'base64').toString() !== token) return { error: "Token does not match server's copy" };
  const account = lookUp('/v1/serviceaccounts', `${namespace}/${name}`);
  if (account === undefined) return { error: `serviceaccounts ${JSON.stringify(name)} not found` };
  if (account.metadata.deletionTimestamp !== undefined)
    return { error: `ServiceAccount ${namespace}/${name} has been deleted` };
  const uid = part('service-account.uid');
  if (account.metadata.uid !== uid)
    return { error: `ServiceAccount UID (${account.metadata.uid ?? ''}) does not match claim (${uid})` };
  return { user: accountUser(namespace, name, uid, undefined) };
}

function timeError(claims: JsonMap, now: number): string | undefined {
  const at = (key: string) => {
    const seconds = getOwn(claims, key);
    return typeof seconds === 'number' ? seconds * 1_000 : undefined;
  };
  const expires = at('exp');
  const begins = at('nbf');
  const issued = at('iat');
  if (begins !== undefined && now + leewayMs < begins) return 'service account token is not valid yet';
  // The apiserver issues only tokens with an expiry.
  if (expires === undefined || now - leewayMs > expires) return 'service account token has expired';
  if (issued !== undefined && now + leewayMs < issued)
    return 'service account token claims could not be validated due to unexpected validation error';
  return undefined;
}

function boundError(about: JsonMap, namespace: string, lookUp: FindCachedObject, now: number): string | undefined {
  const bound: [kind: string, claim: string, id: string, key: (name: string) => string][] = [
    ['secret', 'secret', '/v1/secrets', (name) => `${namespace}/${name}`],
    ['pod', 'pod', '/v1/pods', (name) => `${namespace}/${name}`],
  ];
  // The node is only checked in tokens without a pod.
  if (getOwn(about, 'pod') === undefined) bound.push(['node', 'node', '/v1/nodes', (name) => name]);
  for (const [kind, claim, id, key] of bound) {
    if (getOwn(about, claim) === undefined) continue;
    const reference = mapOf(about, claim);
    const object = lookUp(id, key(textOf(reference, 'name')));
    if (object === undefined || isGone(object, now)) return 'service account token has been invalidated';
    const uid = textOf(reference, 'uid');
    if (object.metadata.uid !== uid) {
      return `${kind} UID (${object.metadata.uid ?? ''}) does not match service account ${kind} ref claim (${uid})`;
    }
  }
  return undefined;
}

function isGone({ metadata }: KubeObject, now: number): boolean {
  return metadata.deletionTimestamp !== undefined && Date.parse(metadata.deletionTimestamp) < now - leewayMs;
}

function userOf(claims: JsonMap, about: JsonMap, namespace: string, name: string): User {
  const extra: Record<string, string[]> = {};
  const id = textOf(claims, 'jti');
  if (id !== '') extra[credentialIdKey] = [`JTI=${id}`];
  for (const kind of ['node', 'pod']) {
    const reference = mapOf(about, kind);
    const named = textOf(reference, 'name');
    const uid = textOf(reference, 'uid');
    if (named !== '') extra[`${extraPrefix}${kind}-name`] = [named];
    if (uid !== '') extra[`${extraPrefix}${kind}-uid`] = [uid];
  }
  return accountUser(namespace, name, textOf(mapOf(about, 'serviceaccount'), 'uid'), extra);
}

function accountUser(namespace: string, name: string, uid: string, extra: User['extra']): User {
  return {
    name: serviceAccountUsername(namespace, name),
    uid,
    groups: ['system:serviceaccounts', `system:serviceaccounts:${namespace}`],
    ...(extra === undefined || Object.keys(extra).length === 0 ? {} : { extra }),
  };
}

function referenceTo({ metadata }: KubeObject): Reference {
  return metadata.uid === undefined ? { name: metadata.name } : { name: metadata.name, uid: metadata.uid };
}

function mapOf(map: JsonMap, key: string): JsonMap {
  const value = getOwn(map, key);
  return isMap(value) ? value : {};
}

function textOf(map: JsonMap, key: string): string {
  const value = getOwn(map, key);
  return typeof value === 'string' ? value : '';
}
