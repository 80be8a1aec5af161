import type { TraceEvent, TraceRequest } from '@wherry/client/trace';

export type ComponentKind =
  | 'apiserver'
  | 'scheduler'
  | 'controllers'
  | 'kubelet'
  | 'proxy'
  | 'dns'
  | 'metrics'
  | 'cloud'
  | 'host'
  | 'client';

/** An apiserver, or a program that sends requests to one. */
export interface Component {
  /** Unique ID of the component, such as `kubelet node-1`. */
  readonly id: string;
  readonly kind: ComponentKind;
  /** Name of the node or the program, or the address of the apiserver. */
  readonly name: string;
}

/**
 * Names of the nodes by IP address. All kube-proxies have the same user name, so only the address shows from which node
 * a request comes.
 */
export type NodeAddresses = ReadonlyMap<string, string>;

export const scheduler: Component = { id: 'scheduler', kind: 'scheduler', name: 'Scheduler' };
export const controllers: Component = { id: 'controllers', kind: 'controllers', name: 'Controllers' };
const dns: Component = { id: 'dns', kind: 'dns', name: 'DNS' };
const metrics: Component = { id: 'metrics', kind: 'metrics', name: 'Metrics server' };
const cloud: Component = { id: 'cloud', kind: 'cloud', name: 'Cloud controllers' };
const host: Component = { id: 'host', kind: 'host', name: 'Wherry' };

/** The dashboard itself, which also sends requests to the apiserver. */
export const dashboard: Component = { id: 'client Dashboard', kind: 'client', name: 'Dashboard' };

const byProgram: Readonly<Record<string, Component>> = {
  'kube-scheduler': scheduler,
  'kube-controller-manager': controllers,
  'cluster-dns': dns,
  coredns: dns,
  'metrics-server': metrics,
  'cloud-controller-manager': cloud,
  'wherry-dashboard': dashboard,
  'wherry-manifests': host,
};
const byUser: Readonly<Record<string, Component>> = {
  'system:kube-scheduler': scheduler,
  'system:kube-controller-manager': controllers,
};
const nodeUser = 'system:node:';
/** User name of all simulated nodes in a standalone cluster. */
const simulatedNodes = 'wherry:simulated-nodes';

export function apiserver(address: string): Component {
  return { id: `apiserver ${address}`, kind: 'apiserver', name: address };
}

export function kubelet(node: string): Component {
  return { id: `kubelet ${node}`, kind: 'kubelet', name: node };
}

export function proxy(node: string): Component {
  return { id: `proxy ${node}`, kind: 'proxy', name: node };
}

/** Returns the component that sent a request or receives an event; undefined if its node is unknown. */
export function componentOf(message: TraceRequest | TraceEvent, addresses: NodeAddresses): Component | undefined {
  const { user, userAgent, from = '' } = message;
  if (user.startsWith(nodeUser)) return kubelet(user.slice(nodeUser.length));
  if (user === simulatedNodes) {
    const node = nodeOf(message);
    return node === undefined ? undefined : kubelet(node);
  }
  const program = programOf(userAgent);
  if (program === 'kube-proxy') {
    const node = addresses.get(from) ?? (addresses.size === 1 ? [...addresses.values()][0] : undefined);
    return node === undefined ? undefined : proxy(node);
  }
  // Health checks, and requests for the addresses of the apiservers, need no credentials.
  if (user === 'system:anonymous' && program === 'wherry') return host;
  const known = byUser[user] ?? byProgram[program];
  if (known !== undefined) return known;
  // Upstream's controllers have service accounts of their own.
  if (/^system:serviceaccount:kube-system:.*-controller$/.test(user)) return controllers;
  const name = program === 'Mozilla' ? 'Browser' : program || user || 'unknown';
  return { id: `client ${name}`, kind: 'client', name };
}

/** Returns the name of a program without its version, even if the program file has a name such as `kubectl-1.36`. */
export function programOf(userAgent: string): string {
  return (userAgent.split(/[/ ]/, 1)[0] ?? '').replace(/-v?\d+(\.\d+)+$/, '');
}

/** Returns the node that a message is about. */
function nodeOf({ kind, node, namespace, name }: TraceRequest | TraceEvent): string | undefined {
  return kind === 'Node' || (kind === 'Lease' && namespace === 'kube-node-lease') ? name : node;
}
