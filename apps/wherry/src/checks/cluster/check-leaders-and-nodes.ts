import { type Lease, type Node, readyCondition } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { isStatusReason } from '@wherry/command-line';
import { versionAnnotation } from '../../daemons/managers/versions.ts';

const timeoutMs = 6_000;

/** Leader among the instances of a component, from its Lease. */
export interface LeaderHealth {
  name: string;
  holder: string;
  renewedAt?: string | undefined;
  /** Whether the lease has expired, so that no instance is active. */
  expired: boolean;
}

export interface NodeHealth {
  name: string;
  ready: boolean;
  roles: string[];
  /** Version of the Kubernetes API that the kubelet implements. */
  version: string;
  /** Version of Wherry on the host. Empty if it is an old version, which does not report itself in the Node object. */
  wherryVersion: string;
  address: string;
  schedulable: boolean;
  /** Time since the kubelet last renewed the lease of its node. */
  leaseAgeMs?: number | undefined;
  problem?: string | undefined;
}

const leaders: readonly [name: string, lease: string][] = [
  ['controller-manager', 'kube-controller-manager'],
  ['scheduler', 'kube-scheduler'],
];

/** @throws {Error} if no apiserver responds */
export async function checkLeaders(client: RestClient, now: Date): Promise<LeaderHealth[]> {
  const leases = await undefinedIfForbidden(
    list<Lease>(client, '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases'),
  );
  if (leases === undefined)
    throw new Error('only an administrator can see the leaders; run "wherry status" on a control plane');
  return leaders.map(([name, leaseName]) => {
    const spec = leases.find(({ metadata }) => metadata.name === leaseName)?.spec;
    const renewedAt = spec?.renewTime;
    const durationMs = (spec?.leaseDurationSeconds ?? 0) * 1000;
    const expired = renewedAt === undefined || Date.parse(renewedAt) + durationMs < now.getTime();
    return { name, holder: spec?.holderIdentity ?? '', renewedAt, expired };
  });
}

/** @throws {Error} if no apiserver responds */
export async function checkNodes(client: RestClient, now: Date): Promise<NodeHealth[]> {
  const [nodes, leases] = await Promise.all([
    list<Node>(client, '/api/v1/nodes'),
    // Kubelets may list all nodes, but read only their own lease.
    undefinedIfForbidden(list<Lease>(client, '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases')),
  ]);
  const renewals = new Map((leases ?? []).map(({ metadata, spec }) => [metadata.name, spec?.renewTime]));
  return nodes.map((node) => nodeHealth(node, renewals.get(node.metadata.name), now));
}

const roleLabelPrefix = 'node-role.kubernetes.io/';

export function nodeHealth({ metadata, spec, status }: Node, renewedAt: string | undefined, now: Date): NodeHealth {
  const condition = readyCondition({ status });
  const ready = condition?.status === 'True';
  return {
    name: metadata.name ?? '',
    ready,
    roles: Object.keys(metadata.labels ?? {}).flatMap((key) =>
      key.startsWith(roleLabelPrefix) ? [key.slice(roleLabelPrefix.length)] : [],
    ),
    version: status?.nodeInfo?.kubeletVersion ?? '',
    wherryVersion: metadata.annotations?.[versionAnnotation] ?? '',
    address: status?.addresses?.find(({ type }) => type === 'InternalIP')?.address ?? '',
    schedulable: spec.unschedulable !== true,
    leaseAgeMs: renewedAt === undefined ? undefined : Math.max(0, now.getTime() - Date.parse(renewedAt)),
    problem: ready ? undefined : (condition?.message ?? 'the kubelet has not reported its status yet'),
  };
}

async function list<T>(client: RestClient, path: string): Promise<T[]> {
  return (await client.request<{ items: T[] }>({ method: 'GET', path, timeoutMs: timeoutMs })).items;
}

async function undefinedIfForbidden<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    if (isStatusReason(error, 'Forbidden')) return undefined;
    throw error;
  }
}
