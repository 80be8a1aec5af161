import { constants, lstatSync } from 'node:fs';
import { mkdir, open, realpath } from 'node:fs/promises';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { CliError } from '@wherry/command-line';
import { readTar, type TarEntry, TarError } from './tar-reader.ts';

export interface ExtractTarOptions {
  /** Requested path without its leading slash. The names of all members start with it. */
  readonly prefix: string;
  /** Local file or folder to which the requested path is copied. */
  readonly target: string;
  warn(text: string): void;
  /** Returns the warning for the first symbolic link. Links are never extracted. */
  symlinkWarning(path: string, linkName: string): string;
}

/**
 * Extracts an archive from a container. The archive is not trusted: no file is written outside the target folder, no
 * links are created, and existing links in the target that lead out of it are not followed.
 */
export async function extractTar(source: AsyncIterable<Uint8Array>, options: ExtractTarOptions): Promise<void> {
  const { prefix, warn } = options;
  const target = resolve(options.target);
  let sawSymlink = false;
  for await (const entry of readTar(source)) {
    const path = resolveMemberPath(entry.name, prefix, target);
    if (path === undefined) {
      warn(
        `warning: file ${JSON.stringify(join(target, entry.name.slice(prefix.length)))} is outside target destination, skipping\n`,
      );
      continue;
    }
    if (entry.type === 'symlink') {
      warn(
        sawSymlink
          ? `warning: skipping symlink: ${JSON.stringify(path)} -> ${JSON.stringify(entry.linkName)}\n`
          : options.symlinkWarning(path, entry.linkName),
      );
      sawSymlink = true;
    } else if (entry.type === 'directory') {
      await makeDirectoryInside(target, path, warn);
    } else if (entry.type === 'file') {
      if (await makeDirectoryInside(target, dirname(path), warn, path === target))
        await writeEntry(entry, path, path === target);
    } else {
      warn(`warning: skipping ${JSON.stringify(path)}: neither a file nor a directory\n`);
    }
  }
}

/** Returns the local path of a member, or undefined if the path is outside the target. */
export function resolveMemberPath(name: string, prefix: string, target: string): string | undefined {
  if (name.includes('\0')) throw new TarError('tar contents corrupted');
  if (!name.startsWith(prefix)) throw new TarError('tar contents corrupted');
  const relativePath = name.slice(prefix.length);
  // The prefix must end at a slash: `tmp/foobar` does not belong to `tmp/foo`.
  if (prefix !== '' && relativePath !== '' && !relativePath.startsWith('/') && !prefix.endsWith('/'))
    throw new TarError('tar contents corrupted');
  const path = join(target, relativePath);
  const from = relative(target, path);
  return from === '..' || from.startsWith(`..${sep}`) ? undefined : path.replace(/(?<=.)\/+$/, '');
}

/** Creates a folder. If a link in its path leads out of the target, prints a warning and returns false. */
async function makeDirectoryInside(
  target: string,
  directory: string,
  warn: (text: string) => void,
  isTarget = false,
): Promise<boolean> {
  const root = isTarget ? dirname(target) : target;
  await mkdir(root, { recursive: true, mode: 0o755 });
  const real = await realpath(root);
  // Each folder is created separately, because `mkdir -p` would follow a link that leads out of the target.
  let at = root;
  for (const part of relative(root, directory).split(sep)) {
    if (part !== '') at = join(at, part);
    await mkdir(at, { mode: 0o755 }).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'EEXIST') throw error;
    });
    const found = await realpath(at);
    if (found !== real && !found.startsWith(real.endsWith(sep) ? real : real + sep)) {
      warn(`warning: file ${JSON.stringify(directory)} is outside target destination, skipping\n`);
      return false;
    }
  }
  return true;
}

/** Writes a file. An existing link at its path is followed only if it is the target that the user specified. */
async function writeEntry(entry: TarEntry, path: string, isTarget: boolean): Promise<void> {
  // Windows has no O_NOFOLLOW.
  if (!isTarget && lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink())
    throw new CliError(`${path} is a symbolic link. Remove it, or copy to another folder`);
  const flags = constants.O_WRONLY | constants.O_CREAT | constants.O_TRUNC | (isTarget ? 0 : constants.O_NOFOLLOW);
  await using handle = await open(path, flags, 0o666);
  await handle.writeFile(entry.body());
}
