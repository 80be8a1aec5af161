import type { Container, PodSpec } from '@wherry/api';

/** Three nodes of the same size that all run pods. */
export type NodeNames = readonly [string, string, string];

export interface Workload {
  readonly name: string;
  /** Default: `Deployment`. */
  readonly kind?: 'StatefulSet' | 'DaemonSet' | 'ReplicaSet' | 'Pod' | 'Job' | 'CronJob';
  /** The node of each pod before a scenario. If all pods share a node, they prefer it. */
  readonly homes: readonly string[];
  readonly pod?: Partial<PodSpec>;
  readonly container?: Partial<Container>;
  readonly budget?: { readonly maxUnavailable: number } | { readonly minAvailable: number };
  readonly priority?: number;
  /** Each pod requests more than half of this resource of a node. */
  readonly fills?: 'cpu' | 'memory';
  /** Needs a default StorageClass with local volumes. */
  readonly hasClaim?: true;
}

export const hostname = 'kubernetes.io/hostname';

/** Returns the workloads. The scheduler has ties among the nodes for their new pods, but no verdict depends on one. */
export function workloadsOn(nodes: NodeNames): Workload[] {
  const [first, second, third] = nodes;
  const readinessProbe = { exec: { command: ['echo'] }, initialDelaySeconds: 20, periodSeconds: 5, timeoutSeconds: 30 };
  const matchExpressions = [{ key: hostname, operator: 'In' as const, values: [second] }];
  const nodeAffinity = {
    requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] },
  };
  return [
    { name: 'single', homes: [second] },
    { name: 'several', homes: nodes, pod: spread('several', 'Honor') },
    { name: 'strict-spread', homes: nodes, pod: spread('strict-spread', 'Ignore') },
    { name: 'replica-set', kind: 'ReplicaSet', homes: [first] },
    { name: 'stateful', kind: 'StatefulSet', homes: [third] },
    { name: 'daemon', kind: 'DaemonSet', homes: nodes },
    { name: 'bare', kind: 'Pod', homes: [second] },
    { name: 'job', kind: 'Job', homes: [second] },
    { name: 'cron', kind: 'CronJob', homes: [] },
    { name: 'pinned-cron', kind: 'CronJob', homes: [], pod: pinnedTo(third) },
    { name: 'local-claim', homes: [third], hasClaim: true },
    { name: 'node-affinity', homes: [second], pod: { affinity: { nodeAffinity } } },
    { name: 'follower', homes: [second], pod: { affinity: { podAffinity: onNodeOf('single') } } },
    { name: 'apart', homes: nodes, pod: { affinity: { podAntiAffinity: onNodeOf('apart') } } },
    { name: 'host-port', homes: nodes, container: { ports: [{ containerPort: 80, hostPort: 18_080 }] } },
    { name: 'large', homes: nodes, fills: 'memory' },
    { name: 'high-priority', homes: [second], fills: 'cpu', priority: -1 },
    { name: 'middle-priority', homes: [first], fills: 'cpu', priority: -2 },
    { name: 'low-priority', homes: [third], fills: 'cpu', priority: -3, pod: pinnedTo(third) },
    { name: 'one-by-one', homes: [second, second], budget: { maxUnavailable: 1 } },
    { name: 'blocks-at-once', homes: [third], budget: { minAvailable: 1 } },
    { name: 'blocks-halfway', homes: [first, first], budget: { maxUnavailable: 1 }, pod: pinnedTo(first) },
    { name: 'slow', homes: [second], container: { readinessProbe } },
    { name: 'five-minutes', homes: [third], pod: { tolerations: [] } },
  ];
}

function pinnedTo(node: string): Partial<PodSpec> {
  return { nodeSelector: { [hostname]: node } };
}

function onNodeOf(app: string): NonNullable<NonNullable<PodSpec['affinity']>['podAffinity']> {
  const term = { topologyKey: hostname, labelSelector: { matchLabels: { app } } };
  return { requiredDuringSchedulingIgnoredDuringExecution: [term] };
}

/** With `Ignore`, a lost or cordoned node still counts as a node without pods, so that no other node gets a second one. */
function spread(app: string, nodeTaintsPolicy: 'Honor' | 'Ignore'): Partial<PodSpec> {
  const labelSelector = { matchLabels: { app } };
  return {
    topologySpreadConstraints: [
      { topologyKey: hostname, maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule', labelSelector, nodeTaintsPolicy },
    ],
  };
}
