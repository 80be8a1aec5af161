import { existsSync, linkSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { poll, temporaryPath } from '@wherry/basics';
import { CliError } from '@wherry/command-line/errors';
import { succeeds } from '../expected-errors.ts';
import type { ClusterPaths } from '../paths.ts';
import { commandLineOf, readFileIfExists } from '../processes/proc.ts';

/** A slow host needs minutes to restart its daemons. */
const timeoutMs = 900_000;

/**
 * Waits until no other command changes the certificates, the address or the daemons of this host, and keeps others
 * waiting until the result is disposed. The lock of a process that has ended does not count.
 */
export async function lockHost(paths: ClusterPaths): Promise<Disposable> {
  // Nothing is created on a host without a cluster.
  if (!existsSync(paths.config)) return { [Symbol.dispose]: () => undefined };
  return lockFile(join(paths.run, 'host.lock'), 'this host');
}

/** @param subject the thing that the lock protects, for the error message */
export async function lockFile(path: string, subject: string): Promise<Disposable> {
  if (!(await poll(() => tryLock(path), { timeoutMs, intervalMs: 200 })))
    throw new CliError(`another wherry command is still changing ${subject}; ${path} has its process ID`);
  return { [Symbol.dispose]: () => rmSync(path, { force: true }) };
}

export function isHostLocked(paths: ClusterPaths): boolean {
  return isFileLocked(join(paths.run, 'host.lock'));
}

export function isFileLocked(path: string): boolean {
  return isRunning(readFileIfExists(path));
}

export interface LockHolder {
  pid: number;
  sinceMs: number;
}

export function findLockHolder(path: string): LockHolder | undefined {
  const holder = readFileIfExists(path);
  const stats = statSync(path, { throwIfNoEntry: false });
  if (holder === undefined || stats === undefined || !isRunning(holder)) return undefined;
  return { pid: Number.parseInt(holder, 10), sinceMs: stats.mtimeMs };
}

function isRunning(holder: string | undefined): boolean {
  return holder !== undefined && holder === describeProcess(Number.parseInt(holder, 10));
}

function tryLock(path: string): boolean {
  const holder = readFileIfExists(path);
  if (isRunning(holder)) return false;
  if (holder !== undefined) rmSync(path, { force: true });
  mkdirSync(dirname(path), { recursive: true });
  // A link makes the file appear with its content.
  const temporary = temporaryPath(path);
  writeFileSync(temporary, describeProcess(process.pid), { mode: 0o600 });
  try {
    return succeeds(['EEXIST'], () => linkSync(temporary, path));
  } finally {
    rmSync(temporary);
  }
}

function describeProcess(pid: number): string {
  return `${pid} ${commandLineOf(pid)?.slice(0, 3).join(' ') ?? 'has ended'}\n`;
}
