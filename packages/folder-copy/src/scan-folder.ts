import { realpath } from 'node:fs/promises';
import { readMountTable } from '@wherry/host';
import { readRecords, runGroup } from './process-group.ts';

export interface Entry {
  /** The path below the folder, with one character for each byte. */
  readonly path: string;
  readonly isFile: boolean;
  readonly isSymbolicLink: boolean;
  /** The number of hard links, which is 1 for a directory. */
  readonly links: number;
  readonly sizeBytes: number;
  readonly diskBytes: number;
  /** The latest time at which the entry changed, or at which a directory above it may have been renamed. */
  readonly changedMs: number;
}

interface Ancestor {
  readonly ctimeMs: number;
  readonly renamedMs: number;
}

/** rsync's limit is 4,096 bytes, which includes the names of its temporary files. */
const maxPathBytes = 4000;
const format = '%d %y %n %s %b %C@/%P\\0';
const changedMeanwhile = {
  codes: [1],
  isHarmless: (line: string) => /: (No such file or directory|Not a directory|Too many levels of .*)$/.test(line),
};

/**
 * Visits a folder and all entries below it. The program find follows no link, not even one that replaces a directory
 * during the scan. Node lacks the system calls for that.
 */
export async function scanFolder(
  path: string,
  signal: AbortSignal,
  visit: (entry: Entry) => void | Promise<void>,
): Promise<void> {
  const root = await realpath(path);
  const mount = readMountTable().find((one) => one.path.startsWith(`${root}/`))?.path;
  if (mount !== undefined)
    throw new Error(`a file system is mounted inside the volume, at ${JSON.stringify(mount)}: unmount it first`);

  const ancestors: Ancestor[] = [];
  await runGroup('find', [root, '-ignore_readdir_race', '-printf', format], {
    signal,
    tolerate: changedMeanwhile,
    async use({ output }) {
      for await (const records of readRecords(output, '\0')) {
        for (const record of records) await visit(parseEntry(record, ancestors));
      }
    },
  });
}

export function checkPathLength({ path }: Entry): void {
  if (path.length <= maxPathBytes) return;
  const start = JSON.stringify(Buffer.from(path.slice(0, 100), 'latin1').toString());
  throw new Error(`the path that starts with ${start} is longer than ${maxPathBytes} bytes: shorten or remove it`);
}

function parseEntry(record: string, ancestors: Ancestor[]): Entry {
  const slash = record.indexOf('/');
  const [depth, type, links, size, blocks, ctime] = record.slice(0, slash).split(' ');
  const seconds = Number(ctime);
  // ext4 with small inodes rounds down to whole seconds.
  const ctimeMs = 1000 * (Number.isInteger(seconds) ? seconds + 1 : seconds);
  const parent = ancestors[Number(depth) - 1] ?? { ctimeMs: 0, renamedMs: 0 };
  if (type === 'd') {
    // A rename changes both a directory and its parent, while a new file changes only the directory.
    const renamedMs = Math.max(parent.renamedMs, Math.min(ctimeMs, parent.ctimeMs));
    ancestors[Number(depth)] = { ctimeMs, renamedMs };
  }
  return {
    path: record.slice(slash + 1),
    isFile: type === 'f',
    isSymbolicLink: type === 'l',
    links: type === 'd' ? 1 : Math.max(1, Number(links)),
    sizeBytes: Number(size),
    diskBytes: 512 * Number(blocks),
    changedMs: Math.max(ctimeMs, parent.renamedMs),
  };
}
