import type { Pod } from '@wherry/api';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';

/** The pods of a node, grouped by what a drain does with them. */
export interface DrainPlan {
  readonly evict: readonly Pod[];
  /** Pods among `evict` whose emptyDir volumes are deleted with them. */
  readonly losesData: readonly Pod[];
  /** Pods among `evict` that no controller creates again. */
  readonly losesPod: readonly Pod[];
  /** Pods of DaemonSets. They are not evicted, because their controller would create them again at once. */
  readonly stay: readonly Pod[];
}

export function planDrain(pods: readonly Pod[]): DrainPlan {
  // The kubelet runs static pods from files; the API has only a copy of them.
  const real = pods.filter((pod) => pod.metadata.annotations?.['kubernetes.io/config.mirror'] === undefined);
  const stay = real.filter((pod) => !hasFinished(pod) && controllerOf(pod)?.kind === 'DaemonSet');
  const evict = real.filter((pod) => !stay.includes(pod));
  const running = evict.filter((pod) => !hasFinished(pod));
  return {
    evict,
    stay,
    losesData: running.filter((pod) => pod.spec.volumes?.some((volume) => volume.emptyDir)),
    losesPod: running.filter((pod) => controllerOf(pod) === undefined),
  };
}

/** Returns the flags without which `kubectl drain` would refuse this plan. */
export function drainFlags({ stay, losesData, losesPod }: DrainPlan): string[] {
  return [
    ...(stay.length > 0 ? ['--ignore-daemonsets'] : []),
    ...(losesData.length > 0 ? ['--delete-emptydir-data'] : []),
    ...(losesPod.length > 0 ? ['--force'] : []),
  ];
}

function hasFinished({ status }: Pod): boolean {
  return status?.phase === 'Succeeded' || status?.phase === 'Failed';
}
