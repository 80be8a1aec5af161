import type { Secret } from '@wherry/api';

const tokenSecretType = 'bootstrap.kubernetes.io/token';
const prefix = 'bootstrap-token-';

/** A token with which new nodes authenticate. */
export interface BootstrapToken {
  readonly id: string;
  readonly secret: string;
  /** Whether the token signs the ConfigMap cluster-info. */
  readonly signs: boolean;
  /** Expiration time in milliseconds since the epoch. An invalid time counts as expired. */
  readonly expiresAtMs: number | undefined;
}

export function isBootstrapSecret({ type, metadata }: Secret): boolean {
  return type === tokenSecretType && metadata.namespace === 'kube-system';
}

/** Parses the Secret of a bootstrap token. Returns undefined for other Secrets, and for one with the wrong name. */
export function readBootstrapToken(object: Secret): BootstrapToken | undefined {
  if (!isBootstrapSecret(object)) return undefined;
  const text = (key: string) => Buffer.from(object.data?.[key] ?? '', 'base64').toString();
  const id = text('token-id');
  const secret = text('token-secret');
  const expiration = text('expiration');
  if (id === '' || secret === '' || object.metadata.name !== `${prefix}${id}`) return undefined;
  return { id, secret, signs: text('usage-bootstrap-signing') === 'true', expiresAtMs: timeOf(expiration) };
}

export function expirationOf({ data }: Secret): number | undefined {
  return timeOf(Buffer.from(data?.['expiration'] ?? '', 'base64').toString());
}

function timeOf(expiration: string): number | undefined {
  if (expiration === '') return undefined;
  const at = Date.parse(expiration);
  return Number.isNaN(at) ? 0 : at;
}
