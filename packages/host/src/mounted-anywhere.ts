import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { isCovered, parseMountTable, readMountTable } from './mount-table.ts';

/** Whether any container has mounted a directory or a part of it. The path must contain no links. */
export function isMountedAnywhere(path: string): boolean {
  const table = readMountTable();
  const disk = table.find((mount) => path.startsWith(join(mount.path, '/')) && !isCovered(mount, table))!;
  const onDisk = join(disk.root, relative(disk.path, path), '/');
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  return pids.some((pid) =>
    parseMountTable(readMountsOf(pid)).some(
      ({ device, root }) => device === disk.device && `${root}/`.startsWith(onDisk),
    ),
  );
}

function readMountsOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/mountinfo`, 'utf8');
  } catch (error) {
    const hasEnded = ['ENOENT', 'ESRCH', 'EINVAL'].includes((error as NodeJS.ErrnoException).code ?? '');
    if (hasEnded) return '';
    throw error;
  }
}
