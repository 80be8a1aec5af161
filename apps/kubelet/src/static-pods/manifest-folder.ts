import { statSync } from 'node:fs';
import { readdir, readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Pod } from '@wherry/api';
import { deepEqual } from '@wherry/apimachinery';
import { ignoreMissing, readTextFile, writeFileAtomically } from '@wherry/basics';
import { checkOnlyRootCanWrite } from '@wherry/host';
import { fullName } from '../pod/state/pod-properties.ts';

export interface ManifestFolderOptions {
  /** The folder of manifests, or a single manifest. */
  readonly path: string;
  /** The file with the last valid text of each manifest. */
  readonly recordFile: string;
  readonly nodeName: string;
  /** Called when a problem appears or changes. */
  problem(path: string, message: string): void;
}

interface Manifest {
  readonly text: string;
  readonly pod: Pod;
}

const maxManifestBytes = 1024 * 1024;
const maxManifests = 1_000;

/**
 * Reads the manifests of static pods. Only the removal of a file removes its pod: while a file is invalid or cannot be
 * read, its last valid text applies, also after a restart of the kubelet.
 */
export class ManifestFolder {
  readonly #options: ManifestFolderOptions;
  /** The keys are the paths of the files. */
  #valid = new Map<string, Manifest>();
  #recorded: Readonly<Record<string, string>> = {};
  #problems = new Map<string, string>();

  constructor(options: ManifestFolderOptions) {
    this.#options = options;
  }

  /** Returns the pods that were valid when the kubelet last ran. Call this before `read`. */
  async restore(): Promise<Pod[]> {
    const { recordFile } = this.#options;
    try {
      const json = await readFile(recordFile, 'utf8').catch(ignoreMissing);
      if (json === undefined) return [];
      const { version, manifests } = JSON.parse(json) as { version: unknown; manifests: Record<string, string> };
      if (version !== 1) throw new Error(`unknown version ${JSON.stringify(version)}`);
      for (const [path, text] of Object.entries(manifests)) this.#valid.set(path, await this.#parse(text));
      this.#recorded = manifests;
    } catch (error) {
      this.#options.problem(recordFile, (error as Error).message);
    }
    return this.#pods();
  }

  /** Returns the pods that must run. */
  async read(): Promise<Pod[]> {
    const { path, recordFile } = this.#options;
    const problems = new Map<string, string>();
    const note = (where: string) => (error: unknown) => void problems.set(where, (error as Error).message);
    const files = await listManifests(path).catch(note(path));
    if (files !== undefined) {
      const valid = new Map<string, Manifest>();
      const owners = new Map<string, string>();
      // Files that already have a pod come first, so that a copy cannot take its name.
      for (const file of files.toSorted((a, b) => Number(this.#valid.has(b)) - Number(this.#valid.has(a)))) {
        const manifest = (await this.#readFile(file).catch(note(file))) ?? this.#valid.get(file);
        if (manifest === undefined) continue;
        const name = fullName(manifest.pod);
        const owner = owners.get(name) ?? file;
        owners.set(name, owner);
        if (owner === file) valid.set(file, manifest);
        else problems.set(file, `${owner} already defines the pod ${name}`);
      }
      this.#valid = valid;
    }
    await this.#record().catch(note(recordFile));
    for (const [where, message] of problems) {
      if (this.#problems.get(where) !== message) this.#options.problem(where, message);
    }
    this.#problems = problems;
    return this.#pods();
  }

  #pods(): Pod[] {
    return [...this.#valid.values()].map(({ pod }) => pod);
  }

  async #readFile(file: string): Promise<Manifest> {
    await checkOnlyRootCanWrite(file);
    const entry = await stat(file);
    if (!entry.isFile()) throw new Error('not a regular file');
    if (entry.size > maxManifestBytes) throw new Error(`larger than ${maxManifestBytes} bytes`);
    const text = await readTextFile(file);
    const known = this.#valid.get(file);
    return known?.text === text ? known : this.#parse(text);
  }

  async #parse(text: string): Promise<Manifest> {
    // Most nodes have no static pods, and do not need the validation in their memory.
    const { parseManifest } = await import('./parse-manifest.ts');
    return { text, pod: parseManifest(text, this.#options.nodeName) };
  }

  async #record(): Promise<void> {
    const { recordFile } = this.#options;
    const manifests = Object.fromEntries([...this.#valid].map(([path, { text }]) => [path, text]));
    if (deepEqual(manifests, this.#recorded)) return;
    if (this.#valid.size === 0) await rm(recordFile, { force: true });
    else await writeFileAtomically(recordFile, JSON.stringify({ version: 1, manifests }));
    this.#recorded = manifests;
  }
}

/** As in upstream, subfolders and names that begin with a dot are skipped. */
async function listManifests(path: string): Promise<string[]> {
  // Most nodes have no such folder, and this call finds that out without another thread and without an exception.
  const entry = statSync(path, { throwIfNoEntry: false });
  if (entry === undefined) return [];
  if (!entry.isDirectory()) return [path];
  await checkOnlyRootCanWrite(path);
  const entries = await readdir(path, { withFileTypes: true });
  const names = entries.filter((one) => !one.isDirectory() && !one.name.startsWith('.')).map(({ name }) => name);
  if (names.length > maxManifests) throw new Error(`more than ${maxManifests} files`);
  return names.sort().map((name) => join(path, name));
}
