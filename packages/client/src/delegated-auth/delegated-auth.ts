import { createHash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { TLSSocket } from 'node:tls';
import type { SubjectAccessReview, TokenReview, UserInfo } from '@wherry/api';
import { customResource } from '../rest/custom-resource.ts';
import { ExpiringCache } from './expiring-cache.ts';
import type { RestClient } from '../rest/rest-client.ts';

export interface DelegatedAuthOptions {
  /**
   * Whether client certificates authenticate users. It must be false for a server without a client CA, because TLS
   * would then accept certificates from the host's public CAs.
   */
  readonly acceptCertificates: boolean;
  /** Time for which responses of the apiserver are cached. Default: 10 seconds, as in upstream's daemons. */
  readonly cacheTtlMs?: number | undefined;
}

/** The request to authorize: the part of a SubjectAccessReview that describes it. */
export type AccessAttributes = Pick<SubjectAccessReview['spec'], 'resourceAttributes' | 'nonResourceAttributes'>;

export interface AccessDecision {
  readonly allowed: boolean;
  /** Reason from the SubjectAccessReview. Often empty. */
  readonly reason: string;
}

// The resources are not imported from @wherry/api, because that would also load the schemas of all kinds.
const tokenReviews = customResource<TokenReview>({
  group: 'authentication.k8s.io',
  version: 'v1',
  kind: 'TokenReview',
  plural: 'tokenreviews',
  namespaced: false,
});
const subjectAccessReviews = customResource<SubjectAccessReview>({
  group: 'authorization.k8s.io',
  version: 'v1',
  kind: 'SubjectAccessReview',
  plural: 'subjectaccessreviews',
  namespaced: false,
});

const defaultCacheTtlMs = 10_000;
const maxCached = 1_000;
const timeoutMs = 10_000;

/**
 * Delegated authentication and authorization for a daemon's own HTTPS server: client certificates are verified by TLS,
 * bearer tokens and permissions by the apiserver (TokenReview, SubjectAccessReview).
 */
export class DelegatedAuth {
  readonly #client: Pick<RestClient, 'resource'>;
  readonly #acceptCertificates: boolean;
  readonly #users: ExpiringCache<UserInfo | undefined>;
  readonly #decisions: ExpiringCache<AccessDecision>;

  constructor(client: Pick<RestClient, 'resource'>, options: DelegatedAuthOptions) {
    const { acceptCertificates, cacheTtlMs = defaultCacheTtlMs } = options;
    this.#client = client;
    this.#acceptCertificates = acceptCertificates;
    this.#users = new ExpiringCache(cacheTtlMs, maxCached);
    this.#decisions = new ExpiringCache(cacheTtlMs, maxCached);
  }

  /**
   * Authenticates a request. @returns the user, or undefined without valid credentials. @throws if the apiserver does
   * not respond
   */
  async authenticate(request: IncomingMessage): Promise<UserInfo | undefined> {
    const user = this.#acceptCertificates ? certificateUser(request.socket as TLSSocket, Date.now()) : undefined;
    if (user !== undefined) return user;
    const [, token] = /^bearer +(\S+)$/i.exec(request.headers.authorization ?? '') ?? [];
    if (token === undefined) return undefined;
    return this.#users.get(createHash('sha256').update(token).digest('hex'), () => this.#reviewToken(token));
  }

  /** Checks whether the user has a permission. @throws if the apiserver does not respond */
  async authorize(user: UserInfo, attributes: AccessAttributes): Promise<AccessDecision> {
    // Members of system:masters have access even while the apiserver is down, as in upstream.
    if (user.groups?.includes('system:masters')) return { allowed: true, reason: '' };
    return this.#decisions.get(JSON.stringify([user, attributes]), () => this.#reviewAccess(user, attributes));
  }

  async #reviewToken(token: string): Promise<UserInfo | undefined> {
    const review = { metadata: { name: '' }, spec: { token } };
    const signal = AbortSignal.timeout(timeoutMs);
    const { status } = await this.#client.resource(tokenReviews).create(review, { signal });
    return status?.authenticated === true ? status.user : undefined;
  }

  async #reviewAccess({ username, ...rest }: UserInfo, attributes: AccessAttributes): Promise<AccessDecision> {
    const review = { metadata: { name: '' }, spec: { user: username, ...rest, ...attributes } };
    const signal = AbortSignal.timeout(timeoutMs);
    const { status } = await this.#client.resource(subjectAccessReviews).create(review, { signal });
    return { allowed: status?.allowed === true, reason: status?.reason ?? '' };
  }
}

/** User name and groups of a client certificate: its common name and its organizations. */
function certificateUser(socket: TLSSocket, nowMs: number): UserInfo | undefined {
  if (!socket.authorized) return undefined;
  const { subject, valid_to: validTo } = socket.getPeerCertificate();
  // A long connection may still be open after its certificate has expired.
  if (subject === undefined || !(Date.parse(validTo) > nowMs)) return undefined;
  const username = valuesOf(subject.CN).at(-1) ?? '';
  return username === '' ? undefined : { username, groups: [...valuesOf(subject.O), 'system:authenticated'] };
}

/** Node returns an array for a subject attribute that occurs several times, although its types declare a string. */
function valuesOf(attribute: unknown): string[] {
  return ([] as unknown[]).concat(attribute ?? []).map(String);
}
