import type { IncomingMessage } from 'node:http';
import type { TLSSocket } from 'node:tls';
import {
  CertificateAuthenticator,
  connectionOf,
  FrontProxyAuthenticator,
  type Connection,
  type RequestHeaderOptions,
} from '@wherry/client/authenticators';
import { parseJwt } from '@wherry/pki/jwt';
import type { User } from '../../request/context.ts';
import { PlainHistogram } from '../../request/plain-histogram.ts';
import { authenticateBootstrapToken } from './authenticate-bootstrap-token.ts';
import { OidcAuthenticator } from './authenticate-oidc.ts';
import { ServiceAccountAuthenticator } from './authenticate-service-account.ts';
import { parseTokenAuthFile, StaticTokenAuthenticator } from './authenticate-static-token.ts';
import { takeBearerToken } from './bearer-token.ts';
import { issuerOfFlags, type JwtIssuer, type OidcOptions } from './jwt-issuer.ts';
import { closeWhenRemoved, isRemovedUser } from './removed-users.ts';
import type { ServiceAccountKeys } from './service-account-keys.ts';
import type { FindCachedObject, TokenAuthenticatorResult } from './token-authenticator.ts';

/** The accepted credentials. Certificates, keys and files are passed as their content, not as paths. */
export interface AuthenticationOptions {
  readonly anonymous: boolean;
  readonly clientCa: string | undefined;
  readonly requestHeader: RequestHeaderOptions | undefined;
  /** The content of --token-auth-file. */
  readonly tokenFile: string | undefined;
  readonly bootstrapTokens: boolean;
  readonly serviceAccounts: ServiceAccountKeys | undefined;
  readonly oidc: OidcOptions | undefined;
  /**
   * The audiences of this apiserver. Tokens in requests must be issued for one of them, and TokenReviews default to
   * them.
   */
  readonly audiences: readonly string[];
}

export type TokenAuthentication =
  | { readonly user: User; readonly audiences: readonly string[] | undefined }
  | { readonly error: string };

/** The authentication that --authentication-config and the token webhook add at the start. */
export interface ExternalAuthentication {
  /** Replaces the issuer of the --oidc flags. */
  readonly issuers?: readonly JwtIssuer[] | undefined;
  /** Replaces --anonymous-auth: whether requests without credentials are accepted for a path. */
  readonly allowsAnonymous?: ((path: string) => boolean) | undefined;
  readonly webhook?: TokenAuthenticator | undefined;
}

type TokenAuthenticator = (
  token: string,
  audiences: readonly string[],
  now: number,
) => TokenAuthenticatorResult | Promise<TokenAuthenticatorResult>;

const anonymous: User = { name: 'system:anonymous', groups: ['system:unauthenticated'] };
const authenticated = 'system:authenticated';

const hour = 3_600;
const day = 24 * hour;
const lifetimeBuckets = [
  0,
  hour / 2,
  hour,
  2 * hour,
  6 * hour,
  12 * hour,
  day,
  2 * day,
  4 * day,
  7 * day,
  30 * day,
  90 * day,
  180 * day,
  360 * day,
];

/** Authenticates requests in upstream's order: front proxy, client certificate, tokens, anonymous. */
export class Authenticator {
  readonly options: AuthenticationOptions;
  /** Remaining lifetime of the client certificates that authenticated requests, in seconds. */
  readonly certificateLifetimes = new PlainHistogram(lifetimeBuckets);
  readonly #lookUp: FindCachedObject;
  readonly #now: () => number;
  readonly #tokenNow: () => number;
  readonly #frontProxy: FrontProxyAuthenticator | undefined;
  readonly #certificates: CertificateAuthenticator | undefined;
  /** The authenticators for ID tokens, by the URL of their issuer. */
  #issuers: ReadonlyMap<unknown, OidcAuthenticator>;
  readonly #allowsAnonymous: (path: string) => boolean;
  readonly #tokens: readonly TokenAuthenticator[];

  /** @param tokenNow the clock for the expiry of tokens; by default the one for certificates */
  constructor(
    options: AuthenticationOptions & ExternalAuthentication,
    lookUp: FindCachedObject,
    now: () => number = Date.now,
    tokenNow = now,
  ) {
    this.options = options;
    this.#lookUp = lookUp;
    this.#now = now;
    this.#tokenNow = tokenNow;
    this.#frontProxy = options.requestHeader && new FrontProxyAuthenticator(options.requestHeader);
    this.#certificates = options.clientCa === undefined ? undefined : new CertificateAuthenticator(options.clientCa);
    const staticTokens =
      options.tokenFile === undefined ? undefined : new StaticTokenAuthenticator(parseTokenAuthFile(options.tokenFile));
    const accounts =
      options.serviceAccounts && new ServiceAccountAuthenticator(options.serviceAccounts, options.audiences, lookUp);
    this.#issuers = byUrl(options.issuers ?? (options.oidc ? [issuerOfFlags(options.oidc)] : []));
    this.#allowsAnonymous = options.allowsAnonymous ?? (() => options.anonymous);
    this.#tokens = [
      (token) => staticTokens?.authenticate(token),
      (token, audiences, at) => accounts?.authenticate(token, audiences, at),
      (token, _, at) => (options.bootstrapTokens ? authenticateBootstrapToken(token, lookUp, at) : undefined),
      // Issuers and the webhook come last, so that other tokens never wait for them.
      (token, _, at) => this.#authenticateIdToken(token, at),
      ...(options.webhook ? [options.webhook] : []),
    ];
  }

  /**
   * Downloads the keys of the issuers, so that the first request with an ID token does not wait for them.
   */
  async prepare(): Promise<void> {
    await Promise.all(this.#issuers.values().map((issuer) => issuer.refresh(this.#tokenNow())));
  }

  /** Replaces the issuers of ID tokens. @throws {Error} if a new issuer is unreachable; nothing changes then */
  async replaceIssuers(issuers: readonly JwtIssuer[]): Promise<void> {
    const next = byUrl(issuers);
    await Promise.all(next.values().map((one) => one.takeOver(this.#issuers.get(one.issuerUrl), this.#tokenNow())));
    this.#issuers = next;
  }

  /**
   * Returns the user who sent a request, before impersonation. Removes the credentials from the headers, so that they
   * are never forwarded.
   * @returns undefined for invalid credentials (401)
   */
  async authenticateRequest(request: IncomingMessage): Promise<User | undefined> {
    const user = await this.authenticateOn(connectionOf(request.socket as TLSSocket), request);
    if (user === undefined || isRemovedUser(user, this.#lookUp)) return undefined;
    closeWhenRemoved(request.socket, user, this.#lookUp);
    return user;
  }

  /** Authenticates a request that arrived on the given connection. Public for tests. */
  async authenticateOn(
    connection: Connection,
    request: Pick<IncomingMessage, 'headers' | 'rawHeaders' | 'url'>,
  ): Promise<User | undefined> {
    const now = this.#now();
    let claimed = false;
    const known =
      this.#frontProxy?.authenticate(connection, request, now) ?? this.#certificates?.authenticate(connection, now);
    const presented = takeBearerToken(request.headers);
    if (known !== undefined) {
      this.certificateLifetimes.observe((connection.certificate!.notAfter - now) / 1_000);
      return withAuthenticated(known);
    }
    // An untrusted client certificate is an invalid credential, so the request does not become anonymous.
    if (connection.certificate !== undefined) claimed = true;
    if (presented === 'malformed') claimed = true;
    else if (presented !== undefined) {
      const verdict = await this.authenticateToken(presented.token, this.options.audiences);
      return 'user' in verdict ? verdict.user : undefined;
    }
    return claimed || !this.#allowsAnonymous((request.url ?? '').split('?', 1)[0]!) ? undefined : anonymous;
  }

  /**
   * Authenticates the token of a request or a TokenReview. `error` contains the errors of all authenticators that
   * recognized the token.
   */
  async authenticateToken(token: string, wanted: readonly string[]): Promise<TokenAuthentication> {
    const now = this.#tokenNow();
    const errors: string[] = [];
    for (const authenticate of this.#tokens) {
      const verdict = await authenticate(token, wanted, now);
      if (verdict === undefined) continue;
      if ('error' in verdict) {
        errors.push(verdict.error);
        continue;
      }
      const audiences = verdict.audiences ?? this.#agreed(wanted);
      if (audiences !== undefined) return { user: withAuthenticated(verdict.user), audiences };
    }
    return { error: errors.length === 0 ? 'invalid bearer token' : `[invalid bearer token, ${errors.join(', ')}]` };
  }

  #authenticateIdToken(token: string, now: number): Promise<TokenAuthenticatorResult> | undefined {
    const jwt = this.#issuers.size === 0 ? undefined : parseJwt(token);
    return jwt && this.#issuers.get(jwt.claims['iss'])?.authenticate(token, now, jwt);
  }

  /**
   * Returns the audiences in `wanted` that this apiserver has, for tokens that do not specify their audiences. Returns
   * undefined if there are none, because the token is then invalid for the request.
   */
  #agreed(wanted: readonly string[]): readonly string[] | undefined {
    const own = this.options.audiences;
    const agreed = own.filter((audience) => wanted.includes(audience));
    return agreed.length > 0 || own.length === 0 ? agreed : undefined;
  }
}

function byUrl(issuers: readonly JwtIssuer[]): Map<unknown, OidcAuthenticator> {
  return new Map(issuers.map((issuer) => [issuer.url, new OidcAuthenticator(issuer)]));
}

function withAuthenticated(user: User): User {
  if (
    user.name === anonymous.name ||
    user.groups.includes(authenticated) ||
    user.groups.includes('system:unauthenticated')
  )
    return user;
  return { ...user, groups: [...user.groups, authenticated] };
}
