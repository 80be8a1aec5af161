import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';

/** A line of /proc/self/mountinfo. */
export interface MountEntry {
  readonly id: string;
  readonly parentId: string;
  /** Number of the file system's device, such as 8:1. */
  readonly device: string;
  /** The mounted folder, as a path within its file system. */
  readonly root: string;
  /** The mount point, without symbolic links. */
  readonly path: string;
  /** The type of the file system, such as ext4. */
  readonly type: string;
  /** Whether new mounts below this one propagate to its copies in other mount namespaces, and back. */
  readonly isShared: boolean;
}

/** Returns the mounts that this process sees, the deepest first. Of those at the same path, the newest comes first. */
export function readMountTable(): MountEntry[] {
  return parseMountTable(readFileSync('/proc/self/mountinfo', 'utf8'));
}

export function parseMountTable(text: string): MountEntry[] {
  const entries = text
    .split('\n')
    .filter(Boolean)
    .map((line) => {
      const [id = '', parentId = '', device = '', root = '', path = '', , ...rest] = line.split(' ');
      const isShared = rest.slice(0, rest.indexOf('-')).some((field) => field.startsWith('shared:'));
      const type = rest[rest.indexOf('-') + 1] ?? '';
      return { id, parentId, device, root: unescapePath(root), path: unescapePath(path), type, isShared };
    });
  return entries.reverse().sort((a, b) => b.path.length - a.path.length);
}

/** Returns whether a mount is a bind mount of a folder onto itself. Unmounting it hides no file. */
export function isSelfBind(mount: MountEntry, table: readonly MountEntry[]): boolean {
  const parent = table.find(({ id }) => id === mount.parentId && id !== mount.id);
  return parent?.device === mount.device && join(parent.root, relative(parent.path, mount.path)) === mount.root;
}

/** Returns whether no path leads to a mount, because a disk was mounted later on a folder above it. */
export function isCovered(mount: MountEntry, table: readonly MountEntry[]): boolean {
  return table.some(({ parentId, path }) => parentId === mount.parentId && mount.path.startsWith(`${path}/`));
}

/** The kernel writes white space and backslashes as octal numbers. */
function unescapePath(path: string): string {
  return path.replaceAll(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)));
}
