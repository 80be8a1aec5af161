import { createHash } from 'node:crypto';
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type ProgramError, runProgram } from '@wherry/basics';
import { isBundle, programPath } from '@wherry/bundle/program-path';
import { daemonNames } from '../config/extra-args.ts';
import { unlessFailing } from '../host/expected-errors.ts';
import { readJsonFile } from '../host/files/record-file.ts';
import { daemonEnvironment } from '../host/processes/processes.ts';
import { findReachableSources } from './reachable-sources.ts';

/** Time limit for compiling all daemons, which takes much less time even on a busy host. */
const timeoutMs = 300_000;

/** The sources that are in the cache, with the time of their last change. */
interface CacheRecord {
  version: 1;
  changedMs: Record<string, number | undefined>;
}

/**
 * Fills the compile cache of Node.js with all sources that the programs can load, unless none has changed since the last
 * time. With a full cache, daemons never load the TypeScript compiler, which saves 20 MB of memory each. The daemons also
 * work without it, and Node.js itself compares each source with its entry, so an outdated cache never runs old code.
 * @returns a remark for the user if the cache is not complete
 */
export async function warmCompileCache(
  mains: readonly string[] = [...daemonNames, 'supervise'].map(programPath),
  folder = process.env['NODE_COMPILE_CACHE'],
): Promise<string | undefined> {
  if (isBundle || !folder) return undefined;
  // The environment must be the daemons' own, because Node ignores cache entries of processes with other options.
  const env = { ...daemonEnvironment([]), NODE_COMPILE_CACHE: folder };
  const key = createHash('sha256').update(JSON.stringify([process.version, env, mains]));
  const file = join(folder, `wherry-${key.digest('hex').slice(0, 16)}.json`);
  if (isCurrent(readJsonFile<CacheRecord>(file).value)) return undefined;
  const sources = [...mains, ...findReachableSources(...mains)];
  const record: CacheRecord = {
    version: 1,
    changedMs: Object.fromEntries(sources.map((one) => [one, changedMsOf(one)])),
  };
  try {
    await runProgram(process.execPath, ['--input-type=module'], { input: compilingModule(sources), timeoutMs, env });
  } catch (error) {
    if ((error as ProgramError).reason !== 'killed') throw error;
    return 'not complete, because this host is very slow; the daemons will need more memory';
  }
  unlessFailing(['ENOENT', 'ENOTDIR', 'EACCES', 'EROFS', 'ENOSPC', 'EDQUOT'], () =>
    writeFileSync(file, JSON.stringify(record)),
  );
  return undefined;
}

function isCurrent(record: CacheRecord | undefined): boolean {
  const sources = Object.entries((record?.version === 1 && record.changedMs) || {});
  return sources.length > 0 && sources.every(([path, changedMs]) => changedMsOf(path) === changedMs);
}

function changedMsOf(path: string): number | undefined {
  return statSync(path, { throwIfNoEntry: false })?.ctimeMs;
}

/** Node.js compiles all imports of a module before it runs the first. That one exits, so no daemon starts. */
function compilingModule(sources: readonly string[]): string {
  const urls = ['data:text/javascript,process.exit()', ...sources.map((path) => pathToFileURL(path).href)];
  return urls.map((url) => `import ${JSON.stringify(url)};\n`).join('');
}
