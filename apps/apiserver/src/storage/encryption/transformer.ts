import { createAesCbcCipher, createAesGcmCipher, type Cipher } from './cipher.ts';
import type { EncryptionProvider, ResourceConfiguration } from './configuration.ts';
import { formatGroupResource, parseGroupResource, type GroupResource } from './group-resources.ts';

const encrypted = Buffer.from('k8s:enc:');
const registryPrefix = '/registry/';
/** Keys under these names are not resources: allocated node ports and records of live apiservers. */
const noResources: ReadonlySet<string> = new Set(['ranges', 'masterleases']);

/** A decrypted value. It is stale if it was not written with the first key or provider of the configuration. */
export interface DecryptedValue {
  plain: Uint8Array;
  stale: boolean;
}

interface KeyInUse {
  /** The first bytes of all values that are encrypted with this key, for example `k8s:enc:aesgcm:v1:key1:`. */
  prefix: Buffer;
  cipher: Cipher;
}

/** Encrypts and decrypts the values of one resource. `context` is the storage key. */
export class Transformer {
  /** The keys in the order of the configuration. An undefined entry stands for the provider `identity`. */
  readonly #keys: readonly (KeyInUse | undefined)[];

  constructor(providers: readonly EncryptionProvider[]) {
    this.#keys = providers.flatMap(keysOf);
  }

  /** Whether the transformer has no keys. It then writes plain values, and rejects encrypted ones. */
  get isIdentityOnly(): boolean {
    return this.#keys.every((key) => key === undefined);
  }

  toStorage(plain: Uint8Array, context: string): Uint8Array {
    const [first] = this.#keys;
    if (first === undefined) return plain;
    return Buffer.concat([first.prefix, first.cipher.seal(plain, context)]);
  }

  /** Tries all keys with a matching prefix. @throws {Error} if none can decrypt the value */
  fromStorage(stored: Uint8Array, context: string): DecryptedValue {
    let failure: unknown;
    for (const [i, key] of this.#keys.entries()) {
      if (key === undefined) {
        if (!startsWith(stored, encrypted)) return { plain: stored, stale: i > 0 };
      } else if (startsWith(stored, key.prefix)) {
        try {
          return { plain: key.cipher.open(stored.subarray(key.prefix.length), context), stale: i > 0 };
        } catch (error) {
          failure ??= error;
        }
      }
    }
    throw failure ?? new Error(this.#noMatch(stored));
  }

  #noMatch(stored: Uint8Array): string {
    if (!startsWith(stored, encrypted)) return 'no matching prefix found';
    // This part of the prefix ends before the name of the key, as in `k8s:enc:aesgcm:v1:`.
    const known = this.#keys.some((key) => key && startsWith(stored, key.prefix.subarray(0, encrypted.length + 10)));
    if (known) return 'no matching key was found for the provided AES transformer';
    return this.#keys.includes(undefined)
      ? 'identity transformer tried to read encrypted data'
      : 'no matching prefix found';
  }
}

function keysOf(provider: EncryptionProvider): (KeyInUse | undefined)[] {
  if (provider.type === 'identity') return [undefined];
  const cipher = provider.type === 'aesgcm' ? createAesGcmCipher : createAesCbcCipher;
  return provider.keys.map((key) => ({
    prefix: Buffer.from(`k8s:enc:${provider.type}:v1:${key.name}:`),
    cipher: cipher(key),
  }));
}

function startsWith(value: Uint8Array, prefix: Uint8Array): boolean {
  return value.length >= prefix.length && Buffer.compare(value.subarray(0, prefix.length), prefix) === 0;
}

/**
 * The transformer for resources without a configuration. It writes values unencrypted, and rejects encrypted values
 * instead of returning them as objects.
 */
const plain = new Transformer([{ type: 'identity' }]);

/**
 * The transformers of all resources. The configuration of a resource has priority over that of its group (`*.group`),
 * which has priority over the one for all resources (`*.*`).
 */
export class Transformers {
  readonly #byName: ReadonlyMap<string, Transformer>;

  /** @throws {Error} if an earlier wildcard makes an entry unreachable */
  constructor(configuration: readonly ResourceConfiguration[]) {
    const providers = new Map<string, EncryptionProvider[]>();
    for (const entry of configuration) {
      for (const resource of entry.resources) {
        for (const earlier of [{ group: resource.group, resource: '*' }, anything]) {
          if (!providers.has(formatGroupResource(earlier))) continue;
          const [masked, by] = [resource, earlier].map((each) => JSON.stringify(formatGroupResource(each)));
          throw new Error(`resource ${masked} is masked by earlier rule ${by}`);
        }
        const name = formatGroupResource(resource);
        providers.set(name, [...(providers.get(name) ?? []), ...entry.providers]);
      }
    }
    this.#byName = new Map([...providers].map(([name, each]) => [name, new Transformer(each)]));
  }

  /**
   * Returns the transformer for a storage key, or undefined if the key does not belong to a resource and is never
   * encrypted.
   */
  of(key: string): Transformer | undefined {
    if (!key.startsWith(registryPrefix)) return undefined;
    const end = key.indexOf('/', registryPrefix.length);
    if (end < 0) return undefined;
    const name = key.slice(registryPrefix.length, end);
    if (noResources.has(name)) return undefined;
    const own = this.#byName.get(name);
    if (own !== undefined) return own;
    const { group } = parseGroupResource(name);
    return this.#byName.get(`*.${group}`) ?? this.#byName.get('*.*') ?? plain;
  }
}

const anything: GroupResource = { group: '*', resource: '*' };
