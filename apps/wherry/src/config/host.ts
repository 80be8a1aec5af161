import { hostOfUrl, joinHostPort } from '@wherry/basics';
import { apiPort } from './cluster-configuration.ts';
import { type ControlPlane, listControlPlanes } from './control-plane.ts';
import type { Settings } from './settings.ts';

/**
 * Role and settings of a host. `up`, `init` and `join` store it in host.json before they create the cluster, so that
 * `down` and `reset` can always undo their work. `setupOf` returns the points in which the hosts of these commands differ.
 */
export interface Host extends Settings {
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
  /** Initial configuration of the host's store member, which its apiserver needs at every start. */
  store?: { initialCluster: string[]; state: 'new' | 'existing' } | undefined;
  /** Only after a restore or recovery on this host: its time, and the URLs at which the old cluster may still run. */
  replacedStore?: { atMs: number; servers: string[] } | undefined;
  /** Only in a cluster of `wherry up`: the number of its control planes, which all listen on the loopback address. */
  localControlPlanes?: number | undefined;
  /** Whether `init` or `join` has finished, or `up` has a store. If not, the command can be run again. */
  complete: boolean;
}

/** Port of the store's etcd v3 API. */
export const storeClientPort = 2379;
const storePeerPort = 2380;
export const kubeletPort = 10_250;
/** Ports of the kubelet and kube-proxy, which must be free on every host. */
const nodePorts = [kubeletPort, 10_248, 10_256, 10_249];
const controlPlanePorts = [apiPort, storeClientPort, storePeerPort, 10_257, 10_259];

export const controlPlaneLabel = 'node-role.kubernetes.io/control-plane';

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

/** Daemon of a cluster on this host, with its command line and its health endpoint. */
export interface Component {
  /** Name of the daemon's process, log file and data directory. */
  name: string;
  /** Folder of the program in apps/, if it differs from the name. */
  app?: string;
  args: string[];
  health: { url: string; path: string };
}
