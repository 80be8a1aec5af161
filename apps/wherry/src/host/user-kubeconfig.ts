import { isUtf8 } from 'node:buffer';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { decodeText, writeFileAtomicallySync } from '@wherry/basics';
import { parse, stringify } from 'yaml';
import { type CallingUser, callingUser, runAsUser } from './calling-user.ts';
import { wherryContext, type KubeconfigFile, type NamedEntry } from './kubeconfigs.ts';
import type { ClusterPaths } from './paths.ts';

/** Record of a user's kubeconfig before the first change. */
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
  caller?: CallingUser | undefined;
}

/**
 * Adds the administrator's context to the kubeconfig of this user, and of the user who called sudo. It becomes the
 * current context.
 * @returns the path of the file that the caller uses
 */
export function mergeIntoUserKubeconfig(paths: ClusterPaths, caller: CallingUser | undefined = callingUser()): string {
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
export function removeFromUserKubeconfig(paths: ClusterPaths): void {
  const records = existsSync(paths.config) ? readdirSync(paths.config).filter((name) => isKubeconfigRecord(name)) : [];
  const callers = records.flatMap((name) => readRecord(join(paths.config, name)).caller ?? []);
  const own = ownTarget(paths);
  const others = callers.map((caller) => callerTarget(paths, caller)).filter(({ path }) => path !== own.path);
  const { caller } = readRecord(own.recordPath);
  for (const target of [{ ...own, caller }, ...others]) restore(target);
}

/** Returns whether a file in the configuration folder is the record of a user's kubeconfig. */
export function isKubeconfigRecord(name: string): boolean {
  return /^kubeconfig-before(-\d+)?\.json$/.test(name);
}

function ownTarget({ config }: ClusterPaths): Target {
  return { path: join(homedir(), '.kube', 'config'), recordPath: join(config, 'kubeconfig-before.json') };
}

function callerTarget({ config }: ClusterPaths, caller: CallingUser): Target {
  const recordPath = join(config, `kubeconfig-before-${caller.uid}.json`);
  return { path: join(caller.home, '.kube', 'config'), recordPath, caller };
}

function merge(target: Target, adminConfig: KubeconfigFile): string {
  const { path, recordPath, caller } = target;
  const original = readOriginal(target);
  const file = parseKubeconfig(original, path);
  if (!existsSync(recordPath) && !(file.contexts ?? []).some((context) => context.name === wherryContext)) {
    writeFileAtomicallySync(recordPath, JSON.stringify({ original, caller } satisfies KubeconfigRecord));
  }
  const merged: KubeconfigFile = {
    ...file,
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [...withoutOwnEntry(file.clusters), ...(adminConfig.clusters ?? [])],
    users: [...withoutOwnEntry(file.users), ...(adminConfig.users ?? [])],
    contexts: [...withoutOwnEntry(file.contexts), ...(adminConfig.contexts ?? [])],
    'current-context': wherryContext,
  };
  withPermissionsOf(target, () => {
    mkdirSync(dirname(path), { recursive: true, mode: 0o750 });
    // The file is written in place, because it may be a link or a mount.
    writeFileSync(path, stringify(merged, { lineWidth: 0 }), { mode: 0o600 });
  });
  return path;
}

/** Removes the context from a kubeconfig, and restores the original file if nothing else has changed. */
function restore(target: Target): void {
  const { path, recordPath } = target;
  const text = readOriginal(target);
  const file = parseKubeconfig(text, path);
  if (!(file.contexts ?? []).some((context) => context.name === wherryContext)) return;
  const { original } = readRecord(recordPath);
  const before = parseKubeconfig(original, path);
  const rest: KubeconfigFile = {
    ...file,
    clusters: withoutOwnEntry(file.clusters),
    users: withoutOwnEntry(file.users),
    contexts: withoutOwnEntry(file.contexts),
    'current-context':
      file['current-context'] === wherryContext ? (before['current-context'] ?? '') : (file['current-context'] ?? ''),
  };
  withPermissionsOf(target, () => {
    if (normalizedContent(rest) !== normalizedContent(before))
      writeFileSync(path, stringify(rest, { lineWidth: 0 }), { mode: 0o600 });
    else if (original !== undefined) writeFileSync(path, original);
    else removeFileAndEmptyFolder(path);
  });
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
  return existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as KubeconfigRecord) : {};
}

function parseKubeconfig(text: string | undefined, path: string): KubeconfigFile {
  if (text === undefined) return {};
  const value: unknown = parse(decodeText(Buffer.from(text)));
  if (value === null) return {};
  if (typeof value !== 'object' || Array.isArray(value)) throw new Error(`${path} is not a kubeconfig file`);
  return value as KubeconfigFile;
}

function withoutOwnEntry(entries: NamedEntry[] | null | undefined): NamedEntry[] {
  return (entries ?? []).filter((entry) => entry.name !== wherryContext);
}

/** Returns the content of a kubeconfig in a comparable form, in which missing and empty lists are equal. */
function normalizedContent(file: KubeconfigFile): string {
  const { apiVersion: _, kind: __, clusters, users, contexts, 'current-context': current, ...others } = file;
  return JSON.stringify([clusters ?? [], users ?? [], contexts ?? [], current ?? '', others]);
}

function removeFileAndEmptyFolder(path: string): void {
  rmSync(path);
  try {
    rmdirSync(dirname(path));
  } catch (error) {
    // EBUSY: the folder is a mount point.
    if (!['ENOTEMPTY', 'EEXIST', 'EBUSY'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}
