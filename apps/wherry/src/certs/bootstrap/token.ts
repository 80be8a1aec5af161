import { randomInt } from 'node:crypto';
import { type Secret, secrets } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { isStatusReason } from '@wherry/command-line';

/**
 * Bootstrap token, such as `abcdef.0123456789abcdef`, with which a new host and its cluster authenticate each other.
 */
export interface BootstrapToken {
  readonly id: string;
  readonly secret: string;
}

export const bootstrapTokenType = 'bootstrap.kubernetes.io/token';
export const bootstrapTokenNamespace = 'kube-system';
/** Default group of users that authenticate with a bootstrap token, as in kubeadm. */
export const defaultBootstrapTokenGroup = 'system:bootstrappers:kubeadm:default-node-token';
export const bootstrapTokenUsages = ['authentication', 'signing'] as const;

export const bootstrapTokenPattern: RegExp = /^([a-z0-9]{6})\.([a-z0-9]{16})$/;
export const bootstrapTokenIdPattern: RegExp = /^[a-z0-9]{6}$/;
const groupPattern = /^system:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]$/;
const alphabet = '0123456789abcdefghijklmnopqrstuvwxyz';

/** @throws {Error} with kubeadm's message */
export function parseBootstrapToken(text: string): BootstrapToken {
  const [, id, secret] = bootstrapTokenPattern.exec(text) ?? [];
  // The message does not repeat the text, because a mistyped token is almost a secret.
  if (id === undefined || secret === undefined)
    throw new Error('the bootstrap token was not of the form "\\A([a-z0-9]{6})\\.([a-z0-9]{16})\\z"');
  return { id, secret };
}

export function generateBootstrapToken(): string {
  const word = (length: number): string => Array.from({ length }, () => alphabet[randomInt(alphabet.length)]).join('');
  return `${word(6)}.${word(16)}`;
}

export interface BootstrapTokenOptions {
  /** Lifetime of the token; 0 if it never expires. */
  readonly ttlMs: number;
  readonly usages: readonly string[];
  readonly groups: readonly string[];
  readonly description: string;
}

/** @throws {Error} if the token cannot have these usages or groups */
export function bootstrapTokenSecret(
  { id, secret }: BootstrapToken,
  options: BootstrapTokenOptions,
  now: number,
): Secret {
  checkOptions(options);
  const { ttlMs, usages, groups, description } = options;
  return {
    metadata: { name: bootstrapTokenSecretName(id), namespace: bootstrapTokenNamespace },
    type: bootstrapTokenType,
    data: base64Values({
      'token-id': id,
      'token-secret': secret,
      ...(ttlMs === 0 ? {} : { expiration: new Date(now + ttlMs).toISOString().replace(/\.\d+Z$/, 'Z') }),
      ...Object.fromEntries(usages.map((usage) => [`usage-bootstrap-${usage}`, 'true'])),
      ...(description === '' ? {} : { description }),
      ...(groups.length === 0 ? {} : { 'auth-extra-groups': groups.join(',') }),
    }),
  };
}

export function bootstrapTokenSecretName(id: string): string {
  return `bootstrap-token-${id}`;
}

function checkOptions({ ttlMs, usages, groups }: BootstrapTokenOptions): void {
  if (!Number.isFinite(ttlMs) || ttlMs < 0) throw new Error('the lifetime of a token must not be negative');
  const unknown = usages.filter((usage) => !bootstrapTokenUsages.includes(usage as 'signing'));
  if (unknown.length > 0)
    throw new Error(`invalid usages: ${unknown.join(', ')}, valid usage options: ${bootstrapTokenUsages.join(', ')}`);
  const wrong = groups.find((group) => !groupPattern.test(group));
  if (wrong !== undefined)
    throw new Error(`bootstrap group ${JSON.stringify(wrong)} is invalid (must match ${String(groupPattern)})`);
}

/** Contents of a bootstrap token Secret. */
export interface BootstrapTokenDetails extends BootstrapToken {
  /** Expiration time in milliseconds since 1970; undefined if the token never expires, NaN if the time is invalid. */
  readonly expiresAtMs: number | undefined;
  readonly usages: readonly string[];
  readonly groups: readonly string[];
  readonly description: string;
}

export function parseBootstrapTokenSecret(object: Secret): BootstrapTokenDetails | undefined {
  if (object.type !== bootstrapTokenType) return undefined;
  const text = (key: string): string =>
    Buffer.from((Object.hasOwn(object.data ?? {}, key) && object.data?.[key]) || '', 'base64').toString('utf8');
  const id = text('token-id');
  const secret = text('token-secret');
  const expiration = text('expiration');
  const groups = text('auth-extra-groups');
  if (!bootstrapTokenPattern.test(`${id}.${secret}`) || object.metadata.name !== bootstrapTokenSecretName(id))
    return undefined;
  return {
    id,
    secret,
    expiresAtMs: expiration === '' ? undefined : Date.parse(expiration),
    usages: bootstrapTokenUsages.filter((usage) => text(`usage-bootstrap-${usage}`) === 'true'),
    groups: groups === '' ? [] : groups.split(','),
    description: text('description'),
  };
}

function base64Values(data: Record<string, string>): Record<string, string> {
  return Object.fromEntries(Object.entries(data).map(([key, text]) => [key, Buffer.from(text).toString('base64')]));
}

export interface CreateBootstrapTokenOptions extends BootstrapTokenOptions {
  /** The token to create; a random token by default. */
  readonly token?: string | undefined;
  /** Whether to update an existing token with the same ID, which exists if `init` is run again. */
  readonly replace?: boolean | undefined;
}

/** Creates a bootstrap token in the cluster. Returns the token. Throws an error if a token with this ID exists. */
export async function createBootstrapToken(client: RestClient, options: CreateBootstrapTokenOptions): Promise<string> {
  const token = options.token ?? generateBootstrapToken();
  const { id, secret } = parseBootstrapToken(token);
  const object = bootstrapTokenSecret({ id, secret }, options, Date.now());
  const resource = client.resource(secrets);
  try {
    await resource.create(object);
  } catch (error) {
    if (!isStatusReason(error, 'AlreadyExists')) throw error;
    if (options.replace !== true)
      throw new Error(`a token with id ${JSON.stringify(id)} already exists`, { cause: error });
    const { metadata } = await resource.get(bootstrapTokenSecretName(id), { namespace: bootstrapTokenNamespace });
    await resource.update({ ...object, metadata });
  }
  return token;
}
