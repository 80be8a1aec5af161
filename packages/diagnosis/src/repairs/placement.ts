// Repairs of affinities and spread constraints. Each falls back to the editor if it finds no value to set.
import type { Pod, PodAffinityTerm, PodSpec, StatefulSet } from '@wherry/api';
import { matchesAffinityTerm, podAffinityTerms } from '@wherry/api/affinity-terms';
import { isPodActive, matchesNodeAffinity } from '@wherry/api/pod-logic';
import { matchesLabelSelector, type KubeObject } from '@wherry/apimachinery';
import { HostPorts, hostPortsOf } from '@wherry/scheduling';
import type { ClusterView } from '../cluster-view.ts';
import { similarName } from '../wording.ts';
import { commandOn, note } from './commands.ts';
import { editPodsCommands, patchPodsCommands } from './pod-templates.ts';
import { correctedLabels } from './selectors.ts';

/** Corrects the typing errors in a node affinity, or else makes it a preference. */
export function nodeAffinityCommands(view: ClusterView, pod: Pod): string {
  const top = view.topOf(pod);
  const nodes = view.list('Node');
  const correct = ({ affinity }: PodSpec): void => {
    const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
    for (const requirement of terms.flatMap(({ matchExpressions = [] }) => matchExpressions)) {
      const { key, operator, values = [] } = requirement;
      if (operator !== 'In' || values.length !== 1) continue;
      const [label] = Object.entries(correctedLabels({ matchLabels: { [key]: values.join() } }, nodes) ?? {});
      if (label) Object.assign(requirement, { key: label[0], values: [label[1]] });
    }
  };
  const corrected = structuredClone(pod);
  correct(corrected.spec);
  if (nodes.some((node) => matchesNodeAffinity(corrected, node)))
    return patchPodsCommands(top, 'correct nodeAffinity', correct);
  const prefer = patchPodsCommands(top, 'correct nodeAffinity', preferNodeAffinity);
  return `${note('Add or label a suitable node. If the pods may also run on other nodes:')}\n${prefer}`;
}

export function preferNodeAffinity({ affinity }: PodSpec): void {
  const rule = affinity?.nodeAffinity;
  const terms = rule?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  if (rule === undefined || terms === undefined) return;
  rule.preferredDuringSchedulingIgnoredDuringExecution ??= [];
  rule.preferredDuringSchedulingIgnoredDuringExecution.push(
    ...terms.map((preference) => ({ weight: 100, preference })),
  );
  delete rule.requiredDuringSchedulingIgnoredDuringExecution;
}

/** Points an affinity to pods with similar labels, or to the namespace in which its pods are. */
export function podAffinityCommands(view: ClusterView, pod: Pod): string {
  return patchPodsCommands(view.topOf(pod), 'correct podAffinity', ({ affinity }) => {
    for (const term of affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []) {
      const namespace = otherNamespaceOf(view, pod, term);
      const placed = view.list('Pod', pod.metadata.namespace).filter(({ spec }) => spec.nodeName);
      const matchLabels = correctedLabels(term.labelSelector, placed);
      if (namespace) term.namespaces = [namespace];
      else if (matchLabels) term.labelSelector = { ...term.labelSelector, matchLabels };
      term.topologyKey = correctedKey(view, term.topologyKey);
    }
  });
}

/** Returns the namespace of the pods that a term would select, if it looks only in the pod's own namespace in vain. */
export function otherNamespaceOf(view: ClusterView, pod: Pod, term: PodAffinityTerm): string | undefined {
  const { labelSelector, namespaces, namespaceSelector } = term;
  if (namespaces || namespaceSelector || !view.selectsNothing(pod.metadata.namespace, labelSelector)) return undefined;
  return view.snapshot.allPods?.find(({ metadata }) => matchesLabelSelector(labelSelector, metadata.labels))?.metadata
    .namespace;
}

export function antiAffinityCommands(view: ClusterView, pod: Pod): string {
  const top = view.topOf(pod);
  // The rule of a running pod keeps new pods away too, until that pod is replaced.
  const repelling = repellingPods(view, pod);
  const hasRule = pod.spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.length;
  const owner = hasRule ? top : view.topOf(repelling[0] ?? pod);
  if (repelling.some((other) => view.topOf(other) === top)) {
    const scale = fewerReplicasCommands(view, top);
    if (scale !== undefined) return scale;
  }
  const prefer = patchPodsCommands(owner, 'make the anti-affinity preferred instead of required', preferAntiAffinity);
  return `${note('Add a node. If the pods may run together instead:')}\n${prefer}`;
}

export function preferAntiAffinity({ affinity }: PodSpec): void {
  const rule = affinity?.podAntiAffinity;
  const terms = rule?.requiredDuringSchedulingIgnoredDuringExecution;
  if (rule === undefined || terms === undefined) return;
  rule.preferredDuringSchedulingIgnoredDuringExecution ??= [];
  rule.preferredDuringSchedulingIgnoredDuringExecution.push(
    ...terms.map((podAffinityTerm) => ({ weight: 100, podAffinityTerm })),
  );
  delete rule.requiredDuringSchedulingIgnoredDuringExecution;
}

/** Returns the pods on nodes whose anti-affinity selects a pod of their own namespace. */
export function repellingPods(view: ClusterView, pod: Pod): Pod[] {
  const namespaces = new Map(view.list('Namespace').map(({ metadata }) => [metadata.name, metadata.labels]));
  return view
    .list('Pod', pod.metadata.namespace)
    .filter((other) => other.spec.nodeName && isPodActive(other))
    .filter((other) =>
      podAffinityTerms(other)?.antiAffinity.some((term) => matchesAffinityTerm(term, pod, namespaces)),
    );
}

export function spreadCommands(view: ClusterView, pod: Pod): string {
  const commands = patchPodsCommands(view.topOf(pod), 'correct topologySpreadConstraints', (spec) => {
    for (const constraint of spec.topologySpreadConstraints ?? []) {
      const key = correctedKey(view, constraint.topologyKey);
      if (key === constraint.topologyKey)
        Object.assign(constraint, { whenUnsatisfiable: 'ScheduleAnyway', minDomains: undefined });
      else constraint.topologyKey = key;
    }
  });
  return `${note('Add or label nodes, or change the constraint:')}\n${commands}`;
}

export function hostPortCommands(view: ClusterView, pod: Pod): string {
  const top = view.topOf(pod);
  const isOwn = view.podsOf(top).some((other) => sharedHostPorts(pod, other).length > 0);
  const change = pod.spec.hostNetwork ? 'use another port, or remove hostNetwork' : 'remove or change hostPort';
  return (isOwn ? fewerReplicasCommands(view, top) : undefined) ?? editPodsCommands(top, change);
}

/** Returns the host ports of a pod that another pod holds on its node. */
export function sharedHostPorts(pod: Pod, other: Pod): number[] {
  if (!other.spec.nodeName || !isPodActive(other)) return [];
  const held = new HostPorts();
  for (const port of hostPortsOf(other)) held.add(port);
  return hostPortsOf(pod)
    .filter((port) => held.conflicts(port))
    .map(({ port }) => port);
}

/** Scales a workload to the number of its pods that have a node. Returns undefined if that would not help. */
export function fewerReplicasCommands(view: ClusterView, workload: KubeObject): string | undefined {
  const { replicas = 0, ordinals } = (workload as StatefulSet).spec;
  const placed = view.podsOf(workload).filter((pod) => pod.spec.nodeName && isPodActive(pod));
  if (placed.length === 0 || placed.length >= replicas) return undefined;
  // A StatefulSet removes the pods with the highest numbers, even if those are the ones that run.
  const wouldEnd = ({ metadata }: Pod): boolean =>
    Number(metadata.name.split('-').at(-1)) >= (ordinals?.start ?? 0) + placed.length;
  if (workload.kind === 'StatefulSet' && placed.some(wouldEnd)) return undefined;
  return `${note('Add nodes, or run only the replicas that fit:')}\n${commandOn('scale', workload, `--replicas=${placed.length}`)}`;
}

function correctedKey(view: ClusterView, key: string): string {
  const keys = view.once('keys of node labels', () => [
    ...new Set(view.list('Node').flatMap(({ metadata }) => Object.keys(metadata.labels ?? {}))),
  ]);
  if (keys.includes(key)) return key;
  return similarName(key, keys) ?? keys.find((one) => one.split('/').at(-1) === key.split('/').at(-1)) ?? key;
}
