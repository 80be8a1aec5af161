import { mkdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { writeFileAtomicallySync } from '@wherry/basics';
import type { BuildInfo } from '@wherry/build-info';

/**
 * Returns the result of `build`, or that of an earlier process with the same sources. Each host of a cluster bundles
 * the programs of pods, which takes seconds. Only a checkout without changes uses the cache, because its commit
 * identifies the sources.
 */
export async function withBundleCache<T>(checkout: string, info: BuildInfo, build: () => Promise<T>): Promise<T> {
  if (info.gitTreeState !== 'clean') return build();
  const file = join(checkout, 'node_modules/.cache/pod-programs');
  const installed = statSync(join(checkout, 'node_modules/.package-lock.json'), { throwIfNoEntry: false });
  const key = `${info.gitCommit} ${process.version} ${installed?.mtimeMs}`;
  const cached = unlessFailing(() => deserialize(readFileSync(file)) as { key: string; result: T });
  if (cached?.key === key) return cached.result;
  const result = await build();
  unlessFailing(() => {
    mkdirSync(dirname(file), { recursive: true });
    writeFileAtomicallySync(file, serialize({ key, result }), { mode: 0o644 });
  });
  return result;
}

/** The cache only saves time, so a missing or damaged file and a read-only or full disk are no errors. */
function unlessFailing<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
