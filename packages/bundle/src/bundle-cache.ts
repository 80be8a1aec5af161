import { mkdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { runProgram, writeFileAtomicallySync } from '@wherry/basics';
import type { BuildInfo } from '@wherry/basics/build-info';

/**
 * Returns the result of `build`, or that of an earlier process with the same sources. Each host of a cluster bundles
 * the programs of pods, which takes seconds. The commit and the changed files identify the sources.
 */
export async function withBundleCache<T>(checkout: string, info: BuildInfo, build: () => Promise<T>): Promise<T> {
  if (info.gitTreeState === '') return build();
  const changes = info.gitTreeState === 'dirty' ? await describeChanges(checkout) : '';
  const file = join(checkout, 'node_modules/.cache/pod-programs');
  const installed = statSync(join(checkout, 'node_modules/.package-lock.json'), { throwIfNoEntry: false });
  const key = `${info.gitCommit} ${process.version} ${installed?.mtimeMs} ${changes}`;
  const cached = unlessFailing(() => deserialize(readFileSync(file)) as { key: string; result: T });
  if (cached?.key === key) return cached.result;
  const result = await build();
  unlessFailing(() => {
    mkdirSync(dirname(file), { recursive: true });
    writeFileAtomicallySync(file, serialize({ key, result }), { mode: 0o644 });
  });
  return result;
}

/** Returns the names of all changed and new files, with the times of their last change. */
async function describeChanges(checkout: string): Promise<string> {
  // Git rejects the checkout of another user unless it is listed as safe.
  const options = ['-c', `safe.directory=${resolve(checkout)}`, '-C', checkout, '--no-optional-locks'];
  const status = await runProgram('git', [...options, 'status', '-z', '--no-renames', '--untracked-files=all']);
  const paths = status.split('\0').flatMap((entry) => entry.slice('XY '.length) || []);
  return JSON.stringify(paths.map((path) => [path, unlessFailing(() => statSync(join(checkout, path)).ctimeMs)]));
}

/** The cache only saves time, so a missing or damaged file and a read-only or full disk are no errors. */
function unlessFailing<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
