import { readdir, stat } from 'node:fs/promises';
import { extname, join, resolve } from 'node:path';
import { manifestDocuments } from '@wherry/client/manifests';
import { CliError, type Io, readInput } from '@wherry/command-line';
import { fieldAt, isUnstructured, type Unstructured } from './unstructured.ts';

export interface Manifest {
  readonly object: Unstructured;
  /** File name, or `STDIN`. */
  readonly source: string;
}

/** The input of a command. With -k it includes the output of kustomize, which replaces the files. */
export interface ManifestInput extends Pick<Io, 'stdin' | 'cwd'> {
  readonly kustomized?: string;
}

const extensions = ['.json', '.yaml', '.yml'];

/** Reads all objects from files, folders (in alphabetical order) and standard input (`-`). */
export async function readManifests(
  names: readonly string[],
  options: { recursive: boolean; verb: string },
  io: ManifestInput,
): Promise<Manifest[]> {
  const manifests: Manifest[] = [];
  for (const name of names) {
    if (io.kustomized !== undefined) {
      manifests.push(...parseManifests(io.kustomized, name));
      continue;
    }
    if (name === '-') {
      manifests.push(...parseManifests(await readInput(name, io), 'STDIN'));
      continue;
    }
    for (const file of await filesOf(name, io.cwd, options.recursive)) {
      manifests.push(...parseManifests(await readInput(file, io), file));
    }
  }
  if (manifests.length === 0) throw new CliError(`no objects passed to ${options.verb}`);
  return manifests;
}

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

/** Parses the objects in YAML or JSON. A List is replaced with its items. */
export function parseManifests(text: string, source: string): Manifest[] {
  const invalid = (reason: string) =>
    new CliError(`error parsing ${source}: error converting YAML to JSON: yaml: ${reason}`);
  return [...manifestDocuments(text, invalid)].flatMap((value) => expand(value, source));
}

function expand(value: unknown, source: string): Manifest[] {
  if (!isUnstructured(value)) throw new CliError(manifestProblem(value, source));
  if (value.kind.endsWith('List') && Array.isArray(value['items'])) {
    return value['items'].flatMap((item) => expand(item, source));
  }
  value.metadata ??= {};
  return [{ object: value, source }];
}

function manifestProblem(value: unknown, source: string): string {
  const missing = ['apiVersion', 'kind'].filter((name) => typeof fieldAt(value, name) !== 'string');
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return `unable to decode ${JSON.stringify(source)}: a manifest must be a map, not ${JSON.stringify(value)}`;
  }
  const problems = missing.map((name) => `${name} not set`);
  const reason = problems.length > 1 ? `[${problems.join(', ')}]` : problems.join('');
  return `error validating ${JSON.stringify(source)}: error validating data: ${reason}; if you choose to ignore these errors, turn validation off with --validate=false`;
}
