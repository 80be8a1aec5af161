import { constants } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import type { Container } from '@wherry/api';
import { pathOnly } from '../files.ts';
import { processBudget } from './expand.ts';

export interface EnvFile {
  /** The variables before the first invalid line. If a name occurs more than once, its first value is used. */
  readonly variables: ReadonlyMap<string, string>;
  readonly isValid: boolean;
}

/** Returns a file in a volume; undefined if it cannot be read. */
export type EnvFileLookup = (volumeName: string, path: string) => EnvFile | undefined;

const maxFileBytes = 1 << 20;
const maxPathLength = 4096;

/**
 * Reads the files that the environment variables of a container refer to (fileKeyRef).
 * @param volumes paths of the pod's volumes by name
 * @throws {TooLargeError} if the files together are too large
 */
export async function readEnvFiles(container: Container, volumes: ReadonlyMap<string, string>): Promise<EnvFileLookup> {
  const found = new Map<string, EnvFile | undefined>();
  const budget = processBudget('the env files');
  for (const { valueFrom } of container.env ?? []) {
    const { volumeName = '', path = '' } = valueFrom?.fileKeyRef ?? {};
    const volume = volumes.get(volumeName);
    const key = `${volumeName}/${path}`;
    if (volume === undefined || found.has(key)) continue;
    // containerEnv() reports the error for a missing file, unless the variable is optional.
    const text = await readInside(volume, path).catch(() => undefined);
    budget.spend(text?.length ?? 0);
    found.set(key, text === undefined ? undefined : parseEnvFile(text));
  }
  return (volumeName, path) => found.get(`${volumeName}/${path}`);
}

/**
 * Reads a regular file in a volume. Each part of the path is opened without following links, because a container could
 * replace a directory of the volume with a symbolic link to files of the host.
 */
async function readInside(volume: string, path: string): Promise<string> {
  if (path.length > maxPathLength) throw new Error('the path is too long');
  const flags = pathOnly | constants.O_NOFOLLOW;
  const opened: FileHandle[] = [await open(volume, pathOnly)];
  try {
    for (const part of path.split('/').filter((name) => name !== '' && name !== '.')) {
      if (part === '..') throw new Error('the path leads out of the volume');
      opened.push(await open(`/proc/self/fd/${opened.at(-1)?.fd}/${part}`, flags));
    }
    const file = opened.at(-1);
    const found = await file?.stat();
    if (!found?.isFile() || found.size > maxFileBytes) throw new Error('not a regular file of up to 1 MiB');
    await using readable = await open(`/proc/self/fd/${file?.fd}`, constants.O_RDONLY);
    // The file may have grown since its size was checked.
    const { buffer, bytesRead } = await readable.read(Buffer.alloc(found.size), 0, found.size, 0);
    return buffer.toString('utf8', 0, bytesRead);
  } finally {
    for (const handle of opened) await handle.close();
  }
}

/**
 * Parses a file with lines of NAME='VALUE'. The format is upstream's: values are in single quotes and can contain line
 * breaks, and comments begin with #.
 */
export function parseEnvFile(text: string): EnvFile {
  const variables = new Map<string, string>();
  // A line is blank, a comment or an assignment. As in a shell, a space after the equals sign means an empty value.
  const line = /[ \t]*(?:#.*|([^=\s]+)=(?:'([^']*)'[ \t]*(?:#.*)?|[ \t].*))?(?:\n|$)/y;
  while (line.lastIndex < text.length) {
    const match = line.exec(text);
    if (match === null) return { variables, isValid: false };
    const [, name, value = ''] = match;
    if (name !== undefined && !variables.has(name)) variables.set(name, value);
  }
  return { variables, isValid: true };
}
