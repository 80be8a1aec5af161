import { StatusError } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';
import type { Credentials } from '../credential-headers.ts';
import { cookieName, isEqual, randomToken, readCookie, setCookie, type Access, type NewSession } from './access.ts';

interface Session {
  readonly token: string;
  readonly key: string;
  lastUsedMs: number;
}

const maxSessions = 1_000;
const idleMs = 12 * 3_600_000;

/**
 * Access for users who each enter a bearer token, such as one of a service account. The token stays in the memory of
 * this server. All requests of a user have that user's token and no other credentials.
 */
export class LoginSessions implements Access {
  readonly kind = 'login';
  readonly #client: RestClient;
  readonly #now: () => number;
  readonly #cookieName = cookieName();
  /** Sessions by the value of their cookie, in the order of their last use. */
  readonly #sessions = new Map<string, Session>();

  /** @param client a client without credentials, because each request has the token of its user */
  constructor(client: RestClient, now: () => number = Date.now) {
    this.#client = client;
    this.#now = now;
  }

  /**
   * Starts a session if the apiserver accepts the token.
   * @returns undefined for a token that is not valid
   * @throws {ConnectionError} if the apiserver does not respond
   */
  async logIn(token: string): Promise<NewSession | undefined> {
    // Other characters cannot be part of a header.
    if (!/^[\w.~+/=:-]+$/.test(token)) return undefined;
    try {
      await this.#client.request({
        method: 'POST',
        path: '/apis/authentication.k8s.io/v1/selfsubjectreviews',
        headers: { authorization: `Bearer ${token}` },
        body: { apiVersion: 'authentication.k8s.io/v1', kind: 'SelfSubjectReview' },
      });
    } catch (error) {
      if (error instanceof StatusError && [401, 403].includes(error.code)) return undefined;
      throw error;
    }
    const id = randomToken();
    const key = randomToken();
    this.#sessions.set(id, { token, key, lastUsedMs: this.#now() });
    const [oldest] = this.#sessions.keys();
    if (this.#sessions.size > maxSessions && oldest !== undefined) this.#sessions.delete(oldest);
    return { cookie: setCookie(this.#cookieName, id), key };
  }

  /** Ends a session if the key is its own. @returns the value of a Set-Cookie header that removes the cookie */
  logOut(cookieHeader: string | undefined, key: string): string {
    if (this.credentials(cookieHeader, key) !== undefined) this.#sessions.delete(this.#idOf(cookieHeader));
    return `${setCookie(this.#cookieName, '')}; Max-Age=0`;
  }

  hasCookie(cookieHeader: string | undefined): boolean {
    return this.#find(this.#idOf(cookieHeader)) !== undefined;
  }

  credentials(cookieHeader: string | undefined, key: string): Credentials | undefined {
    const id = this.#idOf(cookieHeader);
    const session = this.#find(id);
    if (session === undefined || !isEqual(key, session.key)) return undefined;
    session.lastUsedMs = this.#now();
    this.#sessions.delete(id);
    this.#sessions.set(id, session);
    return { authorization: `Bearer ${session.token}` };
  }

  #idOf(cookieHeader: string | undefined): string {
    return readCookie(cookieHeader, this.#cookieName) ?? '';
  }

  /** Returns a session, unless it has been idle for too long. */
  #find(id: string): Session | undefined {
    const session = this.#sessions.get(id);
    if (session !== undefined && session.lastUsedMs + idleMs < this.#now()) this.#sessions.delete(id);
    return this.#sessions.get(id);
  }
}
