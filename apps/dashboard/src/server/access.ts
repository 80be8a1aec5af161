import { randomBytes, timingSafeEqual } from 'node:crypto';
import type { Credentials } from '../credential-headers.ts';

/**
 * Decides which requests may use the cluster, and with which credentials.
 *
 * A request needs both secrets of a session: the cookie and the key. Browsers send a cookie to all ports of a host, so
 * also to a pod that the user opens with port-forward. The key is in the storage of the page, which belongs to one
 * port, and the server sends it only once, when the session starts.
 */
export interface Access {
  /** How users get access: `address` if the address of the server contains a token, `login` if users enter a token. */
  readonly kind: 'address' | 'login';
  /** Whether a browser has the cookie of a session. It then receives the page, which is the same for everybody. */
  hasCookie(cookieHeader: string | undefined): boolean;
  /** Returns undefined unless the cookie and the key belong to the same session. */
  credentials(cookieHeader: string | undefined, key: string): Credentials | undefined;
}

/** The secrets that a browser receives when its session starts. */
export interface NewSession {
  /** The value of a Set-Cookie header. */
  readonly cookie: string;
  readonly key: string;
}

/** Returns a secret that cannot be guessed. */
export function randomToken(): string {
  return randomBytes(32).toString('base64url');
}

/** Compares two secrets in constant time. */
export function isEqual(given: string, expected: string): boolean {
  const a = Buffer.from(given);
  const b = Buffer.from(expected);
  return a.length === b.length && timingSafeEqual(a, b);
}

/**
 * Returns the name of a cookie. Browsers send the cookies of a host to all of its ports, so each server needs a name of
 * its own.
 */
export function cookieName(): string {
  return `wherry-dashboard-${randomBytes(4).toString('hex')}`;
}

/** Returns the value of a Set-Cookie header. Other web sites cannot use the cookie, and scripts cannot read it. */
export function setCookie(name: string, value: string): string {
  return `${name}=${value}; Path=/; HttpOnly; SameSite=Strict`;
}

export function readCookie(header: string | undefined, name: string): string | undefined {
  const pair = header?.split(';').find((part) => part.trim().startsWith(`${name}=`));
  return pair?.trim().slice(name.length + 1);
}
