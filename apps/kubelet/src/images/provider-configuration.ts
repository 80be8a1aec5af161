import { access, constants, readdir, stat } from 'node:fs/promises';
import { join, resolve, normalize } from 'node:path';
import { any, decode, isMap, list, object, optional, required, type Static, string } from '@wherry/apimachinery';
import { parseDuration, readTextFile } from '@wherry/basics';

const Provider = object('CredentialProvider', {
  name: required(string),
  apiVersion: required(string),
  matchImages: optional(list(string)),
  defaultCacheDuration: required(string),
  args: optional(list(string)),
  env: optional(list(object('ExecEnvVar', { name: required(string), value: required(string) }))),
  tokenAttributes: optional(any),
});
const Configuration = object('CredentialProviderConfig', {
  apiVersion: required(string),
  kind: required(string),
  providers: optional(list(Provider)),
});

export type ProviderSettings = Static<typeof Provider> & { readonly program: string };

/**
 * Reads upstream's CredentialProviderConfig from a file, or from the files of a folder.
 * @throws {Error} for an invalid setting, and for a program that is missing in `binDir`
 */
export async function readProviders(path: string, binDir: string): Promise<ProviderSettings[]> {
  if (binDir === '') throw new Error('--image-credential-provider-bin-dir is required too');
  const files = await findFiles(path);
  const providers = (await Promise.all(files.map(readFile))).flat();
  if (providers.length === 0) throw new Error('providers: Required value: at least 1 item is required');
  const checked: ProviderSettings[] = [];
  for (const provider of providers) {
    const problem = checked.some(({ name }) => name === provider.name) ? 'name: Duplicate value' : problemOf(provider);
    if (problem !== undefined) throw new Error(`provider ${JSON.stringify(provider.name)}: ${problem}`);
    const program = resolve(binDir, provider.name);
    await access(program, constants.X_OK).catch((cause: unknown) => {
      throw new Error(`plugin binary executable ${program} did not exist, or is not executable`, { cause });
    });
    checked.push({ ...provider, program });
  }
  return checked;
}

async function findFiles(path: string): Promise<string[]> {
  if (!(await stat(path)).isDirectory()) return [normalize(path)];
  const names = (await readdir(path)).filter((name) => /\.(json|ya?ml)$/.test(name));
  return names.sort().map((name) => join(path, name));
}

async function readFile(path: string): Promise<Static<typeof Provider>[]> {
  const { manifestDocuments } = await import('@wherry/client/manifests');
  const [document] = manifestDocuments(await readTextFile(path), (reason) => new Error(`${path}: ${reason}`));
  const { object: found, errors, strict } = decode(Configuration, isMap(document) ? document : {});
  if (found.kind !== Configuration.id || !isVersionOf('kubelet.config.k8s.io', found.apiVersion))
    throw new Error(`${path}: expected apiVersion "kubelet.config.k8s.io/v1" and kind "${Configuration.id}"`);
  const [problem] = [...errors, ...strict];
  if (problem !== undefined) throw new Error(`${path}: ${problem}`);
  return found.providers ?? [];
}

function problemOf(provider: Static<typeof Provider>): string | undefined {
  const group = 'credentialprovider.kubelet.k8s.io';
  if (/^\.{0,2}$|[/ ]/.test(provider.name)) return 'name: must be the name of a file, without spaces';
  if (!isVersionOf(group, provider.apiVersion)) return `apiVersion: Unsupported value; use "${group}/v1"`;
  if (!provider.matchImages?.length) return 'matchImages: Required value: at least 1 item is required';
  if ((parseDuration(provider.defaultCacheDuration) ?? -1) < 0)
    return 'defaultCacheDuration: must be a duration such as 12h';
  if (provider.tokenAttributes) return "tokenAttributes: Forbidden: Wherry does not pass pods' tokens to providers";
  return undefined;
}

function isVersionOf(group: string, apiVersion: string): boolean {
  return ['v1', 'v1beta1', 'v1alpha1'].some((version) => apiVersion === `${group}/${version}`);
}
