import { isUtf8 } from 'node:buffer';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { decodeText, writeFileAtomicallySync } from '@wherry/basics';
import { parseDocument, stringify } from 'yaml';
import { unlessFailing } from '../expected-errors.ts';
import { readJsonOrWarn } from '../files/record-file.ts';
import { type ClusterPaths, clusterPaths, namedClustersFolder } from '../paths.ts';
import { type CallingUser, callingUser, runAsUser } from './calling-user.ts';
import { contextOfCluster, wherryContext, type KubeconfigFile, type NamedEntry } from './kubeconfigs.ts';

/** A cluster whose administrator is added to the user's kubeconfig. The records of the changes are in `config`. */
export interface KubeconfigSource extends Pick<ClusterPaths, 'config' | 'adminKubeconfig'> {
  /** Name of the cluster, user and context in `adminKubeconfig`; `wherry` by default. */
  context?: string;
}

/** Record of a user's kubeconfig before the first change for any cluster that it still contains. */
interface KubeconfigRecord {
  /** Content of the file, if it existed. */
  original?: string | undefined;
  /** User who called sudo. By default the file belongs to the user of this process. */
  caller?: CallingUser | undefined;
}

/** Kubeconfig to which the cluster is added, with the path of its record. */
interface Target {
  path: string;
  recordPath: string;
  context: string;
  caller?: CallingUser | undefined;
}

class DamagedKubeconfigError extends Error {}

/**
 * Adds the administrator's context to the kubeconfig of this user, and of the user who called sudo. It becomes the
 * current context.
 * @returns the path of the file that the caller uses
 */
export function mergeIntoUserKubeconfig(
  paths: KubeconfigSource,
  caller: CallingUser | undefined = callingUser(),
): string {
  const adminConfig = parseKubeconfig(readFileSync(paths.adminKubeconfig, 'utf8'), paths.adminKubeconfig);
  const own = ownTarget(paths);
  // With `sudo -E`, both have the same home directory.
  if (caller === undefined) return merge(own, adminConfig);
  const target = callerTarget(paths, caller);
  if (target.path !== own.path) merge(own, adminConfig);
  try {
    return merge(target.path === own.path ? { ...own, caller } : target, adminConfig);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    process.stderr.write(`  warn ${target.path} was not written: ${message}\n`);
    return own.path;
  }
}

/** Removes Wherry's context from all kubeconfigs that `mergeIntoUserKubeconfig` has changed. */
export function removeFromUserKubeconfig(paths: KubeconfigSource): void {
  const records = existsSync(paths.config) ? readdirSync(paths.config).filter((name) => isKubeconfigRecord(name)) : [];
  const callers = records.flatMap((name) => readRecord(join(paths.config, name)).caller ?? []);
  const own = ownTarget(paths);
  const others = callers.map((caller) => callerTarget(paths, caller)).filter(({ path }) => path !== own.path);
  const { caller } = readRecord(own.recordPath);
  for (const target of [{ ...own, caller }, ...others]) {
    try {
      restore(target);
    } catch (error) {
      if (!(error instanceof DamagedKubeconfigError)) throw error;
      process.stderr.write(`  warn ${error.message}\n`);
    }
  }
}

/** Returns the path of a kubeconfig of the user that has an entry with this name, which a merge would replace. */
export function findKubeconfigWith(
  context: string,
  caller: CallingUser | undefined = callingUser(),
): string | undefined {
  const source = { ...clusterPaths(), context };
  return [ownTarget(source), ...(caller === undefined ? [] : [callerTarget(source, caller)])].find((target) => {
    const { clusters, users, contexts } = parseKubeconfig(readOriginal(target), target.path);
    return [clusters, users, contexts].some((entries) => hasEntry(entries, context));
  })?.path;
}

/** Returns whether a file in the configuration folder is the record of a user's kubeconfig. */
export function isKubeconfigRecord(name: string): boolean {
  return /^kubeconfig-before(-\d+)?\.json$/.test(name);
}

function ownTarget({ config, context = wherryContext }: KubeconfigSource): Target {
  return { path: join(homedir(), '.kube', 'config'), recordPath: join(config, 'kubeconfig-before.json'), context };
}

function callerTarget({ config, context = wherryContext }: KubeconfigSource, caller: CallingUser): Target {
  const recordPath = join(config, `kubeconfig-before-${caller.uid}.json`);
  return { path: join(caller.home, '.kube', 'config'), recordPath, context, caller };
}

function merge(target: Target, adminConfig: KubeconfigFile): string {
  const { path, recordPath, context, caller } = target;
  const text = readOriginal(target);
  const file = parseKubeconfig(text, path);
  if (!hasEntry(file.contexts, context)) {
    // Clusters can be removed in any order, so each of them knows the file from before the first one.
    const [other] = otherClusters(target, file);
    const { original } = other === undefined ? { original: text } : readRecord(other.recordPath);
    writeFileAtomicallySync(recordPath, JSON.stringify({ original, caller } satisfies KubeconfigRecord));
  }
  // The user may have set a namespace. Only the plain `up` resets it, because the demo is in the default namespace.
  const keepsContext = context !== wherryContext && hasEntry(file.contexts, context);
  const merged: KubeconfigFile = {
    ...file,
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [...withoutEntry(file.clusters, context), ...(adminConfig.clusters ?? [])],
    users: [...withoutEntry(file.users, context), ...(adminConfig.users ?? [])],
    contexts: keepsContext
      ? (file.contexts ?? [])
      : [...withoutEntry(file.contexts, context), ...(adminConfig.contexts ?? [])],
    'current-context': context,
  };
  withPermissionsOf(target, () => {
    mkdirSync(dirname(path), { recursive: true, mode: 0o750 });
    // The file is written in place, because it may be a link or a mount.
    writeFileSync(path, stringify(merged, { lineWidth: 0 }), { mode: 0o600, flush: true });
  });
  return path;
}

/** Removes the context from a kubeconfig, and restores the original file if nothing else has changed. */
function restore(target: Target): void {
  const { path, recordPath, context } = target;
  const text = readOriginal(target);
  const file = parseKubeconfig(text, path);
  if (!hasEntry(file.contexts, context)) return;
  const { original } = readRecord(recordPath);
  const before = parseKubeconfig(original, path);
  const previous = otherClusters(target, file).at(-1)?.context ?? before['current-context'] ?? '';
  const rest: KubeconfigFile = {
    ...file,
    clusters: withoutEntry(file.clusters, context),
    users: withoutEntry(file.users, context),
    contexts: withoutEntry(file.contexts, context),
    'current-context': file['current-context'] === context ? previous : (file['current-context'] ?? ''),
  };
  withPermissionsOf(target, () => {
    if (normalizedContent(rest) !== normalizedContent(before))
      writeFileSync(path, stringify(rest, { lineWidth: 0 }), { mode: 0o600, flush: true });
    else if (original !== undefined) writeFileSync(path, original, { flush: true });
    else removeFileAndEmptyFolder(path);
  });
}

/** Returns the other clusters of this machine that were added to a kubeconfig. */
function otherClusters(target: Target, file: KubeconfigFile): Pick<Target, 'context' | 'recordPath'>[] {
  const names = existsSync(namedClustersFolder) ? readdirSync(namedClustersFolder) : [];
  const named = names.map((name) => ({ context: contextOfCluster(name), folder: join(namedClustersFolder, name) }));
  return [...named, { context: wherryContext, folder: clusterPaths().config }]
    .filter(({ context }) => context !== target.context && hasEntry(file.contexts, context))
    .map(({ context, folder }) => ({ context, recordPath: join(folder, basename(target.recordPath)) }))
    .filter(({ recordPath }) => existsSync(recordPath));
}

/** Returns the text of a kubeconfig, if it exists. UTF-8 keeps its line ends, so that the file can be restored exactly. */
function readOriginal(target: Target): string | undefined {
  const bytes = withPermissionsOf(target, () => (existsSync(target.path) ? readFileSync(target.path) : undefined));
  try {
    return bytes === undefined || isUtf8(bytes) ? bytes?.toString() : decodeText(bytes);
  } catch (cause) {
    throw new Error(`error loading config file "${target.path}": ${(cause as Error).message}`, { cause });
  }
}

function withPermissionsOf<T>({ caller }: Target, work: () => T): T {
  return caller === undefined ? work() : runAsUser(caller, work);
}

function readRecord(path: string): KubeconfigRecord {
  return readJsonOrWarn<KubeconfigRecord>(path, 'the earlier current context of the kubeconfig is unknown') ?? {};
}

function parseKubeconfig(text: string | undefined, path: string): KubeconfigFile {
  if (text === undefined) return {};
  const document = parseDocument(decodeText(Buffer.from(text)));
  const value: unknown = document.errors.length === 0 ? document.toJS() : undefined;
  if (value === null) return {};
  if (typeof value !== 'object' || Array.isArray(value))
    throw new DamagedKubeconfigError(
      `${path} is not a kubeconfig file, and was not changed; repair it, or move it away`,
    );
  return value as KubeconfigFile;
}

function hasEntry(entries: NamedEntry[] | null | undefined, name: string): boolean {
  return (entries ?? []).some((entry) => entry.name === name);
}

function withoutEntry(entries: NamedEntry[] | null | undefined, name: string): NamedEntry[] {
  return (entries ?? []).filter((entry) => entry.name !== name);
}

/** Returns the content of a kubeconfig in a comparable form, in which missing and empty lists are equal. */
function normalizedContent(file: KubeconfigFile): string {
  const { apiVersion: _, kind: __, clusters, users, contexts, 'current-context': current, ...others } = file;
  return JSON.stringify([clusters ?? [], users ?? [], contexts ?? [], current ?? '', others]);
}

function removeFileAndEmptyFolder(path: string): void {
  rmSync(path);
  // EBUSY: the folder is a mount point.
  unlessFailing(['ENOTEMPTY', 'EEXIST', 'EBUSY'], () => rmdirSync(dirname(path)));
}
