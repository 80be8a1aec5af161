import type { Credentials } from '../credential-headers.ts';
import { cookieName, isEqual, randomToken, readCookie, setCookie, type Access, type NewSession } from './access.ts';

/**
 * Access for the one user who knows the address that the server has printed. Requests have the credentials of the
 * kubeconfig. The token of an address works only once, because other users of the host can read it in the arguments of
 * the browser.
 */
export class AddressToken implements Access {
  readonly kind = 'address';
  readonly #session = randomToken();
  readonly #key = randomToken();
  readonly #cookieName = cookieName();
  readonly #onUsed: () => void;
  #token = randomToken();

  /** @param onUsed called when a token was used, and `address` returns the next one */
  constructor(onUsed: () => void = () => undefined) {
    this.#onUsed = onUsed;
  }

  /** Returns the address to open in a browser. */
  address(serverUrl: string): string {
    return `${serverUrl}/?token=${this.#token}`;
  }

  /** Exchanges the token of the address for the session. Returns undefined for a wrong or used token. */
  exchange(token: string): NewSession | undefined {
    if (!isEqual(token, this.#token)) return undefined;
    this.#token = randomToken();
    this.#onUsed();
    return { cookie: setCookie(this.#cookieName, this.#session), key: this.#key };
  }

  hasCookie(cookieHeader: string | undefined): boolean {
    return isEqual(readCookie(cookieHeader, this.#cookieName) ?? '', this.#session);
  }

  /** Returns no headers for the session, because the server's client already has the credentials of the kubeconfig. */
  credentials(cookieHeader: string | undefined, key: string): Credentials | undefined {
    return this.hasCookie(cookieHeader) && isEqual(key, this.#key) ? {} : undefined;
  }
}
