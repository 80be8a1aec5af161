import { statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { shellWord } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import type { Inspection } from '@wherry/folder-copy';
import { findFolderUser } from '@wherry/host';
import { listLocalVolumes } from '../../host/files/local-volumes.ts';
import { isWithin, listEntries, mountPoints, realPathOf } from '../../host/files/mounts.ts';
import type { ClusterPaths } from '../../host/paths.ts';

/** k3s names the folder of a volume `VOLUME_NAMESPACE_CLAIM`. */
const folderOfK3s = /^pvc-[a-z\d-]+_([a-z\d-]+)_([a-z\d.-]+)$/;

/**
 * Returns the path of the source without links.
 * @throws {CliError} unless the folder can be the data of one volume
 */
export function resolveSource(paths: ClusterPaths, folder: string): string {
  const source = realPathOf(folder);
  if (source === undefined) throw new CliError(`${folder} does not exist on this host`);
  if (!statSync(source).isDirectory()) throw new CliError(`${folder} is not a folder`);
  if (source === '/' || ['/proc', '/sys', '/dev'].some((top) => isWithin(source, top)))
    throw new CliError(`${source} belongs to the system; name the folder with the data of one volume`);
  const volumes = listLocalVolumes(paths).map(({ path }) => path);
  for (const own of [paths.state, paths.config, paths.run, paths.log, ...volumes]) requireApart(source, own);

  const names = listEntries(source, mountPoints());
  if (names.length === 0) throw new CliError(`${source} is empty; check that its disk is mounted`);
  if (basename(dirname(source)) === 'volumes' && names.includes('_data'))
    throw new CliError(
      `Docker keeps the data of this volume in ${shellWord(join(source, '_data'))}; import that folder`,
    );
  if (names.every((name) => folderOfK3s.test(name)))
    throw new CliError(`${source} has a folder for each volume, such as ${names[0]}; import them one by one`);
  return source;
}

/** @throws {CliError} if the source overlaps with a folder to which Wherry writes, which need not exist yet */
export function requireApart(source: string, ownFolder: string): void {
  const own = withoutLinks(ownFolder);
  if (isWithin(source, own)) throw new CliError(`${source} belongs to Wherry; only other folders can be imported`);
  if (isWithin(own, source))
    throw new CliError(`${source} contains Wherry's folder ${own}; name the folder with the data of one volume`);
}

export function requireUnused(source: string): void {
  const user = findFolderUser(source);
  if (user === undefined) return;
  const name = `the process ${user.pid} (${shellWord(user.program)})`;
  throw new CliError(
    user.use === 'mount'
      ? `${source} is in use by the container of ${name}; stop that container or its pod first`
      : `${source} is in use: ${name} has a file in it open for writing; stop it first`,
  );
}

export function sourceWarnings(source: string, claim: string, { outerLinks }: Inspection): string[] {
  const warnings: string[] = [];
  const earlierClaim = folderOfK3s.exec(basename(source))?.slice(1).join('/') ?? claim;
  if (earlierClaim !== claim) warnings.push(`the folder is named after the claim ${earlierClaim}, not ${claim}`);
  const { count, first } = outerLinks;
  if (first !== undefined) {
    const others = count > 1 ? `, and ${count - 1} more` : '';
    const links = `${shellWord(first.path)} -> ${shellWord(first.target)}${others}`;
    warnings.push(`links that lead out of the folder stay links, and their targets are not copied: ${links}`);
  }
  return warnings;
}

function withoutLinks(path: string): string {
  return realPathOf(path) ?? join(withoutLinks(dirname(path)), basename(path));
}
