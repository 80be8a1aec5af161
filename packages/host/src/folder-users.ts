import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join, relative } from 'node:path';
import { isCovered, isSelfBind, type MountEntry, parseMountTable, readMountTable } from './mount-table.ts';

export interface FolderUser {
  readonly pid: number;
  readonly program: string;
  readonly use: 'mount' | 'open file';
}

const writeFlags = 0o3;

/** Whether any container has mounted a directory or a part of it. The path must contain no links. */
export function isMountedAnywhere(path: string): boolean {
  const table = readMountTable();
  const disk = table.find((mount) => path.startsWith(join(mount.path, '/')) && !isCovered(mount, table))!;
  const folder = placeOf(path, disk);
  return listProcesses().some((pid) => mountsOf(pid).some((mount) => placeOf(mount.path, mount).startsWith(folder)));
}

/**
 * Returns a process whose container has mounted a folder or a part of it, or that has a file in it open for writing.
 * The host's own mounts do not count, so the folder can be the top of a disk. The path must contain no links.
 */
export function findFolderUser(path: string): FolderUser | undefined {
  const own = readMountTable();
  const disk = own.find((mount) => `${path}/`.startsWith(join(mount.path, '/')) && !isCovered(mount, own))!;
  const folder = placeOf(path, disk);
  const isInFolder = (mount: MountEntry): boolean => placeOf(mount.path, mount).startsWith(folder);
  // Services of systemd, and containers that mount the host's root folder, have copies of these mounts.
  const pointsOfHost = new Set(own.filter(isInFolder).map((mount) => pointOf(mount, own)));
  for (const pid of listProcesses()) {
    const table = mountsOf(pid);
    const isMounted = table.some(
      (mount) => isInFolder(mount) && !isSelfBind(mount, table) && !pointsOfHost.has(pointOf(mount, table)),
    );
    if (!isMounted && !writtenFilesOf(pid, table).some((file) => file.startsWith(folder))) continue;
    const program = unlessGone(() => readFileSync(`/proc/${pid}/comm`, 'utf8').trim());
    if (program !== undefined) return { pid, program, use: isMounted ? 'mount' : 'open file' };
  }
  return undefined;
}

/** Names a file by its device and its path on that device, which are the same in all mount namespaces. */
function placeOf(path: string, mount: MountEntry): string {
  return `${mount.device} ${join(mount.root, relative(mount.path, path), '/')}`;
}

/** Returns the place of the folder that a mount covers. */
function pointOf({ path, parentId }: MountEntry, table: readonly MountEntry[]): string {
  const parent = table.find(({ id }) => id === parentId);
  return parent === undefined ? path : placeOf(path, parent);
}

/** Returns the places of the files that a process has open for writing. */
function writtenFilesOf(pid: number, table: readonly MountEntry[]): string[] {
  // A security module can hide the files of a process even from root.
  const read = <T>(work: () => T): T | undefined => unlessGone(work, ['EACCES', 'EPERM', 'ENAMETOOLONG']);
  return (read(() => readdirSync(`/proc/${pid}/fd`)) ?? []).flatMap((descriptor) => {
    const path = read(() => readlinkSync(`/proc/${pid}/fd/${descriptor}`));
    if (!path?.startsWith('/')) return [];
    const info = read(() => readFileSync(`/proc/${pid}/fdinfo/${descriptor}`, 'utf8')) ?? '';
    const [, flags = '0', mountId] = /^flags:\s+(\d+)\nmnt_id:\s+(\d+)/m.exec(info) ?? [];
    const mount = table.find(({ id }) => id === mountId);
    return mount !== undefined && (Number.parseInt(flags, 8) & writeFlags) !== 0 ? [placeOf(path, mount)] : [];
  });
}

function listProcesses(): number[] {
  return readdirSync('/proc').map(Number).filter(Number.isInteger);
}

function mountsOf(pid: number): MountEntry[] {
  return parseMountTable(unlessGone(() => readFileSync(`/proc/${pid}/mountinfo`, 'utf8')) ?? '');
}

/** Returns undefined if the process has ended, or has closed the file. */
function unlessGone<T>(read: () => T, otherCodes: readonly string[] = []): T | undefined {
  try {
    return read();
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (['ENOENT', 'ESRCH', 'EINVAL', ...otherCodes].includes(code)) return undefined;
    throw error;
  }
}
