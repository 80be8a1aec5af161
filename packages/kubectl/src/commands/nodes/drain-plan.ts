import type { Pod } from '@wherry/api';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';

export interface DrainOptions {
  readonly force: boolean;
  readonly ignoreDaemonSets: boolean;
  readonly deleteEmptyDirData: boolean;
}

export interface DrainPlan {
  readonly evict: readonly Pod[];
  readonly warnings: readonly string[];
  /** Reasons why the node cannot be drained. Empty if it can. */
  readonly refusals: readonly string[];
}

interface PodDecision {
  readonly evict: boolean;
  readonly warning?: string;
  readonly refusal?: string;
}

const messages = {
  daemonSetRefusal: 'cannot delete DaemonSet-managed Pods (use --ignore-daemonsets to ignore)',
  daemonSetWarning: 'ignoring DaemonSet-managed Pods',
  localRefusal: 'cannot delete Pods with local storage (use --delete-emptydir-data to override)',
  localWarning: 'deleting Pods with local storage',
  unmanagedRefusal: 'cannot delete Pods that declare no controller (use --force to override)',
  unmanagedWarning: 'deleting Pods that declare no controller',
};

/** Determines which pods are evicted from a node, and which warnings and errors are printed. */
export function planDrain(pods: readonly Pod[], options: DrainOptions): DrainPlan {
  const evict: Pod[] = [];
  const warnings = new Map<string, string[]>();
  const refusals = new Map<string, string[]>();
  const addPod = (podsByReason: Map<string, string[]>, reason: string | undefined, pod: Pod): void => {
    if (reason === undefined) return;
    podsByReason.set(reason, [...(podsByReason.get(reason) ?? []), `${pod.metadata.namespace}/${pod.metadata.name}`]);
  };
  for (const pod of pods) {
    const verdict = decideEviction(pod, options);
    if (verdict.evict) evict.push(pod);
    addPod(warnings, verdict.warning, pod);
    addPod(refusals, verdict.refusal, pod);
  }
  const lines = (podsByReason: Map<string, string[]>): string[] =>
    [...podsByReason]
      .toSorted(([a], [b]) => (a < b ? -1 : 1))
      .map(([reason, names]) => `${reason}: ${names.join(', ')}`);
  return { evict, warnings: lines(warnings), refusals: lines(refusals) };
}

function decideEviction(pod: Pod, options: DrainOptions): PodDecision {
  if (pod.metadata.annotations?.['kubernetes.io/config.mirror'] !== undefined) return { evict: false };
  const finished = pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed';
  const owner = controllerOf(pod);
  if (owner?.kind === 'DaemonSet' && !finished) {
    return options.ignoreDaemonSets
      ? { evict: false, warning: messages.daemonSetWarning }
      : { evict: false, refusal: messages.daemonSetRefusal };
  }
  if (finished) return { evict: true };
  if (pod.spec.volumes?.some((v) => v.emptyDir) && !options.deleteEmptyDirData) {
    return { evict: false, refusal: messages.localRefusal };
  }
  if (!owner) {
    return options.force
      ? { evict: true, warning: messages.unmanagedWarning }
      : { evict: false, refusal: messages.unmanagedRefusal };
  }
  return pod.spec.volumes?.some((v) => v.emptyDir) ? { evict: true, warning: messages.localWarning } : { evict: true };
}
