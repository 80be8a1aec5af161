// Compares the old nodes with those that `wherry init` and `wherry join` would register on the same hosts.
import { nodes, type Node, type Taint } from '@wherry/api';
import { shellWord } from '@wherry/basics';
import type { MigrationFinding } from '@wherry/rehearsal/migration/report';
import { findingAbout, type OldCluster } from './old-cluster.ts';

export const controlPlaneLabel = 'node-role.kubernetes.io/control-plane';
export const hostnameLabel = 'kubernetes.io/hostname';
export const controlPlaneTaint: Taint = { key: controlPlaneLabel, effect: 'NoSchedule' };
export const roleLabels = [controlPlaneLabel, 'node-role.kubernetes.io/master', 'node-role.kubernetes.io/etcd'];

/** Taints that report the state of a node. */
const stateTaint = /^node\.(cloudprovider\.)?kubernetes\.io\/|not-ready$/;

export function isControlPlane({ metadata }: Node): boolean {
  return roleLabels.some((key) => metadata.labels?.[key] !== undefined);
}

/** Whether only the old distribution sets a label to this value. */
export function isDistributionLabel(key: string, value: string | undefined): boolean {
  if (key === controlPlaneLabel) return Boolean(value);
  if (key.endsWith('kubernetes.io/instance-type')) return value === 'k3s';
  return roleLabels.includes(key) || /(^|\.)k3s\.(cattle\.)?io\//.test(key);
}

/** Returns a node with Wherry's labels, after the user has brought along all others. */
export function withNewLabels(node: Node): Node {
  const kept = Object.entries(node.metadata.labels ?? {}).filter(([key, value]) => !isDistributionLabel(key, value));
  if (isControlPlane(node)) kept.push([controlPlaneLabel, '']);
  return { ...node, metadata: { ...node.metadata, labels: Object.fromEntries(kept) } };
}

export function lastingTaintsOf({ spec }: Node): Taint[] {
  return (spec.taints ?? []).filter(({ key }) => !stateTaint.test(key));
}

export function* findNodeDifferences(old: OldCluster): Iterable<MigrationFinding> {
  for (const node of old.objects.list(nodes)) {
    const { name, labels = {} } = node.metadata;
    const platform = `${labels['kubernetes.io/os'] ?? 'linux'}/${labels['kubernetes.io/arch'] ?? 'amd64'}`;
    if (platform !== 'linux/amd64' && platform !== 'linux/arm64')
      yield findingAbout(node, {
        level: 'problem',
        reason: 'Platform',
        cause: `It runs ${platform}. Wherry's nodes need Linux on amd64 or arm64.`,
        change: 'Install such a system, or move its pods to another host.',
      });
    const taints = lastingTaintsOf(node)
      .filter(({ key }) => !roleLabels.includes(key))
      .map(({ key, value, effect }) => `${key}${value ? `=${value}` : ''}:${effect}`);
    if (taints.length > 0)
      yield findingAbout(node, {
        level: 'note',
        reason: 'NodeTaint',
        cause: 'It has taints that a new node lacks.',
        change: 'To keep other pods away, taint the new node:',
        commands: [commandLine('wherry', 'taint', 'nodes', name, ...taints)],
      });
  }
}

export function commandLine(...words: string[]): string {
  return words.map(shellWord).join(' ');
}
