import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CliError } from '@wherry/command-line/errors';
import { type ControlPlane, maxControlPlanes, listControlPlanes } from '../config/control-plane.ts';
import type { Host } from '../config/host.ts';
import { extractionAdvice, readRecord, recordFile, writeRecord } from './files/record-file.ts';
import type { ClusterPaths } from './paths.ts';

/** In host.json, the socket of every runtime has the name that the first version of the format gave it. */
type StoredHost = Omit<Host, 'runtimeEndpoint'> & { dockerEndpoint: string };

/**
 * Returns the record of a host of `init` or `join`, or undefined on other hosts.
 * @throws {CliError} if the record and its copy are lost
 */
export function readHost(paths: ClusterPaths): Host | undefined {
  const { value, problem, isMissing } = readRecord<StoredHost>(recordFile(paths, hostRecordPath(paths)));
  if (value !== undefined) {
    const { dockerEndpoint, ...host } = value;
    return { ...host, runtimeEndpoint: dockerEndpoint };
  }
  const has = (name: string): boolean => existsSync(join(paths.state, name));
  // Only these hosts have services.
  if (isMissing && !(has('services') && (has('apiserver') || has('kubelet')))) return undefined;
  const remedy =
    has('apiserver') || existsSync(paths.adminKubeconfig)
      ? `take this host's own record ${extractionAdvice(paths, [hostRecordPath(paths)])}`
      : 'run "wherry token create --print-join-command" on a control plane, and the printed command on this host, with the other flags of its first join';
  throw new CliError(`${problem}; ${remedy}`);
}

export function writeHost(paths: ClusterPaths, { runtimeEndpoint, ...rest }: Host): void {
  const host: StoredHost = { ...rest, dockerEndpoint: runtimeEndpoint };
  writeRecord(recordFile(paths, hostRecordPath(paths)), host);
}

export function hostRecordPath(paths: ClusterPaths): string {
  return join(paths.config, 'host.json');
}

export function apiserverDataFolder(paths: ClusterPaths, { name }: Pick<ControlPlane, 'name'>): string {
  return join(paths.state, name);
}

/** Returns the number of control planes that have data on this host, or must have. */
export function countControlPlanes(paths: ClusterPaths): number {
  const last = listControlPlanes(maxControlPlanes, '').findLastIndex((plane) =>
    existsSync(apiserverDataFolder(paths, plane)),
  );
  return Math.max(last + 1, hasHadStore(paths) ? 1 : 0);
}

/**
 * Whether a control plane was set up on this host, by any version. Its kubeconfigs show this: they are not on the disk
 * of the store, and only `down` and `reset` remove them.
 */
export function hasHadStore({ config }: ClusterPaths): boolean {
  return ['controller-manager', 'scheduler'].some((name) => existsSync(join(config, `${name}.kubeconfig`)));
}
