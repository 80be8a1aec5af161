import { existsSync } from 'node:fs';
import { chmod, mkdir, realpath, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { flushFolder, ignoreMissing, type ProgramError, runProgram } from '@wherry/basics';
import { checkOnlyRootCanWrite, readMountTable } from '@wherry/host';
import {
  exportPathEnd,
  isExportPath,
  isNfsServerRunning,
  NfsExport,
  recordExportedFolder,
} from '@wherry/host/nfs-export';

export interface ServedFolder {
  readonly rootDir: string;
  readonly path: string;
  readonly clients: readonly string[];
  readonly mayCreate: boolean;
}

const startTimeoutMs = 120_000;

/** Exports a folder with the host's NFS server. @throws {Error} with a message for the owner */
export async function serveFolder({ rootDir, path, clients, mayCreate }: ServedFolder): Promise<void> {
  const nfsExport = new NfsExport(rootDir);
  if (!(await prepareFolder(path, mayCreate))) {
    await nfsExport.remove();
    throw new Error(
      `${path} is missing; mount its disk, or restore its volumes. To start empty, run: mkdir -p ${path}`,
    );
  }
  recordExportedFolder(rootDir, path);
  // A server that the owner stops later stays stopped.
  if (!nfsExport.exists) await startServer();
  await nfsExport.write({ path, clients, options: ['rw', 'sync', 'secure', 'no_root_squash', subtreeOption(path)] });
  if (!isNfsServerRunning()) throw new Error('the NFS server does not run; run: systemctl restart nfs-server');
}

/**
 * Returns whether the folder exists.
 * @throws {Error} if it must not be exported
 */
export async function prepareFolder(path: string, mayCreate: boolean): Promise<boolean> {
  if (!isExportPath(path)) throw new Error(`only a plain path that ends with ${exportPathEnd} can be exported`);
  const outer = dirname(path);
  for (const folder of [dirname(outer), outer, path]) {
    if ((await stat(folder).catch(ignoreMissing)) === undefined) {
      if (!mayCreate || folder === dirname(outer)) return false;
      await mkdir(folder, { mode: 0o700 });
      await flushFolder(dirname(folder));
    }
    const real = await realpath(folder);
    if (real !== folder) throw new Error(`${folder} is not exported, because it leads through a link to ${real}`);
    // Another user could replace the folder with a link, which the server follows at the next boot.
    await checkOnlyRootCanWrite(folder);
  }
  await ensureMode(outer, 0o700);
  await ensureMode(path, 0o711);
  return true;
}

/** A change at each check would keep the disk awake. */
async function ensureMode(path: string, mode: number): Promise<void> {
  if (((await stat(path)).mode & 0o7777) !== mode) await chmod(path, mode);
}

/** Without the check, root on any node could guess the handles of all files on the same file system, such as keys. */
function subtreeOption(path: string): string {
  const isWholeFileSystem = readMountTable().find((mount) => [path, dirname(path)].includes(mount.path))?.root === '/';
  return isWholeFileSystem ? 'no_subtree_check' : 'subtree_check';
}

async function startServer(): Promise<void> {
  await runProgram('exportfs', ['-s']).catch((error: ProgramError) => {
    if (error.reason !== 'missing') throw error;
    throw new Error('the NFS server is not installed; run on this node: wherry doctor --install-missing');
  });
  if (existsSync('/run/systemd/system'))
    await runProgram('systemctl', ['enable', '--now', 'nfs-server.service'], { timeoutMs: startTimeoutMs });
}
