import { isMap, shortenText } from '@wherry/apimachinery';
import { parseDuration, type ProgramError, runProgram } from '@wherry/basics';
import { type ProviderSettings, readProviders } from './provider-configuration.ts';
import { matchesRegistryOfImage, parseImageAddress, parseRegistryAddress, repositoryOf } from './registry-address.ts';
import { findNodeCredentials, type RegistryCredentials } from './registry-credentials.ts';

const maxCached = 1_000;
const maxOutputBytes = 1 << 20;

export async function openCredentialProviders(
  flags: Readonly<Record<'imageCredentialProviderConfig' | 'imageCredentialProviderBinDir', string>>,
): Promise<CredentialProvider[]> {
  const { imageCredentialProviderConfig: path, imageCredentialProviderBinDir: binDir } = flags;
  if (path === '') return [];
  const providers = await readProviders(path, binDir);
  return providers.map((settings) => new CredentialProvider(settings));
}

/** A program that prints short-lived logins for registries. Like the node's own logins, they serve all pods. */
export class CredentialProvider {
  readonly #settings: ProviderSettings;
  readonly #timeoutMs: number;
  readonly #cache = new Map<string, { readonly auths: unknown; readonly untilMs: number }>();
  readonly #running = new Map<string, Promise<unknown>>();

  constructor(settings: ProviderSettings, timeoutMs = 60_000) {
    this.#settings = settings;
    this.#timeoutMs = timeoutMs;
  }

  /** @throws {Error} if the program fails. Its outputs may contain a password, so only `cause` has its own message. */
  async credentialsFor(image: string, nowMs: number): Promise<RegistryCredentials[]> {
    const { name, matchImages = [] } = this.#settings;
    if (!matchImages.some((pattern) => matchesRegistryOfImage(parseRegistryAddress(pattern), image))) return [];
    const repository = repositoryOf(image);
    for (const key of cacheKeys(repository).values()) {
      const cached = this.#cache.get(key);
      if (cached !== undefined && nowMs < cached.untilMs) return findNodeCredentials(image, cached);
    }
    // Concurrent pulls from one repository share one run of the program.
    const call = this.#running.get(repository) ?? this.#call(repository, nowMs);
    this.#running.set(repository, call);
    try {
      return findNodeCredentials(image, { auths: await call });
    } catch (error) {
      throw new Error(`credential provider ${name} failed: ${(error as Error).message}`, {
        cause: (error as Error).cause,
      });
    } finally {
      this.#running.delete(repository);
    }
  }

  async #call(image: string, nowMs: number): Promise<unknown> {
    const { program, args = [], env = [], apiVersion, defaultCacheDuration } = this.#settings;
    const output = await runProgram(program, args, {
      input: JSON.stringify({ kind: 'CredentialProviderRequest', apiVersion, image }),
      env: Object.fromEntries(env.map(({ name, value }) => [name, value])),
      timeoutMs: this.#timeoutMs,
      maxOutputBytes,
    }).catch(({ reason, exitCode, detail, errorOutput }: ProgramError) => {
      throw new Error(reason === 'failed' ? `exit code ${exitCode}` : detail, {
        cause: shortenText(errorOutput, 2_000),
      });
    });
    const response = parseResponse(output);
    if (response['kind'] !== 'CredentialProviderResponse' || response['apiVersion'] !== apiVersion)
      throw new Error(`it printed no CredentialProviderResponse of ${apiVersion}`);
    const key = cacheKeys(image).get(response['cacheKeyType']);
    if (key === undefined) throw new Error('its cacheKeyType is not Image, Registry or Global');
    const duration = response['cacheDuration'] ?? defaultCacheDuration;
    const cacheMs = typeof duration === 'string' ? parseDuration(duration) : undefined;
    if (cacheMs === undefined) throw new Error('its cacheDuration is not a duration');
    if (this.#cache.size >= maxCached) this.#cache.clear();
    this.#cache.set(key, { auths: response['auth'], untilMs: nowMs + cacheMs });
    return response['auth'];
  }
}

/** Returns the key in the cache for each `cacheKeyType` of a response, the most specific one first. */
function cacheKeys(repository: string): Map<unknown, string> {
  return new Map(Object.entries({ Image: repository, Registry: parseImageAddress(repository).host, Global: '' }));
}

function parseResponse(output: string): Record<string, unknown> {
  try {
    const parsed: unknown = JSON.parse(output);
    return isMap(parsed) ? parsed : {};
  } catch {
    throw new Error('it printed no JSON');
  }
}
