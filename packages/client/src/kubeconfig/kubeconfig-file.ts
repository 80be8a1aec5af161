import { createRequire } from 'node:module';
import { dirname, isAbsolute, join } from 'node:path';
import { readTextFileSync } from '@wherry/basics';
import type { ExecPlugin } from '../client-config.ts';

/** Content of a kubeconfig file (clientcmd v1). Unknown fields are preserved. */
export interface KubeconfigFile {
  apiVersion?: string | undefined;
  kind?: string | undefined;
  preferences?: Record<string, unknown> | undefined;
  clusters?: NamedCluster[] | undefined;
  users?: NamedUser[] | undefined;
  contexts?: NamedContext[] | undefined;
  'current-context'?: string | undefined;
}
export interface NamedCluster {
  name: string;
  cluster: {
    server?: string | undefined;
    'certificate-authority'?: string | undefined;
    'certificate-authority-data'?: string | undefined;
    'insecure-skip-tls-verify'?: boolean | undefined;
    'tls-server-name'?: string | undefined;
    'proxy-url'?: string | undefined;
    /** Extensions of the entry by different clients. Wherry's extension is `wherry.io/servers`. */
    extensions?: { name: string; extension?: unknown }[] | null | undefined;
  };
}

/**
 * Name of the cluster extension that lists further apiservers besides `server`. Other clients, such as kubectl,
 * preserve unknown extensions and use only `server`.
 */
const serversExtensionName = 'wherry.io/servers';

/**
 * Returns the URLs of all apiservers of a cluster entry, beginning with `server`. @throws {Error} if the extension is
 * invalid
 */
export function clusterServers(cluster: NamedCluster['cluster']): string[] {
  const first = cluster.server ? [cluster.server] : [];
  const found = cluster.extensions?.find((entry) => entry.name === serversExtensionName);
  if (found === undefined) return first;
  const servers = (found.extension as { servers?: unknown } | null | undefined)?.servers;
  if (!Array.isArray(servers) || !servers.every((server) => typeof server === 'string' && server !== '')) {
    throw new Error(`invalid configuration: the extension ${serversExtensionName} has no list of servers`);
  }
  return [...new Set([...first, ...(servers as string[])])];
}

/**
 * Returns the fields `server` and `extensions` of a cluster entry for a list of apiservers. The extension is omitted
 * for a single apiserver.
 */
export function clusterEntryOf(servers: readonly string[]): Pick<NamedCluster['cluster'], 'server' | 'extensions'> {
  const [server] = servers;
  if (servers.length === 1) return { server };
  return { server, extensions: [{ name: serversExtensionName, extension: { servers: [...servers] } }] };
}

export interface NamedUser {
  name: string;
  user: {
    'client-certificate'?: string | undefined;
    'client-certificate-data'?: string | undefined;
    'client-key'?: string | undefined;
    'client-key-data'?: string | undefined;
    token?: string | undefined;
    tokenFile?: string | undefined;
    username?: string | undefined;
    password?: string | undefined;
    as?: string | undefined;
    'as-uid'?: string | undefined;
    'as-groups'?: string[] | undefined;
    'as-user-extra'?: Record<string, string[]> | undefined;
    exec?: ExecPlugin | null | undefined;
    'auth-provider'?: unknown;
  };
}
export interface NamedContext {
  name: string;
  context: { cluster?: string | undefined; user?: string | undefined; namespace?: string | undefined };
}

const maxFileBytes = 16 << 20;

/**
 * Reads a kubeconfig file. @returns undefined if the file does not exist. @throws {Error} with the path, if the file is
 * unreadable or invalid
 */
export function readKubeconfigFile(path: string): KubeconfigFile | undefined {
  let text: string;
  try {
    text = readTextFileSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw new Error(`error loading config file "${path}": ${(error as Error).message}`, { cause: error });
  }
  try {
    return parseKubeconfig(text, dirname(path));
  } catch (error) {
    throw new Error(`error loading config file "${path}": ${(error as Error).message}`, { cause: error });
  }
}

/** Parses a kubeconfig and makes its paths absolute. @param directory base directory for relative paths */
export function parseKubeconfig(text: string, directory: string): KubeconfigFile {
  if (text.length > maxFileBytes) throw new Error('the file is too large');
  const value = parseYaml(text) ?? {};
  if (typeof value !== 'object' || Array.isArray(value)) throw new Error('a kubeconfig must be a YAML mapping');
  const file = value as KubeconfigFile;
  if (file.kind !== undefined && file.kind !== 'Config')
    throw new Error(`no kind "${file.kind}" is registered: expected "Config"`);
  validateEntries(file.clusters, 'clusters', 'cluster');
  validateEntries(file.users, 'users', 'user');
  validateEntries(file.contexts, 'contexts', 'context');
  const absolute = (path: string): string => (path === '' || isAbsolute(path) ? path : join(directory, path));
  for (const { cluster } of file.clusters ?? []) resolvePaths(cluster, ['certificate-authority'], absolute);
  for (const { user } of file.users ?? [])
    resolvePaths(user, ['client-certificate', 'client-key', 'tokenFile'], absolute);
  // A command without a slash is searched on PATH.
  for (const { user } of file.users ?? [])
    if (user.exec?.command?.includes('/')) user.exec = { ...user.exec, command: absolute(user.exec.command) };
  return file;
}

/** Parses JSON without the YAML package, which takes 8 MB and 13 ms to load. The kubeconfigs of daemons are JSON. */
function parseYaml(text: string): unknown {
  if (text.startsWith('{')) {
    try {
      return JSON.parse(text);
    } catch {
      // The text may be YAML in flow style. For invalid text the YAML parser has the better error message.
    }
  }
  const { parse } = createRequire(import.meta.url)('yaml') as typeof import('yaml');
  return parse(text, { maxAliasCount: 100 });
}

function resolvePaths<O extends object>(
  holder: O,
  keys: readonly (keyof O)[],
  absolute: (path: string) => string,
): void {
  for (const key of keys) {
    const path = holder[key];
    if (typeof path === 'string') holder[key] = absolute(path) as O[keyof O];
  }
}

function validateEntries(entries: unknown, list: string, field: string): void {
  if (entries === undefined || entries === null) return;
  if (!Array.isArray(entries)) throw new Error(`${list}: expected a list`);
  for (const [i, entry] of (entries as Record<string, unknown>[]).entries()) {
    if (typeof entry?.name !== 'string') throw new Error(`${list}[${i}].name: expected a name`);
    entry[field] ??= {};
    if (typeof entry[field] !== 'object') throw new Error(`${list}[${i}].${field}: expected a mapping`);
  }
}

/**
 * Merges kubeconfigs as kubectl does: for entries with the same name and for the current context, the first file wins.
 */
export function mergeKubeconfigs(files: readonly KubeconfigFile[]): KubeconfigFile {
  const mergeEntries = <E extends { name: string }>(pick: (file: KubeconfigFile) => E[] | null | undefined): E[] => {
    const merged = new Map<string, E>();
    for (const file of files)
      for (const entry of pick(file) ?? []) if (!merged.has(entry.name)) merged.set(entry.name, entry);
    return [...merged.values()];
  };
  return {
    apiVersion: 'v1',
    kind: 'Config',
    preferences: files.find((file) => file.preferences)?.preferences ?? {},
    clusters: mergeEntries((file) => file.clusters),
    users: mergeEntries((file) => file.users),
    contexts: mergeEntries((file) => file.contexts),
    'current-context': files.find((file) => file['current-context'])?.['current-context'] ?? '',
  };
}
