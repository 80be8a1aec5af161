import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { CliError } from '@wherry/command-line/errors';
import { defaultClusterConfiguration } from '../config/cluster-configuration.ts';
import type { Host } from '../config/host.ts';
import { type Settings, settingsOf } from '../config/settings.ts';
import { setupOf } from '../config/setup.ts';
import { decodeHost, decodeUpSettings, encodeHost, encodeUpSettings, type StoredHost } from '../config/stored-host.ts';
import { unlessFailing } from './expected-errors.ts';
import { oldUpRecords, readOldRuntime } from './files/old-up-records.ts';
import {
  extractionAdvice,
  readRecord,
  type RecordFile,
  recordFile,
  removeRecord,
  writeRecord,
} from './files/record-file.ts';
import { chooseAddresses } from './network/node-addresses.ts';
import { type ClusterPaths, commandFor, defaultDockerEndpoint } from './paths.ts';
import { countControlPlanes } from './store-folders.ts';

/** The errors for a record that exists, but cannot be read. They must not stop `doctor`, `down` or `reset`. */
export const unreadableCodes: readonly string[] = ['EACCES', 'EISDIR', 'EIO'];

/**
 * Returns the record of this host, whichever command and version has written it. A host of `wherry up` keeps no address
 * and may have none at the moment, so its `nodeIp` is empty.
 * @throws {CliError} if the record and its copy are lost, or have a newer format
 */
export function readHost(paths: ClusterPaths): Host | undefined {
  const { value, problem, isMissing } = readRecord<StoredHost>(hostRecord(paths));
  if (value !== undefined) {
    const host = decodeHost(value, hostRecordPath(paths));
    return setupOf(host).keepsAddress ? host : currentUpHost(paths, host, host.runtimeEndpoint);
  }
  if (hasOldFormat(paths)) return readOldUpHost(paths);
  const hasJoined = hasState(paths, 'services') && hasState(paths, 'kubelet');
  if (isMissing && !hasJoined && countControlPlanes(paths) === 0) return undefined;
  throw lostRecordError(paths, hostRecordPath(paths), problem);
}

/** Returns the record if the host is one of `init` or `join`. On a host of `up`, it needs neither root nor an intact record. */
export function readJoinedHost(paths: ClusterPaths): Host | undefined {
  const host = isUpHost(paths) ? undefined : readHost(paths);
  return host && setupOf(host).hasOtherHosts ? host : undefined;
}

/** Returns the socket of this host's runtime. In the old format, it does not depend on intact settings. */
export function readHostRuntime(paths: ClusterPaths): string | undefined {
  return hasOldFormat(paths) ? readOldRuntime(paths) : readHost(paths)?.runtimeEndpoint;
}

/** Returns this host, or undefined if it has no cluster or is still being set up. */
export function findCompleteHost(paths: ClusterPaths): Host | undefined {
  const host = readHost(paths);
  return host?.complete ? host : undefined;
}

/** Returns this host, always with an address. @throws {CliError} if its setup is incomplete */
export function requireHost(paths: ClusterPaths): Host {
  const host = findCompleteHost(paths);
  if (host === undefined)
    throw new CliError(
      'this host does not belong to a cluster yet; to complete its setup, run "wherry up", "wherry init" or "wherry join" again',
    );
  return setupOf(host).keepsAddress ? host : { ...host, ...chooseAddresses(host.cluster.networking) };
}

/** Writes host.json, and then removes the files that it replaces. */
export function writeHost(paths: ClusterPaths, host: Host): void {
  writeRecord(hostRecord(paths), encodeHost(host));
  for (const record of Object.values(oldUpRecords(paths))) removeRecord(record);
}

/**
 * Saves a host in the format that it has. A supervisor of version 0.3.0 would take host.json as the sign of `init`, and
 * lose its daemons. So only `wherry up` changes the format, after it has ended that supervisor.
 */
export function updateHost(paths: ClusterPaths, host: Host): void {
  if (hasOldFormat(paths)) writeRecord(oldUpRecords(paths).settings, encodeUpSettings(host));
  else writeHost(paths, host);
}

export function hostRecordPath(paths: ClusterPaths): string {
  return join(paths.config, 'host.json');
}

/** Returns the files that describe this host. The first one has its settings. */
export function hostRecords(paths: ClusterPaths): [RecordFile, ...RecordFile[]] {
  const { settings, runtime } = oldUpRecords(paths);
  return hasOldFormat(paths) ? [settings, runtime] : [hostRecord(paths)];
}

/** Whether `wherry up` has set up this host. If the record is lost, or only root can read it, other files decide. */
export function isUpHost(paths: ClusterPaths): boolean {
  const stored = unlessFailing(unreadableCodes, () => readRecord<StoredHost>(hostRecord(paths)).value);
  if (stored !== undefined) return setupOf(decodeHost(stored, hostRecordPath(paths))).command === 'up';
  if (hasState(paths, 'services')) return false;
  const filesOfUp = [
    oldUpRecords(paths).settings.path,
    join(paths.state, 'up-services'),
    join(paths.pki, 'kubelet-client.crt'),
  ];
  return filesOfUp.some((path) => existsSync(path));
}

/**
 * Describes this machine as the host of a cluster of `wherry up`.
 * @param nodeIp by default, the host gets its current address of each IP family of the cluster
 */
export function singleHost(
  localControlPlanes: number,
  settings: Settings,
  nodeIp?: string,
  runtimeEndpoint: string = defaultDockerEndpoint,
): Host {
  const addresses = nodeIp === undefined ? chooseAddresses(settings.cluster.networking) : { nodeIp };
  const node = { nodeName: hostname().toLowerCase(), ...addresses, runtimeEndpoint };
  const complete = localControlPlanes > 0;
  return { role: 'control-plane', ...node, ...settingsOf(settings), localControlPlanes, complete };
}

/** The control planes are counted by their folders, because `up` can be interrupted while it adds one. */
function currentUpHost(paths: ClusterPaths, settings: Settings, runtimeEndpoint: string): Host {
  return singleHost(countControlPlanes(paths), settings, '', runtimeEndpoint);
}

function readOldUpHost(paths: ClusterPaths): Host {
  const record = oldUpRecords(paths).settings;
  const { value, problem, isMissing } = readRecord<Settings>(record);
  if (value !== undefined) return currentUpHost(paths, decodeUpSettings(value), readOldRuntime(paths));
  // All versions that recorded the runtime wrote the settings before the store.
  const isRequired = hasState(paths, 'runtime.json') && hasState(paths, 'apiserver/log');
  if (!isMissing || isRequired) throw lostRecordError(paths, record.path, problem);
  return currentUpHost(paths, { cluster: defaultClusterConfiguration() }, readOldRuntime(paths));
}

/** Whether this is a host of `up` from before version 0.4.0, which has no host.json. */
function hasOldFormat(paths: ClusterPaths): boolean {
  const exists = ({ path, copyPath }: RecordFile): boolean => existsSync(path) || existsSync(copyPath);
  if (exists(hostRecord(paths)) || hasState(paths, 'services')) return false;
  if (Object.values(oldUpRecords(paths)).some(exists)) return true;
  // The first versions wrote no record at all, and no list of images either.
  return countControlPlanes(paths) > 0 && !hasState(paths, 'images.json');
}

function hasState({ state }: ClusterPaths, name: string): boolean {
  return existsSync(join(state, name));
}

function hostRecord(paths: ClusterPaths): RecordFile {
  return recordFile(paths, hostRecordPath(paths));
}

function lostRecordError(paths: ClusterPaths, path: string, problem: string): CliError {
  const fromBackup = extractionAdvice(paths, [path]);
  if (isUpHost(paths))
    return new CliError(
      `${problem}; run "${commandFor(paths, 'up')} --config FILE" with the ranges and settings of this cluster, or take the file ${fromBackup}`,
    );
  if (hasState(paths, 'apiserver') || existsSync(paths.adminKubeconfig))
    return new CliError(`${problem}; take this host's own record ${fromBackup}`);
  return new CliError(
    `${problem}; run "wherry token create --print-join-command" on a control plane, and the printed command on this host, with the other flags of its first join`,
  );
}
