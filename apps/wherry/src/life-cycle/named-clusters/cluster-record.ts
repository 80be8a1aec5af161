import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join, basename } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { shellWord, writeFileAtomicallySync } from '@wherry/basics';
import { CliError } from '@wherry/command-line/errors';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import { evictionFlag } from '../../config/extra-args.ts';
import type { Host } from '../../config/host.ts';
import type { Settings } from '../../config/settings.ts';
import { lockFile } from '../../host/files/host-lock.ts';
import { readJsonFile } from '../../host/files/record-file.ts';
import { readHost } from '../../host/host.ts';
import { namedClustersFolder, namedClustersRunFolder, pathsOnDisk } from '../../host/paths.ts';

const formatVersion = 1;
const recordName = 'cluster.json';
/** This file exists while `down` removes the nodes. It distinguishes a removed record from a lost one. */
const removalMark = 'removing';

/** The content of cluster.json. It is written before anything is started, so that an interrupted `up` can continue. */
export interface ClusterRecord {
  readonly name: string;
  /** The number that selects the network of the nodes. */
  readonly number: number;
  /** The settings with which the cluster was created. Its nodes have the current ones. */
  readonly settings: Settings;
  /** The programs and the version of Wherry that the nodes run. */
  installation: string;
  nodes: NodeRecord[];
  /** The port of a registry on the loopback address of the machine, from which nodes pull. */
  registryPort?: number | undefined;
}

export interface NodeRecord {
  /** The last part of the node's name and address. */
  readonly number: number;
  readonly role: Host['role'];
  hasJoined: boolean;
}

/** Returns the file with the ID of the process that keeps the namespaces of a running node. */
export function nodePidFile(name: string, number: number): string {
  return join(namedClustersRunFolder, name, `${name}-${number}.pid`);
}

export function clusterFolder(name: string): string {
  return join(namedClustersFolder, name);
}

/**
 * Returns the record of a cluster. A missing or damaged one is made from the disks of the nodes.
 * @throws {CliError} if the record is newer than this program
 */
export function readCluster(name: string, folder: string = clusterFolder(name)): ClusterRecord | undefined {
  const path = join(folder, recordName);
  const { value, problem } = readJsonFile<ClusterRecord & { version: unknown }>(path);
  if (value !== undefined) {
    const { version, ...record } = value;
    if (version === formatVersion) return record;
    throw new CliError(`${path} has the format ${String(version)}, which needs a newer Wherry`);
  }
  const found = existsSync(join(folder, removalMark)) ? undefined : recordFromNodes(folder);
  if (found === undefined) return undefined;
  process.stderr.write(`  warn ${problem}; "wherry up --name ${shellWord(name)}" writes it again from the nodes\n`);
  // With an unknown installation, `up` gives the nodes its own programs and then writes the record.
  return { name, installation: '', ...found };
}

/** Removes the record, so that `up` starts no nodes whose files are partly gone. */
export function forgetCluster(folder: string): void {
  if (!existsSync(folder)) return;
  // An empty file can be created on a full disk.
  writeFileAtomicallySync(join(folder, removalMark), '');
  rmSync(join(folder, recordName), { force: true });
}

export function writeCluster(record: ClusterRecord): void {
  // The disks of the nodes have private keys, and files that are only safe inside containers.
  mkdirSync(clusterFolder(record.name), { recursive: true, mode: 0o700 });
  rmSync(join(clusterFolder(record.name), removalMark), { force: true });
  writeFileAtomicallySync(
    join(clusterFolder(record.name), recordName),
    `${JSON.stringify({ version: formatVersion, ...record }, null, 2)}\n`,
  );
}

export function listClusters(): ClusterRecord[] {
  const entries = existsSync(namedClustersFolder) ? readdirSync(namedClustersFolder, { withFileTypes: true }) : [];
  const names = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
  return names.toSorted().flatMap((name) => readCluster(name) ?? []);
}

export function unknownCluster(name: string): CliError {
  return new CliError(`there is no cluster named ${JSON.stringify(name)}; "wherry cluster list" shows the clusters`);
}

/** Runs short work on things that all clusters share: ranges, rules, forwarding and the user's kubeconfig. */
export async function withMachineLock<T>(work: () => T | Promise<T>): Promise<T> {
  using _lock = await lockFile(`${namedClustersRunFolder}.lock`, 'the clusters of this machine');
  return await work();
}

interface FoundCluster {
  number: number;
  settings: Settings;
  nodes: { number: number; role: Host['role']; hasJoined: boolean }[];
}

/** Describes a cluster by the records on the disks of its nodes. Returns undefined if no node was set up. */
function recordFromNodes(folder: string): FoundCluster | undefined {
  const prefix = `${basename(folder)}-`;
  const hosts = (existsSync(folder) ? readdirSync(folder) : [])
    .filter((name) => name.startsWith(prefix) && /^\d+$/.test(name.slice(prefix.length)))
    .flatMap((name) => {
      const host = readHost(pathsOnDisk(join(folder, name)));
      return host === undefined ? [] : [{ ...host, number: Number(name.slice(prefix.length)) }];
    })
    .toSorted((a, b) => a.number - b.number);
  const first = hosts.find(({ role }) => role === 'control-plane') ?? hosts[0];
  if (first === undefined) return undefined;
  // The addresses of nodes are 10.200.CLUSTER.NODE and fd00:10:200:CLUSTER::NODE.
  const number = Number(/200[.:](\d*)/.exec(first.nodeIp)?.[1]);
  const nodes = hosts.map((host) => ({ number: host.number, role: host.role, hasJoined: host.complete }));
  return { number, settings: ownerSettings(first), nodes };
}

/** Returns the settings of a node without those that Wherry adds for all nodes. */
function ownerSettings({ cluster: { apiServer, ...cluster }, kubeletExtraArgs = [] }: Host): Settings {
  const { podNetwork } = defaultClusterConfiguration();
  const extraArgs = apiServer?.extraArgs;
  const own = kubeletExtraArgs.filter((flag) => !isDeepStrictEqual(flag, evictionFlag));
  return {
    cluster: { ...cluster, podNetwork, ...(extraArgs === undefined ? {} : { apiServer: { extraArgs } }) },
    ...(own.length === 0 ? {} : { kubeletExtraArgs: own }),
  };
}
