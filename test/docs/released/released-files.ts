import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, test } from 'vitest';
import { checkoutRoot } from '../../e2e/run.ts';
import { releasedCommits } from '../../upgrade/released.ts';

const released = releasedCommits[0]!;
const maxArchiveBytes = 1 << 28;
const isInHistory = spawnSync('git', ['cat-file', '-e', `${released}^{commit}`], { cwd: checkoutRoot }).status === 0;

/**
 * A group of tests that read the released version from the history. Without it they are skipped, and a message says
 * why.
 */
export function describeReleased(name: string, define: () => void): void {
  if (isInHistory) {
    describe(name, define);
    return;
  }
  console.warn(`skipped: ${name}, because the history lacks commit ${released}; run git fetch --unshallow`);
  test.skip(name);
}

/** Files of the released version in a temporary folder. */
export class ReleasedFiles implements Disposable {
  readonly folder: string;

  private constructor(paths: readonly string[]) {
    this.folder = mkdtempSync(join(tmpdir(), 'wherry-released-'));
    const archive = execFileSync('git', ['archive', released, ...paths], {
      cwd: checkoutRoot,
      maxBuffer: maxArchiveBytes,
    });
    execFileSync('tar', ['--extract', `--directory=${this.folder}`], { input: archive });
  }

  /** The documents and manifests, as the files of a user who has installed the present version. */
  static ofUser(): ReleasedFiles {
    const files = new ReleasedFiles(['README.md', 'docs', 'deploy', 'package.json']);
    symlinkSync(join(checkoutRoot, 'node_modules'), join(files.folder, 'node_modules'));
    return files;
  }

  /** The released sources. They import each other, and the third-party packages of this checkout. */
  static sources(): ReleasedFiles {
    const files = new ReleasedFiles(['apps', 'packages', 'package.json']);
    const [from, to] = [join(checkoutRoot, 'node_modules'), join(files.folder, 'node_modules')];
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
