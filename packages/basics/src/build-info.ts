import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runProgram } from './run-program.ts';

export interface BuildInfo {
  /** Version of Wherry, such as 0.2.0. The version of the Kubernetes API is independent of it. */
  readonly version: string;
  /** Hash of the commit. Empty if the sources are neither a git checkout nor a bundle. */
  readonly gitCommit: string;
  readonly gitTreeState: 'clean' | 'dirty' | '';
  /** Date of the commit. The build time would make builds of the same sources differ. */
  readonly buildDate: string;
}

/** Build information. The bundler replaces this name with the information of the checkout that it bundles. */
declare const wherryBuild: BuildInfo | undefined;

/** In a new clone, git reads every file. If it is stopped, a bundle does not know its commit. */
const timeoutMs = 30_000;
const unknown = { gitCommit: '', gitTreeState: '', buildDate: '1970-01-01T00:00:00Z' } as const;
let build: Promise<BuildInfo> | undefined;

/**
 * Returns the version and commit of this program. In a checkout the first call runs git, which is slow, so call it only
 * to display the result.
 */
export function buildInfo(): Promise<BuildInfo> {
  build ??=
    typeof wherryBuild === 'undefined'
      ? readCheckout(fileURLToPath(new URL('../../../', import.meta.url)))
      : Promise.resolve(wherryBuild);
  return build;
}

/** Formats the version for users, such as `0.2.0 (commit 0ce68a6)`. */
export function describeBuild({ version, gitCommit, gitTreeState }: BuildInfo): string {
  if (gitCommit === '') return version;
  return `${version} (commit ${gitCommit.slice(0, 7)}${gitTreeState === 'dirty' ? ', changed since' : ''})`;
}

/** Returns the version from package.json and the commit from git. Without git, the commit is empty. */
export async function readCheckout(root: string): Promise<BuildInfo> {
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };
  // Without this check git would search for a repository in the parent folders.
  if (!existsSync(join(root, '.git'))) return { version, ...unknown };
  const git = async (...args: string[]): Promise<string> => {
    // Daemons run as root, and git rejects a checkout that belongs to another user unless it is listed as safe.
    const all = ['-c', `safe.directory=${root.replace(/\/$/, '')}`, '-C', root, ...args];
    return (await runProgram('git', all, { timeoutMs })).trim();
  };
  try {
    const [commit, changed] = await Promise.all([
      git('log', '-1', '--format=%H %ct'),
      git(
        '--no-optional-locks',
        'status',
        '--porcelain',
        '--untracked-files=no',
        'apps',
        'packages',
        'package-lock.json',
      ),
    ]);
    const [gitCommit = '', seconds] = commit.split(' ');
    const buildDate = new Date(Number(seconds) * 1000).toISOString().replace('.000Z', 'Z');
    return { version, gitCommit, gitTreeState: changed === '' ? 'clean' : 'dirty', buildDate };
  } catch {
    // Git may be missing on a host that runs Wherry from a checkout.
    return { version, ...unknown };
  }
}
