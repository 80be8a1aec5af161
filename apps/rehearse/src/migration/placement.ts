// Finds the workloads that the labels and taints of Wherry's nodes would place differently.
import {
  findUntoleratedTaint,
  matchesNodeAffinity,
  nodeReachesVolume,
  nodes,
  type Node,
  type NodeSelectorRequirement,
  type NodeSelectorTerm,
  type PodSpec,
  type Taint,
} from '@wherry/api';
import { listNames } from '@wherry/diagnosis';
import type { MigrationFinding } from '@wherry/rehearsal/migration/report';
import { isStaticPod } from './components.ts';
import {
  commandLine,
  controlPlaneLabel,
  controlPlaneTaint,
  hostnameLabel,
  isControlPlane,
  isDistributionLabel,
  lastingTaintsOf,
  roleLabels,
  withNewLabels,
} from './new-nodes.ts';
import { findingAbout, type OldCluster, type Workload } from './old-cluster.ts';
import { hostPathsOf } from './volumes.ts';

/** The kubelet, Node Feature Discovery and NVIDIA's plugins set these labels again. */
const returningLabel = /^(beta\.)?kubernetes\.io\/(os|arch|hostname)$|feature\.node\.kubernetes\.io\/|^nvidia\.com\//;

/** Stands for the nodes if none could be read. */
const k3sServer: Node = {
  metadata: {
    name: 'server',
    labels: { 'kubernetes.io/os': 'linux', ...Object.fromEntries(roleLabels.map((key) => [key, 'true'])) },
  },
  spec: {},
};

export function findPlacementChanges(old: OldCluster): MigrationFinding[] {
  return old.workloads.flatMap((workload) => [
    ...findDistributionLabels(old, workload),
    ...findOwnLabels(old, workload),
    ...findNodeNames(workload),
    ...findControlPlaneTaint(old, workload),
  ]);
}

function* findDistributionLabels(old: OldCluster, { object, spec }: Workload): Iterable<MigrationFinding> {
  const listed = old.objects.list(nodes);
  const all = listed.length > 0 ? listed : [k3sServer];
  const matches = (node: Node): boolean => matchesNodeAffinity({ spec }, node);
  // Many charts accept either of two labels.
  const isSame = all.some(matches) && all.every((node) => matches(node) === matches(withNewLabels(node)));
  const required = isSame ? [] : requirementsOf(spec).filter(needsDistribution);
  const keys = new Set([...required, ...preferencesOf(spec).filter(needsDistribution)].map(({ key }) => key));
  for (const key of keys) {
    const isRequired = required.some((one) => one.key === key);
    const label =
      key === controlPlaneLabel ? `the value of ${key}, which is empty on Wherry` : `${key}, which Wherry does not set`;
    yield old.changeOf(object, {
      level: isRequired ? 'problem' : 'note',
      reason: 'NodeLabel',
      cause: `It ${isRequired ? 'selects' : 'prefers'} nodes by ${label}.`,
      change: roleLabels.includes(key)
        ? `Select ${controlPlaneLabel}: "". An affinity with the operator Exists or DoesNotExist works in both clusters.`
        : 'Remove that condition, or select a label of your own.',
    });
  }
}

function needsDistribution({ key, values = [] }: NodeSelectorRequirement): boolean {
  if (key === controlPlaneLabel && values.includes('')) return false;
  return [undefined, ...values].some((value) => isDistributionLabel(key, value));
}

function* findOwnLabels(old: OldCluster, { object, spec }: Workload): Iterable<MigrationFinding> {
  const required = new Set([...requirementsOf(spec).map(({ key }) => key), ...requiredTopologyKeys(spec)]);
  for (const key of new Set([...required, ...preferencesOf(spec).map((one) => one.key)])) {
    if (key === controlPlaneLabel || returningLabel.test(key)) continue;
    const commands = old.objects.list(nodes).flatMap(({ metadata: { name, labels = {} } }) => {
      if (!Object.hasOwn(labels, key) || isDistributionLabel(key, labels[key])) return [];
      return commandLine('wherry', 'label', 'nodes', name, `${key}=${labels[key]}`);
    });
    if (commands.length === 0) continue;
    yield findingAbout(object, {
      level: required.has(key) ? 'problem' : 'note',
      reason: 'NodeLabel',
      cause: `Its pods are placed by the label ${key}, which new nodes lack.`,
      change: 'Label the new nodes:',
      commands,
    });
  }
}

function* findNodeNames({ object, spec }: Workload): Iterable<MigrationFinding> {
  const names = requirementsOf(spec)
    .filter(({ key }) => key === hostnameLabel || key === 'metadata.name')
    .flatMap(({ values = [] }) => values);
  // The scheduler sets this field in every pod.
  if (spec.nodeName && object.kind !== 'Pod') names.push(spec.nodeName);
  if (names.length === 0) return;
  yield findingAbout(object, {
    level: 'note',
    reason: 'NodeName',
    cause: `It selects nodes by name: ${listNames([...new Set(names)])}.`,
    change: 'Keep the names of the nodes. "wherry init" and "wherry join" take --node-name.',
  });
}

function* findControlPlaneTaint(old: OldCluster, workload: Workload): Iterable<MigrationFinding> {
  const { object, spec, pods } = workload;
  const tolerates = (taints: readonly Taint[]): boolean =>
    findUntoleratedTaint(taints, spec.tolerations, ['NoSchedule', 'NoExecute']) === undefined;
  const skipsScheduler = object.kind === 'Pod' ? isStaticPod(object) : Boolean(spec.nodeName);
  if (skipsScheduler || tolerates([controlPlaneTaint])) return;
  const usable = old.objects
    .list(nodes)
    .filter((node) => matchesNodeAffinity({ spec }, node) && tolerates(lastingTaintsOf(node)));
  const lost = usable.filter(isControlPlane);
  if (lost.length === 0) return;
  const workers = usable.filter((node) => !isControlPlane(node));
  const volumes = [{ metadata: object.metadata, spec }, ...pods].flatMap((pod) => old.objects.claimsOf(pod));
  const runsThere = pods.some((pod) => lost.some(({ metadata }) => metadata.name === pod.spec.nodeName));
  // On a worker, the pod would start with an empty folder.
  const hasHostData = hostPathsOf(workload).length > 0 || volumes.some(({ volume }) => volume?.spec.hostPath);
  const needsControlPlane =
    (runsThere && hasHostData) ||
    workers.length === 0 ||
    object.kind === 'DaemonSet' ||
    volumes.some(({ volume }) => volume && !workers.some((node) => nodeReachesVolume(node, volume)));
  if (!needsControlPlane && !runsThere) return;
  yield findingAbout(object, {
    level: needsControlPlane ? 'problem' : 'note',
    reason: 'ControlPlaneTaint',
    cause: `Wherry taints its control planes, so these pods ${needsControlPlane ? 'cannot run there, as they need to' : 'would move to the workers'}.`,
    change: 'Remove the taint when all control planes have joined:',
    commands: [`wherry taint nodes -l ${controlPlaneLabel} ${controlPlaneLabel}-`],
  });
}

function requirementsOf({ nodeSelector = {}, affinity }: PodSpec): NodeSelectorRequirement[] {
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  return [
    ...Object.entries(nodeSelector).map(([key, value]) => ({ key, operator: 'In' as const, values: [value] })),
    ...terms.flatMap(partsOf),
  ];
}

function preferencesOf({ affinity }: PodSpec): NodeSelectorRequirement[] {
  const terms = affinity?.nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
  return terms.flatMap(({ preference }) => partsOf(preference));
}

function partsOf({ matchExpressions = [], matchFields = [] }: NodeSelectorTerm): NodeSelectorRequirement[] {
  return [...matchExpressions, ...matchFields];
}

function requiredTopologyKeys({ affinity, topologySpreadConstraints = [] }: PodSpec): string[] {
  return [
    ...topologySpreadConstraints.filter(({ whenUnsatisfiable }) => whenUnsatisfiable === 'DoNotSchedule'),
    ...(affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
  ].map(({ topologyKey }) => topologyKey);
}
