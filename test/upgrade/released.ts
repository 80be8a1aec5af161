import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Installation } from '../cluster/host.ts';
import { ok, ROOT, run } from '../e2e/run.ts';

/** The released version. Clusters that it has created must work with all later versions. */
export const RELEASED = '4d70304';
const INSTALL_TIMEOUT_MS = 300_000;

/** A checkout of the released version with its dependencies in a separate folder, as its users have it. */
export class ReleasedVersion implements Installation, Disposable {
  /** Folder for the checkout, and for temporary files of tests. */
  readonly folder: string;

  private constructor(folder: string) {
    this.folder = folder;
  }

  static async checkOut(): Promise<ReleasedVersion> {
    const { code } = await run('git', ['cat-file', '-e', `${RELEASED}^{commit}`]);
    if (code !== 0)
      throw new Error(`the released version, commit ${RELEASED}, is not in this clone: run git fetch --unshallow`);
    const released = new ReleasedVersion(mkdtempSync(join(tmpdir(), 'wherry-upgrade-')));
    try {
      // Must be a clone, because the released version needs a .git folder to build its images.
      await ok('git', ['clone', '--quiet', '--shared', '--no-checkout', ROOT, released.root]);
      await ok('git', ['-C', released.root, 'checkout', '--quiet', '--detach', RELEASED]);
      await released.#install();
    } catch (error) {
      released[Symbol.dispose]();
      throw error;
    }
    return released;
  }

  get root(): string {
    return join(this.folder, 'checkout');
  }

  get wherry(): string {
    return join(this.root, 'apps/wherry/bin/wherry');
  }

  /** Uses a separate compile cache, because no other program can use its compiled sources. */
  get env(): NodeJS.ProcessEnv {
    return { NODE_COMPILE_CACHE: join(this.folder, 'compile-cache') };
  }

  [Symbol.dispose](): void {
    rmSync(this.folder, { recursive: true, force: true });
  }

  /**
   * Links the packages of this checkout. npm then installs those that differ from the lock file of the released
   * version.
   */
  async #install(): Promise<void> {
    const [from, to] = [join(ROOT, 'node_modules'), join(this.root, 'node_modules')];
    mkdirSync(to);
    const shared = readdirSync(from).filter((name) => !OWN.includes(name));
    const paths = shared.map((name) => join(from, name));
    // Links are not possible if the folders are on different file systems.
    const linked = await run('cp', ['--archive', '--link', `--target-directory=${to}`, ...paths]);
    if (linked.code !== 0) await ok('cp', ['--archive', '--force', `--target-directory=${to}`, ...paths]);
    for (const name of COPIED) cpSync(join(from, name), join(to, name));
    await ok(join(this.root, 'scripts/install'), ['--omit=dev'], { timeoutMs: INSTALL_TIMEOUT_MS });
  }
}

const MAX_STARTS = 3;
const STOPPED_WITH_EMPTY_LOG = /^error: \S+ stopped; the end of .+:\n$/m;

/**
 * Starts a cluster of the released version, and tries again after a known bug of that version: on a busy disk, it
 * reports a daemon as stopped while the kernel still loads its program. The log of that daemon is then empty.
 */
export async function startWithRetries<T>(start: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await start();
    } catch (error) {
      if (attempt === MAX_STARTS || !STOPPED_WITH_EMPTY_LOG.test(String(error))) throw error;
      console.log(`starting the released version again after: ${String(error)}`);
    }
  }
}

/**
 * Files in which npm records the installed packages. They are copied, because npm would change linked files in this
 * checkout too.
 */
const COPIED = ['.installed', '.package-lock.json'];
const OWN = [...COPIED, '.cache', '.vite', '.vite-temp'];
