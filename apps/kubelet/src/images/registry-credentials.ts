import type { Secret } from '@wherry/api';
import type { RegistryLogin } from '../runtime/image-service.ts';
import {
  matchesRegistryOfImage,
  parseImageAddress,
  parseRegistryAddress,
  type RegistryAddress,
} from './registry-address.ts';

/** Credentials from a Secret or from the node for the registry of an image. */
export interface RegistryCredentials extends RegistryLogin {
  /** The Secret, as namespace/name/uid; undefined for a login of the node. */
  readonly secret: string | undefined;
}

/** Credentials for one registry in a Docker configuration file, before validation. */
interface Entry {
  readonly username?: unknown;
  readonly password?: unknown;
  /** `username:password` in base64. This field has priority over `username` and `password`. */
  readonly auth?: unknown;
}

/**
 * Returns the credentials in imagePullSecrets for the registry of an image, in the order in which to try them.
 * Credentials for a more specific address come first. Malformed secrets and entries are skipped.
 */
export function findRegistryCredentials(image: string, secrets: readonly Secret[]): RegistryCredentials[] {
  const sources = secrets.map((secret) => {
    const { namespace = '', name, uid = '' } = secret.metadata;
    return { secret: `${namespace}/${name}/${uid}`, entries: entriesOf(secret) };
  });
  return findCredentials(image, sources);
}

/** Returns the credentials for the registry of an image in a config.json of Docker, in the same order. */
export function findNodeCredentials(image: string, config: unknown): RegistryCredentials[] {
  return findCredentials(image, [
    { secret: undefined, entries: objectOf((objectOf(config) as { auths?: unknown }).auths) },
  ]);
}

function findCredentials(
  image: string,
  sources: readonly { readonly secret: string | undefined; readonly entries: object }[],
): RegistryCredentials[] {
  const found: { readonly address: RegistryAddress; readonly credentials: RegistryCredentials }[] = [];
  const { host } = parseImageAddress(image);
  const server = host === 'docker.io' ? 'https://index.docker.io/v1/' : host;
  for (const { secret, entries } of sources) {
    for (const [text, entry] of Object.entries(entries)) {
      const address = parseRegistryAddress(text);
      if (!matchesRegistryOfImage(address, image)) continue;
      const login = loginOf(entry);
      if (login !== undefined) found.push({ address, credentials: { ...login, server, secret } });
    }
  }
  return found.toSorted((a, b) => compareSpecific(a.address, b.address)).map(({ credentials }) => credentials);
}

function compareSpecific(a: RegistryAddress, b: RegistryAddress): number {
  const byPath = b.path.length - a.path.length;
  return byPath === 0 ? a.host.split('*').length - b.host.split('*').length : byPath;
}

function entriesOf(secret: Secret): object {
  const config = secret.data?.['.dockerconfigjson'];
  const legacy = secret.data?.['.dockercfg'];
  try {
    if (config !== undefined) return objectOf((decodeJson(config) as { auths?: unknown }).auths);
    if (legacy !== undefined) return decodeJson(legacy);
  } catch (error) {
    // A Secret with invalid JSON is skipped, as in upstream.
    if (!(error instanceof SyntaxError)) throw error;
  }
  return {};
}

function decodeJson(base64: string): object {
  return objectOf(JSON.parse(Buffer.from(base64, 'base64').toString()));
}

function objectOf(value: unknown): object {
  return typeof value === 'object' && value !== null ? value : {};
}

function loginOf(value: unknown): Pick<RegistryCredentials, 'username' | 'password'> | undefined {
  const { username, password, auth }: Entry = objectOf(value);
  let userAndPassword = [username, password];
  if (typeof auth === 'string' && auth !== '') {
    const text = Buffer.from(auth, 'base64').toString();
    const colon = text.indexOf(':');
    if (colon === -1) return undefined;
    userAndPassword = [text.slice(0, colon), text.slice(colon + 1)];
  }
  const [user, secret = ''] = userAndPassword;
  if (typeof user !== 'string' || typeof secret !== 'string' || user === '') return undefined;
  return { username: user, password: secret };
}
