import { mkdirSync, rmSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { shellWord, writeFileAtomicallySync } from '@wherry/basics';
import type { ClusterPaths } from '../paths.ts';
import { readFileIfExists } from '../processes/proc.ts';

/** A JSON file that nothing else could replace, and its copy. Readers use the copy only if the file is unusable. */
export interface RecordFile {
  readonly path: string;
  readonly copyPath: string;
}

type ReadRecord<T> =
  | { readonly value: T; readonly text: string; readonly problem?: undefined; readonly isMissing?: undefined }
  | { readonly value?: undefined; readonly text?: undefined; readonly problem: string; readonly isMissing: boolean };

export function recordFile(paths: ClusterPaths, path: string): RecordFile {
  return { path, copyPath: join(copiesFolder(paths), basename(path)) };
}

export function copiesFolder(paths: ClusterPaths): string {
  return join(paths.state, 'copies');
}

/** Returns the object in a JSON file, or a sentence about its damage. @throws {Error} if it is not accessible */
export function readJsonFile<T>(path: string): ReadRecord<T> {
  const text = readFileIfExists(path);
  if (text === undefined) return { problem: `${path} is missing`, isMissing: true };
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === 'object' && value !== null) return { value: value as T, text };
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  return { problem: `${path} is ${text.trim() === '' ? 'empty' : 'damaged'}`, isMissing: false };
}

/** Reads a file whose loss does little harm. If it is damaged, prints a warning that ends with `effect`. */
export function readJsonOrWarn<T>(path: string, effect: string): T | undefined {
  const { value, problem, isMissing } = readJsonFile<T>(path);
  if (isMissing === false) process.stderr.write(`  warn ${problem}; ${effect}\n`);
  return value;
}

/** Reads a record or else its copy. It counts as missing only if neither exists. */
export function readRecord<T>({ path, copyPath }: RecordFile): ReadRecord<T> {
  const own = readJsonFile<T>(path);
  if (own.problem === undefined) return own;
  const copy = readJsonFile<T>(copyPath);
  return copy.problem === undefined ? copy : { ...own, isMissing: own.isMissing && copy.isMissing };
}

export function writeRecord({ path, copyPath }: RecordFile, value: object, mode = 0o600): void {
  for (const target of [path, copyPath]) writeRecordText(target, `${JSON.stringify(value, null, 2)}\n`, mode);
}

export function writeRecordText(path: string, text: string, mode: number): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileAtomicallySync(path, text, { mode });
}

export function removeRecord({ path, copyPath }: RecordFile): void {
  for (const target of [copyPath, path]) rmSync(target, { force: true });
}

/** Returns the end of a sentence: how to take files of this host out of a backup. All must be in one of its folders. */
export function extractionAdvice(paths: ClusterPaths, files: readonly string[]): string {
  const isConfig = files.every((file) => file.startsWith(`${paths.config}/`));
  const entries = files.map((file) => (isConfig ? `config/${relative(paths.config, file)}` : `files${file}`));
  const words = ['tar', '-xf', 'BACKUP', '-C', isConfig ? paths.config : '/', '--strip-components=1', ...entries];
  return `from a file of "wherry backup" or a scheduled backup with: ${words.map(shellWord).join(' ')}`;
}

/** Missing or damaged files of a host. Either Wherry can rebuild them, or their owner must apply a remedy. */
export type Damage = {
  readonly files: readonly string[];
  /** A sentence that contains the paths. */
  readonly problem: string;
} & (
  | { rebuild(now: Date): void | Promise<void>; readonly remedy?: undefined }
  | { readonly remedy: string; readonly rebuild?: undefined }
);
