import { runProgram, ProgramError } from '@wherry/basics';
import type { ContainerRuntime } from '../runtime/container-runtime.ts';

/** Time for which measured sizes are cached, as in upstream. Measuring a large directory takes seconds. */
const maxAgeMs = 60_000;
/** Maximum number of directories that one `du` command measures. */
const maxDirectories = 500;
const timeoutMs = 600_000;

/** Measures the disk usage of containers and volumes. Results are cached for a minute. */
export class DiskUsage {
  readonly #runtime: ContainerRuntime;
  readonly #now: () => number;
  #layers: { readonly atMs: number; readonly sizes: Promise<ReadonlyMap<string, number>> } | undefined;
  #latest: ReadonlyMap<string, number> = new Map();
  readonly #directories = new Map<string, { readonly atMs: number; readonly bytes: Promise<number> }>();

  constructor(runtime: ContainerRuntime, now: () => number) {
    this.#runtime = runtime;
    this.#now = now;
  }

  /** Returns the size of the files that each container has written, by container id. */
  writableLayers(): Promise<ReadonlyMap<string, number>> {
    const nowMs = this.#now();
    if (this.#layers !== undefined && nowMs - this.#layers.atMs < maxAgeMs) return this.#layers.sizes;
    const sizes = this.#runtime.writableLayerSizes();
    this.#layers = { atMs: nowMs, sizes };
    sizes.catch(() => {
      this.#layers = undefined;
    });
    return sizes;
  }

  /** Clears the cache, so that the next calls measure everything again. */
  forget(): void {
    this.#layers = undefined;
    this.#directories.clear();
  }

  /**
   * Returns the latest known result of writableLayers() without waiting. If it is too old, it is measured again in the
   * background.
   */
  latestLayers(): ReadonlyMap<string, number> {
    this.writableLayers().then(
      (sizes) => {
        this.#latest = sizes;
      },
      // After an error, the next call measures again.
      () => undefined,
    );
    return this.#latest;
  }

  /** Returns the size of all files below each directory, by its path. Files on other filesystems do not count. */
  async directories(paths: readonly string[]): Promise<ReadonlyMap<string, number>> {
    const nowMs = this.#now();
    for (const [path, { atMs }] of this.#directories) if (nowMs - atMs >= maxAgeMs) this.#directories.delete(path);
    const missing = paths.filter((path) => !this.#directories.has(path));
    for (let start = 0; start < missing.length; start += maxDirectories) {
      const some = missing.slice(start, start + maxDirectories);
      const sizes = measure(some, ['--block-size=1']);
      for (const path of some) {
        const bytes = sizes.then((found) => found.get(path) ?? 0);
        bytes.catch(() => this.#directories.delete(path));
        this.#directories.set(path, { atMs: nowMs, bytes });
      }
    }
    const entries = paths.map(async (path) => [path, (await this.#directories.get(path)?.bytes) ?? 0] as const);
    return new Map(await Promise.all(entries));
  }

  /**
   * Returns the number of files and directories below each directory, by its path. The result is not cached, because it
   * is only needed if the node runs out of inodes.
   */
  inodes(paths: readonly string[]): Promise<ReadonlyMap<string, number>> {
    return measure(paths.slice(0, maxDirectories), ['--inodes']);
  }
}

/**
 * Measures directories with `du`. This is another process, because reading many directories would block the kubelet.
 */
async function measure(paths: readonly string[], flags: readonly string[]): Promise<ReadonlyMap<string, number>> {
  if (paths.length === 0) return new Map();
  const args = ['--summarize', '--one-file-system', '--null', ...flags, '--', ...paths];
  // `du` fails if a file is deleted in the meantime, but still prints the sizes.
  const stdout = await runProgram('du', args, { timeoutMs }).catch((error: unknown) => {
    if (error instanceof ProgramError && error.reason === 'failed') return error.output;
    throw error;
  });
  const entries = stdout.split('\0').flatMap((line) => {
    const tab = line.indexOf('\t');
    return tab === -1 ? [] : [[line.slice(tab + 1), Number(line.slice(0, tab))] as const];
  });
  return new Map(entries);
}
