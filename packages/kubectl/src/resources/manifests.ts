import { manifestDocuments } from '@wherry/client/manifests';
import { CliError, type Io } from '@wherry/command-line';
import { findSources, readSource } from './manifest-sources.ts';
import { fieldAt, isUnstructured, type Unstructured } from './unstructured.ts';

export interface Manifest {
  readonly object: Unstructured;
  /** File name, or `STDIN`. */
  readonly source: string;
}

/** The input of a command. With -k it includes the output of kustomize, which replaces the files. */
export interface ManifestInput extends Pick<Io, 'stdin' | 'cwd' | 'env' | 'signal'> {
  readonly kustomized?: string;
}

interface ReadOptions {
  readonly recursive: boolean;
  readonly verb: string;
  /** Receives the errors of single files, whose objects count up to the error. Without it, the first error is thrown. */
  readonly errors?: unknown[] | undefined;
}

/** Reads all objects from files, folders, URLs and standard input (`-`). */
export async function readManifests(
  names: readonly string[],
  { recursive, verb, errors }: ReadOptions,
  io: ManifestInput,
): Promise<Manifest[]> {
  const manifests: Manifest[] = [];
  for (const name of io.kustomized === undefined ? await findSources(names, io.cwd, recursive) : names) {
    try {
      const text = io.kustomized ?? (await readSource(name, io));
      for (const manifest of manifestsIn(text, name === '-' ? 'STDIN' : name)) manifests.push(manifest);
    } catch (error) {
      if (errors === undefined || io.signal.aborted) throw error;
      errors.push(error);
    }
  }
  if (manifests.length === 0 && !errors?.length && verb !== 'get' && verb !== 'delete')
    throw new CliError(`no objects passed to ${verb}`);
  return manifests;
}

/** Parses the objects in YAML or JSON. A List is replaced with its items. */
export function parseManifests(text: string, source: string): Manifest[] {
  return [...manifestsIn(text, source)];
}

function* manifestsIn(text: string, source: string): Generator<Manifest> {
  const invalid = (reason: string) =>
    new CliError(`error parsing ${source}: error converting YAML to JSON: yaml: ${reason}`);
  for (const value of manifestDocuments(text, invalid)) yield* expand(value, source);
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
