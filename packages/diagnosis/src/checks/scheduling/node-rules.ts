// Explains the rejections of the scheduler's filters, and gives their repairs.
import type { Container, Node, Pod, Taint } from '@wherry/api';
import { findUntoleratedTaint, matchesNodeAffinity } from '@wherry/api/pod-logic';
import {
  compareQuantities,
  formatLabels,
  formatQuantity,
  quantityFromMilliValue,
  quantityFromValue,
  type KubeObject,
} from '@wherry/apimachinery';
import {
  NodeFilters,
  type NodeInfo,
  type NodeRejection,
  type NodeResources,
  type PodRejection,
} from '@wherry/scheduling';
import type { ClusterView } from '../../cluster-view.ts';
import type { Reason } from '../../reasons.ts';
import { commandOn, kubectl, note } from '../../repairs/commands.ts';
import {
  antiAffinityCommands,
  fewerReplicasCommands,
  hostPortCommands,
  nodeAffinityCommands,
  podAffinityCommands,
  spreadCommands,
} from '../../repairs/placement.ts';
import { editPodsCommands, patchPodsCommands, podSpecOrEmpty, setPodsCommands } from '../../repairs/pod-templates.ts';
import { otherClaimCommands } from '../../repairs/volumes.ts';
import { sentence, similarName, suggestion } from '../../wording.ts';
import { describeNodeAffinity, describeRule } from './affinity.ts';
import { describeDefault } from '../limit-ranges.ts';

/** A rule of the scheduler, and the nodes that it excludes. */
export interface Exclusion {
  readonly reason: Reason;
  readonly message: string;
  readonly repair: string;
  readonly nodes: readonly Node[];
  /** Whether the end of other pods can make a node fit. */
  readonly isFreedByPods?: boolean;
}

/** A resource of which a pod requests more than any node has free. */
interface Shortage {
  readonly name: string;
  readonly wanted: number;
  readonly free: number;
}

interface ReportedRule extends Pick<Exclusion, 'reason' | 'message'> {
  readonly pattern: RegExp;
  readonly repair: (view: ClusterView, pod: Pod) => string;
}

/** The rules that depend on other pods or on volumes, by a part of the scheduler's message. */
const reportedRules: readonly ReportedRule[] = [
  {
    pattern: /free ports/,
    reason: 'HostPort',
    message: 'another pod uses its host port',
    repair: hostPortCommands,
  },
  {
    pattern: /anti-affinity/,
    reason: 'PodAntiAffinity',
    message: 'anti-affinity keeps it away from the pods that run there',
    repair: antiAffinityCommands,
  },
  {
    pattern: /pod affinity rules/,
    reason: 'PodAffinity',
    message: 'its affinity requires a pod that does not run there',
    repair: podAffinityCommands,
  },
  {
    pattern: /topology spread/,
    reason: 'TopologySpread',
    message: 'its topology spread constraints are not met',
    repair: spreadCommands,
  },
  {
    pattern: /ReadWriteOncePod/,
    reason: 'ClaimInUse',
    message: 'another pod uses its claim, which is ReadWriteOncePod',
    repair: otherClaim('use another claim'),
  },
  {
    pattern: /max volume count/,
    reason: 'VolumeLimit',
    message: 'the CSI driver cannot attach more volumes there',
    repair: otherClaim('use fewer volumes, unless you can add a node or move other pods with volumes'),
  },
  {
    pattern: /CSI driver is not installed/,
    reason: 'MissingDriver',
    message: 'the CSI driver of its volumes is not installed there',
    repair: otherClaim('use a claim of another class, unless you can install the driver'),
  },
  {
    pattern: /free storage/,
    reason: 'NoStorageCapacity',
    message: 'the CSI driver has not enough free storage there',
    repair: otherClaim('use a smaller claim, unless you can add storage'),
  },
  {
    pattern: /volume|pvc/i,
    reason: 'VolumeNode',
    message: 'its volumes are not available there',
    repair: otherClaim('use a claim whose volume these nodes can reach'),
  },
];

/**
 * Returns the nodes that the filters for labels, taints and resources reject. Each rule gets the nodes that the earlier
 * ones have left. The scheduler's own message counts the nodes, but does not name them.
 */
export function excludeNodes(view: ClusterView, pod: Pod, filters = filtersOf(view)): Exclusion[] {
  const rejectionsOf = filters.examine(pod);
  const left = new Map(view.list('Node').map((node) => [node, rejectionsOf(node)]));
  const take = (matches: (rejected: NodeRejection) => boolean): Node[] => {
    const nodes = [...left].filter(([, rejections]) => rejections.some(matches)).map(([node]) => node);
    for (const node of nodes) left.delete(node);
    return nodes;
  };
  const unlabelled = take(({ plugin }) => plugin === 'NodeAffinity');
  const tainted = take(({ plugin }) => plugin === 'NodeUnschedulable' || plugin === 'TaintToleration');
  const exclusions = [...explainLabels(view, pod, unlabelled), ...explainTaints(view, pod, tainted)];
  for (const [name, wanted] of Object.entries({ pods: 1, ...amountsOf(filters.newPodInfo(pod).requests) })) {
    const reason = name === 'pods' ? 'Too many pods' : `Insufficient ${name}`;
    const nodes = take(({ rejection }) => rejection.reasons.includes(reason));
    if (nodes.length === 0) continue;
    const free = nodes.reduce((most, node) => Math.max(most, freeAmount(filters.nodeInfo(node), name)), 0);
    exclusions.push({ ...explainShortage(view, pod, { name, wanted, free }), nodes });
  }
  return exclusions;
}

/**
 * Returns the rules in the scheduler's message that `excludeNodes` does not apply, each with those of `nodes` that it
 * rejects. A snapshot can lack pods and volumes, so a filter counts only if the message confirms it.
 */
export function rulesOfMessage(
  view: ClusterView,
  pod: Pod,
  schedulerMessage: string,
  nodes: readonly Node[],
): Exclusion[] {
  const [summary = ''] = schedulerMessage.split(' preemption: ');
  const reported = reportedRules.filter(({ pattern }) => pattern.test(summary));
  const rejectionsOf = filtersOf(view).examine(pod);
  const nodesByRule = Map.groupBy(nodes, (node) =>
    rejectionsOf(node)
      .map(({ rejection }) => ruleOf(rejection))
      .find((rule) => rule !== undefined && reported.includes(rule)),
  );
  const unexplained = nodesByRule.get(undefined) ?? [];
  const fallback = reported.find((rule) => !nodesByRule.has(rule));
  if (fallback !== undefined && (unexplained.length > 0 || nodes.length === 0)) nodesByRule.set(fallback, unexplained);
  return reported.flatMap((rule) => {
    const rejected = nodesByRule.get(rule);
    if (rejected === undefined) return [];
    const { reason, repair } = rule;
    const message = [rule.message, ...describeRule(view, pod, reason)].map(sentence).join(' ');
    return { reason, message, repair: repair(view, pod), nodes: rejected, isFreedByPods: true };
  });
}

/** Returns the nodes that could run a pod if the pod `leaving` were gone. Volumes are not examined. */
export function nodesThatFit(view: ClusterView, pod: Pod, leaving = pod): Node[] {
  const filters = filtersOf(view);
  return filters.without(leaving, () => {
    const rejectionsOf = filters.examine(pod);
    return view.list('Node').filter((node) => rejectionsOf(node).length === 0);
  });
}

/** Returns the nodes that could run a pod, first those that it prefers. Volumes are not examined. */
export function preferredNodes(view: ClusterView, pod: Pod): Node[] {
  const nodes = nodesThatFit(view, pod);
  const filters = filtersOf(view);
  const scoreOf = filters.without(pod, () => filters.preferences([pod], nodes));
  return nodes.toSorted((a, b) => scoreOf(b) - scoreOf(a));
}

export function describeRejection(rejection: PodRejection): string {
  const reasons = rejection.reasons.join(', ');
  const rule = ruleOf(rejection);
  if (rule === undefined) return `the scheduler would report "${reasons}"`;
  return rule.reason === 'VolumeNode' ? `${rule.message} (${reasons})` : rule.message;
}

function ruleOf({ reasons }: PodRejection): ReportedRule | undefined {
  return reportedRules.find(({ pattern }) => pattern.test(reasons.join()));
}

function filtersOf(view: ClusterView): NodeFilters {
  const pods = view.snapshot.allPods ?? view.list('Pod');
  return view.once(
    'filters',
    () =>
      new NodeFilters({
        nodes: view.list('Node'),
        namespaces: view.list('Namespace'),
        statefulSets: view.list('StatefulSet'),
        pods,
      }),
  );
}

function otherClaim(change: string): ReportedRule['repair'] {
  return (view, pod) => otherClaimCommands(view.topOf(pod), change);
}

function explainLabels(view: ClusterView, pod: Pod, nodes: readonly Node[]): Exclusion[] {
  const [first] = nodes;
  if (first === undefined) return [];
  const top = view.topOf(pod);
  const lacking = Object.entries(pod.spec.nodeSelector ?? {}).filter(
    ([key, value]) => first.metadata.labels?.[key] !== value,
  );
  if (lacking.length === 0) {
    const message = describeNodeAffinity(pod, nodes);
    return [{ reason: 'NodeAffinity', message, repair: nodeAffinityCommands(view, pod), nodes }];
  }
  const wanted = formatLabels(Object.fromEntries(lacking));
  const present = view
    .list('Node')
    .flatMap(({ metadata }) => Object.entries(metadata.labels ?? {}).map((pair) => pair.join('=')));
  const { runtimeClassName } = pod.spec;
  const isInjected = runtimeClassName && lacking.some(([key]) => podSpecOrEmpty(top).nodeSelector?.[key] === undefined);
  const origin = isInjected ? `, which the RuntimeClass ${runtimeClassName} adds` : '';
  const message = `its nodeSelector requires the label ${wanted}${origin}.${suggestion(wanted, present)}`;
  return [{ reason: 'NodeSelector', message, repair: selectorCommands(top, pod, nodes, present), nodes }];
}

/** Corrects a typing error, or adds labels to a node. Other pods may depend on the labels that a node has. */
function selectorCommands(top: KubeObject, pod: Pod, nodes: readonly Node[], present: readonly string[]): string {
  const selector = Object.entries(pod.spec.nodeSelector ?? {});
  const pairs = selector.map((pair) => pair.join('='));
  const corrected = pairs.map((pair) => (present.includes(pair) ? pair : (similarName(pair, present) ?? pair)));
  const nodeSelector = Object.fromEntries(corrected.map((pair) => pair.split('=') as [string, string]));
  const usable = nodes.filter(
    ({ spec }) => !findUntoleratedTaint(spec?.taints ?? [], pod.spec.tolerations, ['NoSchedule', 'NoExecute']),
  );
  const edit = editPodsCommands(top, 'correct nodeSelector');
  if (usable.some((node) => matchesNodeAffinity({ ...pod, spec: { ...pod.spec, nodeSelector } }, node)))
    return patchPodsCommands(top, 'correct nodeSelector', (spec) => Object.assign(spec, { nodeSelector }));
  // These labels give a node a role or privileges, which the author of a pod must not choose.
  const isReserved = (key: string): boolean => /(^|\.)node(-role|-restriction)?\.kubernetes\.io\//.test(key);
  const node = usable.find(({ metadata: { labels = {} } }) =>
    selector.every(([key, value]) => (Object.hasOwn(labels, key) ? labels[key] === value : !isReserved(key))),
  );
  if (node === undefined) return edit;
  const added = selector.filter(([key, value]) => node.metadata.labels?.[key] !== value);
  const advice = note('If the node should have this label, add it. Otherwise correct nodeSelector.');
  return `${advice}\n${commandOn('label', node, ...added.map((pair) => pair.join('=')))}`;
}

function explainTaints(view: ClusterView, pod: Pod, nodes: readonly Node[]): Exclusion[] {
  const tainted = nodes.flatMap((node) => {
    const cordon = node.spec?.unschedulable ? [{ key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' }] : [];
    const taints = [...(node.spec?.taints ?? []), ...cordon];
    const taint = findUntoleratedTaint(taints, pod.spec.tolerations, ['NoSchedule', 'NoExecute']);
    return taint === undefined ? [] : [{ node, taint }];
  });
  const groups = Map.groupBy(tainted, ({ taint }) => `${taint.key}=${taint.value}`);
  const found = [...groups.values()].flatMap((group) => {
    const [first] = group;
    return first
      ? [{ ...explainTaint(view.topOf(pod), first.node, first.taint), nodes: group.map(({ node }) => node) }]
      : [];
  });
  // The taint of control planes is intended, so any other one is the better explanation.
  const isIntended = ({ message }: Exclusion): number => Number(message.includes('node-role.kubernetes.io/'));
  return found.toSorted((a, b) => isIntended(b) - isIntended(a));
}

function explainTaint(top: KubeObject, node: Node, { key, value, effect }: Taint): Omit<Exclusion, 'nodes'> {
  const { name } = node.metadata;
  if (key === 'node.kubernetes.io/unschedulable')
    return { reason: 'Cordoned', message: 'the node is cordoned', repair: kubectl(undefined, 'uncordon', name) };
  if (key === 'node.kubernetes.io/not-ready' || key === 'node.kubernetes.io/unreachable')
    return { reason: 'NodeNotReady', message: 'the node is not ready', repair: commandOn('describe', node) };
  const near = podSpecOrEmpty(top).tolerations?.find((one) => one.key === key || similarName(key, [one.key ?? '']));
  const hint = near
    ? `. Its toleration is for ${near.key}${near.operator === 'Exists' ? '' : `="${near.value ?? ''}"`} with ${near.effect || 'any effect'}`
    : '';
  const message = `it does not tolerate the taint ${key}${value ? `=${value}` : ''}:${effect}${hint}`;
  // Kubernetes sets these taints for a problem of the node, which a toleration would only hide.
  if (key.startsWith('node.kubernetes.io/')) return { reason: 'Taint', message, repair: commandOn('describe', node) };
  const tolerate = patchPodsCommands(top, `add a toleration for ${key}`, (spec) => {
    spec.tolerations = [...(spec.tolerations ?? []), { key, value, effect }];
  });
  return { reason: 'Taint', message, repair: `${note('If the pods may run on nodes with this taint:')}\n${tolerate}` };
}

function explainShortage(view: ClusterView, pod: Pod, { name, wanted, free }: Shortage): Omit<Exclusion, 'nodes'> {
  const top = view.topOf(pod);
  const largest = largestRequester(pod, name);
  const origin = largest && !name.includes('/') ? describeDefault(view, top, 'requests', name, largest) : '';
  const message =
    name === 'pods'
      ? 'the node runs as many pods as it may'
      : `it requests ${formatAmount(name, wanted)} ${name}${describeRequest(pod, name, largest)}, and at most ${formatAmount(name, free)} is free${origin && `.${origin}`}`;
  const repair =
    largest !== undefined && !name.includes('/')
      ? setPodsCommands(top, 'resources', ['-c', largest, `--requests=${name}=AMOUNT`])
      : (fewerReplicasCommands(view, top) ??
        editPodsCommands(top, name === 'pods' ? 'ask for fewer pods, unless you add a node' : `request less ${name}`));
  return { reason: 'InsufficientResources', message, repair, isFreedByPods: true };
}

/** Names a part of a request that is easy to overlook. */
function describeRequest({ spec }: Pod, resource: string, largest: string | undefined): string {
  const overhead = spec.overhead?.[resource];
  if (overhead) return `, including ${overhead} of overhead from the RuntimeClass ${spec.runtimeClassName}`;
  return spec.initContainers?.some(({ name }) => name === largest) ? ` because of the init container ${largest}` : '';
}

/** Returns the name of the container that requests the most of a resource, unless the pod has its own request. */
function largestRequester({ spec }: Pod, resource: string): string | undefined {
  if (spec.resources?.requests?.[resource] !== undefined) return undefined;
  const requestOf = ({ resources }: Container): string => resources?.requests?.[resource] ?? '0';
  return [...spec.containers, ...(spec.initContainers ?? [])]
    .filter((container) => requestOf(container) !== '0')
    .toSorted((a, b) => compareQuantities(requestOf(b), requestOf(a)))[0]?.name;
}

function freeAmount({ allocatable, requested }: NodeInfo, resource: string): number {
  return (amountsOf(allocatable)[resource] ?? 0) - (amountsOf(requested)[resource] ?? 0);
}

/** Returns amounts by the names of their resources, with CPU in millicores. */
function amountsOf({ cpuMilli, memoryBytes, ephemeralStorageBytes, other }: NodeResources): Record<string, number> {
  return { cpu: cpuMilli, memory: memoryBytes, 'ephemeral-storage': ephemeralStorageBytes, ...other };
}

function formatAmount(name: string, amount: number): string {
  if (name === 'cpu') return formatQuantity(quantityFromMilliValue(amount));
  const mebibyte = 2 ** 20;
  if (amount < mebibyte) return String(amount);
  return formatQuantity(quantityFromValue(amount - (amount % mebibyte), 'BinarySI'));
}
