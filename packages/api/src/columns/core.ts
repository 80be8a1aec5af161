import { isNodeReady, readyCondition } from '../logic/upstream/conditions.ts';
import type { Column } from '../resource.ts';
import type { ComponentStatus } from '../types/core/component-status.ts';
import type { ConfigMap, Secret } from '../types/core/config.ts';
import type { Namespace } from '../types/core/namespace.ts';
import type { Node } from '../types/core/node.ts';
import type { LimitRange, ResourceQuota } from '../types/core/quota.ts';
import type { ServiceAccount } from '../types/core/service-account.ts';
import { ageColumn, column, nameColumn, wideColumn } from './column.ts';

export const nodeColumns: readonly Column<Node>[] = [
  nameColumn,
  column('Status', 'Whether the node is ready and schedulable.', formatNodeStatus),
  column('Roles', 'Roles from the labels of the node.', (node) => nodeRoles(node).join(',') || '<none>'),
  ageColumn,
  column('Version', 'Version of the kubelet.', (node) => node.status?.nodeInfo?.kubeletVersion ?? ''),
  wideColumn('Internal-IP', 'IP address in the cluster.', (node) => nodeAddress(node, 'InternalIP') ?? '<none>'),
  wideColumn('External-IP', 'External IP address.', (node) => nodeAddress(node, 'ExternalIP') ?? '<none>'),
  wideColumn('OS-Image', 'Operating system of the node.', (node) => orUnknown(node.status?.nodeInfo?.osImage)),
  wideColumn('Kernel-Version', 'Version of the kernel, and the architecture.', formatKernel),
  wideColumn('Container-Runtime', 'Container runtime and its version.', (node) =>
    orUnknown(node.status?.nodeInfo?.containerRuntimeVersion),
  ),
];

function formatNodeStatus(node: Node): string {
  const readiness = isNodeReady(node) ? 'Ready' : 'NotReady';
  const states = [readyCondition(node) === undefined ? 'Unknown' : readiness];
  if (node.spec.unschedulable === true) states.push('SchedulingDisabled');
  return states.join(',');
}

function formatKernel({ status }: Node): string {
  const version = orUnknown(status?.nodeInfo?.kernelVersion);
  return status?.nodeInfo?.architecture ? `${version} (${status.nodeInfo.architecture})` : version;
}

const rolePrefix = 'node-role.kubernetes.io/';
function nodeRoles(node: Node): string[] {
  const roles = new Set<string>();
  for (const [key, value] of Object.entries(node.metadata.labels ?? {})) {
    if (key.startsWith(rolePrefix) && key.length > rolePrefix.length) roles.add(key.slice(rolePrefix.length));
    else if (key === 'kubernetes.io/role' && value !== '') roles.add(value);
  }
  return [...roles].toSorted();
}

function nodeAddress(node: Node, type: string): string | undefined {
  return node.status?.addresses?.find((item) => item.type === type)?.address;
}

function orUnknown(text: string | undefined): string {
  return text === undefined || text === '' ? '<unknown>' : text;
}

export const namespaceColumns: readonly Column<Namespace>[] = [
  nameColumn,
  column('Status', 'Phase of the namespace: Active or Terminating.', (namespace) => namespace.status?.phase ?? ''),
  ageColumn,
];

export const configMapColumns: readonly Column<ConfigMap>[] = [
  nameColumn,
  column(
    'Data',
    'Number of keys.',
    (map) => Object.keys(map.data ?? {}).length + Object.keys(map.binaryData ?? {}).length,
  ),
  ageColumn,
];

export const secretColumns: readonly Column<Secret>[] = [
  nameColumn,
  column('Type', 'Type of the secret.', (secret) => secret.type ?? ''),
  column('Data', 'Number of keys.', (secret) => Object.keys(secret.data ?? {}).length),
  ageColumn,
];

export const serviceAccountColumns: readonly Column<ServiceAccount>[] = [nameColumn, ageColumn];

export const limitRangeColumns: readonly Column<LimitRange>[] = [
  nameColumn,
  column('Created At', 'Time of creation.', ({ metadata }) => metadata.creationTimestamp ?? '', 'date'),
];

export const resourceQuotaColumns: readonly Column<ResourceQuota>[] = [
  nameColumn,
  column('Request', 'Used and maximum sum of requests.', (quota) => formatQuotaUsage(quota, false)),
  column('Limit', 'Used and maximum sum of limits.', (quota) => formatQuotaUsage(quota, true)),
  ageColumn,
];

function formatQuotaUsage({ status }: ResourceQuota, limits: boolean): string {
  const names = Object.keys(status?.hard ?? {}).filter((name) => name.startsWith('limits.') === limits);
  return names
    .toSorted()
    .map((name) => `${name}: ${status?.used?.[name] ?? '0'}/${status?.hard?.[name]}`)
    .join(', ');
}

export const componentStatusColumns: readonly Column<ComponentStatus>[] = [
  nameColumn,
  column('Status', 'Health of the component.', formatComponentHealth),
  column('Message', 'Message of the health check.', (object) => healthCondition(object)?.message ?? ''),
  column('Error', 'Error of the health check.', (object) => healthCondition(object)?.error ?? ''),
];

function healthCondition({ conditions }: ComponentStatus) {
  return conditions?.find(({ type }) => type === 'Healthy');
}

function formatComponentHealth(object: ComponentStatus): string {
  const condition = healthCondition(object);
  if (condition === undefined) return 'Unknown';
  return condition.status === 'True' ? 'Healthy' : 'Unhealthy';
}
