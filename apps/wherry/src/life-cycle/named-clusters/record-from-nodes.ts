import { existsSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import type { Host } from '../../config/host.ts';
import type { Settings } from '../../config/settings.ts';
import { readHost } from '../../host/host.ts';
import { pathsOnDisk } from '../../host/paths.ts';

/** The machine is usually a developer's, with a nearly full disk, so pods are evicted only for lack of memory. */
export const evictionFlag = { name: 'eviction-hard', value: 'memory.available<100Mi' };

interface FoundCluster {
  number: number;
  settings: Settings;
  nodes: { number: number; role: Host['role']; hasJoined: boolean }[];
}

/** Describes a cluster by the records on the disks of its nodes. Returns undefined if no node was set up. */
export function recordFromNodes(folder: string): FoundCluster | undefined {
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
