import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ClusterPaths, clusterPaths, namedClustersRunFolder } from '../../host/paths.ts';
import {
  findRunningProcess,
  startProcess,
  stopProcess,
  supervisorCommandLine,
} from '../../host/processes/processes.ts';
import { listLinks } from '../virtual-hosts/commands.ts';
import { isWayOutIntact, linkOf, openWayOut } from './cluster-network.ts';
import { clusterFolder, readCluster, unknownCluster, withMachineLock } from './cluster-record.ts';

const processName = 'network';
const intervalMs = 10_000;

/** Starts the process that runs `keepNetwork`. It replaces a running one, which may be of another version. */
export async function startNetworkKeeper(name: string): Promise<void> {
  await stopNetworkKeeper(name);
  startProcess(pathsOf(name), processName, supervisorCommandLine(clusterPaths(), flagOf(name)));
}

/** The caller must hold the lock of the machine, so that no repair is under way. */
export async function stopNetworkKeeper(name: string): Promise<void> {
  const running = findRunningProcess(pathsOf(name), processName, flagOf(name));
  if (running !== undefined) await stopProcess(running, ['SIGKILL']);
}

/** Restores the machine's rules and forwarding for a cluster, as after a reload of a firewall, until its link is gone. */
export async function keepNetwork(name: string, log: (line: string) => void): Promise<void> {
  const cluster = readCluster(name);
  if (cluster === undefined) throw unknownCluster(name);
  if (cluster.registryPort !== undefined) {
    const { relayRegistry } = await import('./registry-relay.ts');
    void relayRegistry(name, cluster.registryPort, log);
  }
  const hasLink = async (): Promise<boolean> => (await listLinks()).has(linkOf(name));
  let lastFailure = '';
  for (;;) {
    await sleep(intervalMs);
    try {
      if (await isWayOutIntact(cluster)) continue;
      const isRunning = await withMachineLock(async () => {
        if (!(await hasLink())) return false;
        await openWayOut(cluster);
        return true;
      });
      if (!isRunning) return;
      log('rules and forwarding restored');
      lastFailure = '';
    } catch (error) {
      const { message } = error as Error;
      if (message !== lastFailure) log(`rules and forwarding not restored: ${message}`);
      lastFailure = message;
    }
  }
}

function flagOf(name: string): string {
  return `--network-of=${name}`;
}

function pathsOf(name: string): ClusterPaths {
  return { ...clusterPaths(), run: join(namedClustersRunFolder, name), log: clusterFolder(name) };
}
