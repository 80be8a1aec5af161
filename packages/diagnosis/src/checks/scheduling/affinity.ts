// Names the labels in the affinities and spread constraints of a pod.
import type { Node, NodeSelectorRequirement, Pod, PodAffinity, PodAffinityTerm } from '@wherry/api';
import { claimKeysOfPod, findUntoleratedTaint } from '@wherry/api/pod-logic';
import { formatLabelSelector, matchesLabelSelector } from '@wherry/apimachinery';
import type { ClusterView } from '../../cluster-view.ts';
import type { Reason } from '../../reasons.ts';
import { otherNamespaceOf, repellingPods, sharedHostPorts } from '../../repairs/placement.ts';
import { wantedPods } from '../../repairs/quotas.ts';
import { listNames, namesOf, titleOf } from '../../wording.ts';
import { describeCandidates } from './volume-candidates.ts';

/** Describes the requirements of a node affinity that nodes do not meet, and the values that the nodes have. */
export function describeNodeAffinity(pod: Pod, nodes: readonly Node[]): string {
  const terms =
    pod.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  const describe = ({ key, operator, values = [] }: NodeSelectorRequirement): string => {
    const signs: Record<string, string> = { In: '=', NotIn: ' other than ', Gt: ' above ', Lt: ' below ' };
    return `${operator === 'DoesNotExist' ? 'no' : 'the'} label ${key}${signs[operator] ?? ''}${values.join(' or ')}`;
  };
  const wanted = terms.map(({ matchExpressions = [], matchFields = [] }) => {
    const names = matchFields.map(
      ({ operator, values = [] }) => `${operator === 'In' ? 'the name' : 'another name than'} ${values.join()}`,
    );
    return [...matchExpressions.map(describe), ...names].join(' and ');
  });
  const keys = new Set(terms.flatMap(({ matchExpressions = [] }) => matchExpressions.map(({ key }) => key)));
  const present = nodes
    .flatMap(({ metadata }) => Object.entries(metadata.labels ?? {}))
    .filter(([key]) => keys.has(key));
  const found = listNames([...new Set(present.map((pair) => pair.join('=')))]);
  return `its node affinity requires ${wanted.join(', or ')}.${found && ` The nodes have ${found}.`}`;
}

/** Returns the sentences that name the labels or ports of a rule which depends on other pods or on volumes. */
export function describeRule(view: ClusterView, pod: Pod, reason: Reason): string[] {
  const { affinity, topologySpreadConstraints = [], containers } = pod.spec;
  if (reason === 'HostPort') {
    const ports = containers.flatMap((container) => container.ports ?? []);
    const holders = (view.snapshot.allPods ?? []).filter((other) => sharedHostPorts(pod, other).length > 0);
    return [
      `It needs port ${listNames(ports.flatMap(({ hostPort }) => hostPort ?? []))}${pod.spec.hostNetwork ? ', because it has hostNetwork' : ''}`,
      ...describeRivals(view, pod, holders, 'The port is held by'),
    ];
  }
  if (reason === 'VolumeNode') return describeVolumes(view, pod);
  const required = (rule: PodAffinity | undefined) => rule?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  // The anti-affinity of a running pod also keeps new pods away from it.
  const ofOthers = () =>
    view
      .list('Pod', pod.metadata.namespace)
      .flatMap(({ spec }) => (spec.nodeName ? required(spec.affinity?.podAntiAffinity) : []))
      .filter(({ labelSelector }) => matchesLabelSelector(labelSelector, pod.metadata.labels));
  const terms: Partial<Record<Reason, () => PodAffinityTerm[]>> = {
    PodAffinity: () => required(affinity?.podAffinity),
    PodAntiAffinity: () => [...required(affinity?.podAntiAffinity), ...ofOthers()],
    TopologySpread: () => topologySpreadConstraints.filter((one) => one.whenUnsatisfiable === 'DoNotSchedule'),
  };
  const sentences = (terms[reason]?.() ?? []).map(({ labelSelector, topologyKey }) =>
    view.list('Node').every(({ metadata }) => metadata.labels?.[topologyKey] === undefined) && view.hasList('Node')
      ? `No node has the label ${topologyKey}`
      : `The rule selects pods with ${formatLabelSelector(labelSelector)}, and groups nodes by ${topologyKey}`,
  );
  return [...new Set([...sentences, ...describeOtherParty(view, pod, reason)])];
}

/** Names the pods or nodes that make a rule fail, although the rule itself may be right. */
function describeOtherParty(view: ClusterView, pod: Pod, reason: Reason): string[] {
  const { affinity, topologySpreadConstraints = [], tolerations } = pod.spec;
  if (reason === 'PodAntiAffinity') return describeRivals(view, pod, repellingPods(view, pod), 'The rule belongs to');
  if (reason === 'PodAffinity')
    return (affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [])
      .flatMap((term) => otherNamespaceOf(view, pod, term) ?? [])
      .map((namespace) => `Such a pod runs in the namespace ${namespace}, but the rule looks only in its own`);
  if (reason !== 'TopologySpread') return [];
  const tainted = view
    .list('Node')
    .filter(({ spec }) => findUntoleratedTaint(spec?.taints ?? [], tolerations, ['NoSchedule', 'NoExecute']));
  return topologySpreadConstraints.flatMap(({ minDomains, nodeTaintsPolicy, topologyKey }) => {
    if (minDomains) return [`Its minDomains asks for ${minDomains} groups`];
    const counted = tainted.filter(({ metadata }) => metadata.labels?.[topologyKey] !== undefined);
    if (counted.length === 0 || nodeTaintsPolicy === 'Honor') return [];
    return [`The tainted node ${listNames(namesOf(counted))} counts too, because nodeTaintsPolicy is not Honor`];
  });
}

function describeRivals(view: ClusterView, pod: Pod, rivals: readonly Pod[], start: string): string[] {
  const top = view.topOf(pod);
  const others = rivals.map((one) => view.topOf(one)).filter((one) => one !== top);
  if (others.length > 0) return [`${start} ${listNames([...new Set(others.map(titleOf))])}`];
  const wanted = wantedPods(top);
  return rivals.length > 0 && rivals.length < wanted
    ? [`Its ${wanted} replicas exclude each other, and the nodes have room for ${rivals.length}`]
    : [];
}

function describeVolumes(view: ClusterView, pod: Pod): string[] {
  return claimKeysOfPod(pod).flatMap((key) => {
    const claim = view.get('PersistentVolumeClaim', key.split('/')[1] ?? '', pod.metadata.namespace);
    return claim ? describeCandidates(view, claim) : [];
  });
}
