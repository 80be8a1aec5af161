import { existsSync, globSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { extname, join, resolve } from 'node:path';
import { decodeText, download } from '@wherry/basics';
import { CliError, type Io, readInput } from '@wherry/command-line';

const extensions = ['.json', '.yaml', '.yml'];
const downloadLimits = { timeoutMs: 300_000, maxBytes: 64 << 20 };

/** Replaces the folders and patterns among the values of -f with their files, in alphabetical order. */
export async function findSources(names: readonly string[], cwd: string, recursive: boolean): Promise<string[]> {
  const sources: string[] = [];
  for (const name of names) {
    if (name === '-' || isUrl(name)) sources.push(name);
    else {
      const matches = existsSync(resolve(cwd, name)) ? [] : globSync(name, { cwd }).sort();
      for (const path of matches.length > 0 ? matches : [name]) sources.push(...(await filesOf(path, cwd, recursive)));
    }
  }
  if (sources.length > 0) return sources;
  throw new CliError(`error reading [${names.join(' ')}]: recognized file extensions are [${extensions.join(' ')}]`);
}

export async function readSource(name: string, io: Pick<Io, 'stdin' | 'cwd' | 'env' | 'signal'>): Promise<string> {
  if (!isUrl(name)) return await readInput(name, io);
  try {
    return decodeText(await download(name, { env: io.env, signal: io.signal, ...downloadLimits }));
  } catch (error) {
    throw new CliError(`unable to read URL ${JSON.stringify(name)}, ${(error as Error).message}`);
  }
}

const isUrl = (name: string): boolean => /^https?:\/\//.test(name);

async function filesOf(name: string, cwd: string, recursive: boolean): Promise<string[]> {
  const info = await stat(resolve(cwd, name)).catch(({ code, message }: NodeJS.ErrnoException) => {
    const reason = code === 'ENOENT' ? 'does not exist' : `cannot be accessed: ${message}`;
    throw new CliError(`the path ${JSON.stringify(name)} ${reason}`);
  });
  if (!info.isDirectory()) return [name];
  const files: string[] = [];
  const entries = await readdir(resolve(cwd, name), { withFileTypes: true });
  for (const entry of entries.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
    const path = join(name, entry.name);
    if (entry.isDirectory()) {
      if (recursive) files.push(...(await filesOf(path, cwd, true)));
    } else if (extensions.includes(extname(entry.name))) {
      files.push(path);
    }
  }
  return files;
}
