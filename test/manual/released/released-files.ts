import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, test } from 'vitest';
import { checkoutRoot } from '../../harness/programs.ts';
import { releasedCommits } from '../../harness/released.ts';

const maxArchiveBytes = 1 << 28;

/**
 * Defines a group of tests for each released version, which they read from the history. Without it they are skipped, and
 * a message says why.
 */
export function describeReleased(
  title: string,
  define: (commit: string) => void,
  commits: readonly string[] = releasedCommits,
): void {
  for (const commit of commits) {
    const name = `${title} (${commit})`;
    if (spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: checkoutRoot }).status === 0) {
      describe(name, () => define(commit));
    } else {
      console.warn(`skipped: ${name}, because the history lacks this commit; run git fetch --unshallow`);
      test.skip(name);
    }
  }
}

/** Returns whether a version is the first one. Later versions have other paths and other titles of sections. */
export function isFirstVersion(commit: string): boolean {
  return commit === releasedCommits[0];
}

/** Files of a released version in a temporary folder. */
export class ReleasedFiles implements Disposable {
  readonly folder: string;

  private constructor(commit: string, paths: readonly string[], folder?: string) {
    if (folder !== undefined) mkdirSync(folder, { mode: 0o700 });
    this.folder = folder ?? mkdtempSync(join(tmpdir(), 'wherry-released-'));
    const archive = execFileSync('git', ['archive', commit, ...paths], {
      cwd: checkoutRoot,
      maxBuffer: maxArchiveBytes,
    });
    execFileSync('tar', ['--extract', `--directory=${this.folder}`], { input: archive });
  }

  /** The documents and manifests, as the files of a user who has installed the present version. */
  static ofUser(commit: string, folder?: string): ReleasedFiles {
    const files = new ReleasedFiles(commit, ['README.md', 'docs', 'deploy', 'package.json'], folder);
    symlinkSync(join(checkoutRoot, 'node_modules'), join(files.folder, 'node_modules'));
    return files;
  }

  /** The released sources. They import each other, and the third-party packages of this checkout. */
  static sources(commit: string): ReleasedFiles {
    const files = new ReleasedFiles(commit, ['apps', 'packages', 'package.json']);
    const from = join(checkoutRoot, 'node_modules');
    const to = join(files.folder, 'node_modules');
    const own = '@wherry';
    mkdirSync(join(to, own), { recursive: true });
    for (const name of readdirSync(from)) if (name !== own) symlinkSync(join(from, name), join(to, name));
    for (const parent of ['apps', 'packages'])
      for (const name of readdirSync(join(files.folder, parent)))
        symlinkSync(join(files.folder, parent, name), join(to, own, name));
    return files;
  }

  path(name: string): string {
    return join(this.folder, name);
  }

  /** Writes a file beside the released ones. @returns its path */
  write(name: string, text: string): string {
    mkdirSync(dirname(this.path(name)), { recursive: true });
    writeFileSync(this.path(name), text);
    return this.path(name);
  }

  /** Returns the export `name` of a released module. */
  async load<T>(module: string, name: string): Promise<T> {
    return ((await import(this.path(module))) as Record<string, T>)[name] as T;
  }

  [Symbol.dispose](): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
