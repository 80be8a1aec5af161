import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { hostOfUrl, joinHostPort } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { type ControlPlane, listControlPlanes } from './control-plane.ts';
import { apiPort, type ClusterConfiguration } from '../config/cluster-configuration.ts';
import type { HostBackup } from '../config/backup-settings.ts';
import type { ExtraArg } from '../config/extra-args.ts';
import type { ClusterPaths } from './paths.ts';
import { extractionAdvice, readRecord, recordFile, writeRecord } from './record-file.ts';

/**
 * Role and configuration of a host. `init` and `join` store it in host.json before any change, so that `reset` can always
 * undo it. `up` stores only the settings, and finds the rest again at every start (`single-host.ts`).
 */
export interface Host {
  role: 'control-plane' | 'worker';
  nodeName: string;
  /** IP address at which the host's daemons are reached. It has the primary IP family of the cluster. */
  nodeIp: string;
  /** Only with dual stack: the address of the node in the other family. */
  secondaryNodeIp?: string | undefined;
  /** Whether the host takes another address when `nodeIp` is gone. It does if Wherry chose the address, and not a flag. */
  followsAddress?: boolean | undefined;
  /** The earlier address of the host, until its move to `nodeIp` is complete. */
  movedFrom?: string | undefined;
  /** URL of the socket of the container runtime, with the scheme unix://. */
  runtimeEndpoint: string;
  cluster: ClusterConfiguration;
  /** Additional flags of this host's kubelet. Those of the other daemons are in `cluster`. */
  kubeletExtraArgs?: ExtraArg[] | undefined;
  hostBackup?: HostBackup | undefined;
  /** Initial configuration of the host's store member, which its apiserver needs at every start. */
  store?: { initialCluster: string[]; state: 'new' | 'existing' } | undefined;
  /** Only in a cluster of `wherry up`: the number of its control planes, which all listen on the loopback address. */
  localControlPlanes?: number | undefined;
  /** Whether `init` or `join` has finished. If not, the command can be run again. */
  complete: boolean;
}

/** In host.json, the socket of every runtime has the name that the first version of the format gave it. */
type StoredHost = Omit<Host, 'runtimeEndpoint'> & { dockerEndpoint: string };

/** Port of the store's etcd v3 API. */
export const storeClientPort = 2379;
const storePeerPort = 2380;
export const kubeletPort = 10_250;
/** Ports of the kubelet and kube-proxy, which must be free on every host. */
const nodePorts = [kubeletPort, 10_248, 10_256, 10_249];
const controlPlanePorts = [apiPort, storeClientPort, storePeerPort, 10_257, 10_259];

export const controlPlaneLabel = 'node-role.kubernetes.io/control-plane';

/** Returns whether a host is the only one of a cluster of `wherry up`. */
export function isSingleHost(host: Host): boolean {
  return host.localControlPlanes !== undefined;
}

/** Returns the apiservers of a host. */
export function controlPlanesOf(host: Host): ControlPlane[] {
  if (host.localControlPlanes !== undefined) return listControlPlanes(host.localControlPlanes, host.nodeName);
  return host.role === 'worker' ? [] : [hostControlPlane(host)];
}

export function requiredPorts(role: Host['role']): number[] {
  return role === 'worker' ? nodePorts : [...controlPlanePorts, ...nodePorts];
}

export function hostControlPlane({ nodeName, nodeIp }: Pick<Host, 'nodeName' | 'nodeIp'>): ControlPlane {
  return {
    name: 'apiserver',
    member: nodeName,
    url: httpsUrl(nodeIp, apiPort),
    securePort: apiPort,
    clientUrl: httpsUrl(nodeIp, storeClientPort),
    peerUrl: httpsUrl(nodeIp, storePeerPort),
  };
}

export function httpsUrl(host: string, port: number): string {
  return `https://${joinHostPort(host, port)}`;
}

/** Returns the known endpoints of the store, with the one on this host first. */
export function knownStoreEndpoints(host: Pick<Host, 'nodeIp' | 'store'>): string[] {
  const peers = (host.store?.initialCluster ?? []).map((member) =>
    hostOfUrl(new URL(member.slice(member.indexOf('=') + 1))),
  );
  return [...new Set([host.nodeIp, ...peers])].map((address) => httpsUrl(address, storeClientPort));
}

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
