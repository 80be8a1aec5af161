import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { FileProblem } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { describeLostKeys, findLostKeys } from '@wherry/pki/cluster-keys';
import { extractionAdvice } from '../host/files/record-file.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { hasHadStore } from '../host/store-folders.ts';

/** Whether the keys of a cluster were complete on this control plane. Kubeconfigs and the store are created after them. */
export function hasHadKeys(paths: ClusterPaths): boolean {
  return hasHadStore(paths) || existsSync(join(paths.state, 'apiserver', 'log'));
}

/** @throws {CliError} if a control plane has lost an authority or the key of service accounts */
export function requireClusterKeys(paths: ClusterPaths): void {
  const lost = findLostKeys(paths.pki);
  if (lost.length > 0) throw new CliError(`${describeLostKeys(lost)}; ${copyRemedy(paths, lost)}`);
}

/** Returns the remedy for files that are the same on all control planes. */
export function copyRemedy(paths: ClusterPaths, lost: readonly Pick<FileProblem, 'path'>[]): string {
  const files = lost.map(({ path }) => path);
  const subject = files.length === 1 ? 'the file' : 'the files';
  return `copy ${subject} from another control plane, or ${extractionAdvice(paths, files)}`;
}
