import { host } from './host.ts';

/** The server needs the key of the session beside its cookie. All tabs of the dashboard share it. */
const storageKey = 'wherry-session-key';

/** Stores the key that the first document of a session contains. Call it once, at the start. */
export function storeSessionKey(): void {
  const { dataset } = document.documentElement;
  if (dataset['sessionKey'] !== undefined) host.storage.setItem(storageKey, dataset['sessionKey']);
  delete dataset['sessionKey'];
}

export function sessionKey(): string {
  return host.storage?.getItem(storageKey) ?? '';
}

/** Whether users of this dashboard log in with a token. */
export function hasLogin(): boolean {
  return document.documentElement.dataset['access'] === 'login';
}
