import { findUntoleratedTaint, matchesNodeAffinity, podQosClass, type Node, type Pod } from '@wherry/api';
import { envReferences } from '../../env/container-env.ts';
import { hostPorts, hostPortsConflict } from '../settings/host-ports.ts';
import { requiresAppArmor } from '../settings/security-profiles.ts';
import { allContainers, initContainers, isCritical, isStaticPod, maxContainers } from '../state/pod-properties.ts';
import type { AdmissionRejection } from './admission-rejection.ts';
import { findResourceShortage, shortageMessage } from './resource-fit.ts';
import { forbiddenSysctl } from './sysctls.ts';

export interface AdmissionInput {
  readonly pod: Pod;
  /** The other pods that use resources of this node, with the resources that the kubelet granted them. */
  readonly others: readonly Pod[];
  readonly node: Node;
  readonly appArmor: boolean;
  /** Whether the runtime supports supplementalGroupsPolicy Strict. The default is true. */
  readonly strictGroups?: boolean;
  /** Names and prefixes in --allowed-unsafe-sysctls. */
  readonly allowedSysctls: readonly string[];
  /** Pressure conditions of the node that are True. */
  readonly pressure: readonly string[];
}

const osLabel = 'kubernetes.io/os';
const os = 'linux';
const maxVolumes = 1_000;
/** The kubelet fetches all of these objects at once. */
const maxReferences = 1_000;

/**
 * Checks whether this node can run a pod that was assigned to it, as upstream's kubelet does on admission. Returns
 * undefined if it can.
 */
export function admitPod(input: AdmissionInput): AdmissionRejection | undefined {
  const { pod, others, node, allowedSysctls } = input;
  const pressure = checkPressure(input);
  if (pressure !== undefined) return pressure;
  const sysctl = forbiddenSysctl(pod, allowedSysctls);
  if (sysctl !== undefined) return sysctl;
  if ((pod.metadata.labels?.[osLabel] ?? os) !== os) {
    const message = "Failed to admit pod as the `kubernetes.io/os` label doesn't match node label";
    return { reason: 'PodOSSelectorNodeLabelDoesNotMatch', message };
  }
  if ((pod.spec.os?.name ?? os) !== os) {
    return { reason: 'PodOSNotSupported', message: "Failed to admit pod as the OS field doesn't match node OS" };
  }
  if (input.strictGroups === false && pod.spec.securityContext?.supplementalGroupsPolicy === 'Strict') {
    const message = 'SupplementalGroupsPolicy=Strict is not supported in this node';
    return { reason: 'SupplementalGroupsPolicyNotSupported', message };
  }
  const shortage = findResourceShortage(pod, others, node.status?.allocatable ?? {});
  if (shortage !== undefined) return { reason: `OutOf${shortage.resource}`, message: shortageMessage(shortage) };
  return checkPredicates(pod, others, node) ?? checkAppArmor(input);
}

/** Checks that the pod is not so large that each of its syncs would delay the other pods of the node. */
export function checkPodSize(pod: Pod): AdmissionRejection | undefined {
  const { containers, volumes = [] } = pod.spec;
  const sources = volumes.reduce((sum, { projected }) => sum + (projected?.sources?.length || 1), 0);
  for (const [reason, what, count, limit] of [
    ['TooManyContainers', 'containers', containers.length + initContainers(pod).length, maxContainers],
    ['TooManyVolumes', 'volumes and sources of projected volumes', sources, maxVolumes],
    ['TooManyReferences', 'ConfigMaps and Secrets for variables and pulls', countReferences(pod), maxReferences],
  ] as const) {
    if (count > limit) return { reason, message: `The pod has ${count} ${what}, but at most ${limit} are supported` };
  }
  return undefined;
}

function countReferences(pod: Pod): number {
  const references = allContainers(pod).map(envReferences);
  const distinct = (kind: 'configMaps' | 'secrets') => new Set(references.flatMap((found) => [...found[kind]])).size;
  return distinct('configMaps') + distinct('secrets') + (pod.spec.imagePullSecrets?.length ?? 0);
}

/**
 * Checks the pressure conditions of the node, which never concern critical pods. MemoryPressure alone rejects only pods
 * without resource requests (BestEffort) that do not tolerate its taint. All other conditions reject every pod.
 */
function checkPressure({ pod, pressure }: AdmissionInput): AdmissionRejection | undefined {
  if (pressure.length === 0 || isCritical(pod)) return undefined;
  const taint = { key: 'node.kubernetes.io/memory-pressure', effect: 'NoSchedule' };
  const toleratesMemory =
    podQosClass(pod) !== 'BestEffort' ||
    findUntoleratedTaint([taint], pod.spec.tolerations, ['NoSchedule']) === undefined;
  if (pressure.length === 1 && pressure[0] === 'MemoryPressure' && toleratesMemory) return undefined;
  return { reason: 'Evicted', message: `The node had condition: [${pressure.join(' ')}]. ` };
}

function checkPredicates(pod: Pod, others: readonly Pod[], node: Node): AdmissionRejection | undefined {
  const failed = (reason: string, description: string): AdmissionRejection => ({
    reason,
    message: `Predicate ${reason} failed: ${description}`,
  });
  if (!matchesNodeAffinity(pod, node)) {
    return failed('NodeAffinity', "node(s) didn't match Pod's node affinity/selector");
  }
  if (hostPortsConflict(hostPorts(pod), others.flatMap(hostPorts))) {
    return failed('NodePorts', "node(s) didn't have free ports for the requested pod ports");
  }
  if (!isStaticPod(pod) && findUntoleratedTaint(node.spec.taints, pod.spec.tolerations, ['NoExecute']) !== undefined) {
    return failed('TaintToleration', "node(s) had taints that the pod didn't tolerate");
  }
  return undefined;
}

function checkAppArmor({ pod, appArmor }: AdmissionInput): AdmissionRejection | undefined {
  if (appArmor || !requiresAppArmor(pod)) return undefined;
  return { reason: 'AppArmor', message: 'Cannot enforce AppArmor: AppArmor is not enabled on the host' };
}
