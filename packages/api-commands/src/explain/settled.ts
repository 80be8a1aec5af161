import type { CronJob, DaemonSet, Deployment, Job, Pod, ReplicaSet, Service, StatefulSet } from '@wherry/api';
import { isPodReady } from '@wherry/api/pod-logic';
import type { KubeObject } from '@wherry/apimachinery';
import {
  daemonSetRolloutStatus,
  deploymentRolloutStatus,
  statefulSetRolloutStatus,
} from '@wherry/kubectl/rollout-status';

/**
 * Whether an object has reached a stable state: it is ready, complete, or has failed permanently.
 * @param below objects that it owns directly or indirectly
 */
export function isSettled(object: KubeObject, below: readonly KubeObject[]): boolean {
  if (object.metadata.deletionTimestamp !== undefined) return false;
  switch (object.kind) {
    case 'Deployment':
      return isDone(deploymentRolloutStatus(object as Deployment));
    case 'StatefulSet':
      return isDone(statefulSetRolloutStatus(object as StatefulSet));
    case 'DaemonSet':
      return isDone(daemonSetRolloutStatus(object as DaemonSet));
    case 'ReplicaSet': {
      const { spec, status } = object as ReplicaSet;
      return (status?.observedGeneration ?? 0) > 0 && (status?.readyReplicas ?? 0) === (spec.replicas ?? 1);
    }
    case 'Pod':
      return isPodSettled(object as Pod);
    case 'Job':
      return hasCondition(object as Job, ['Complete', 'Failed', 'Suspended']);
    case 'CronJob':
      return ((object as CronJob).status?.active ?? []).length === 0;
    case 'Service': {
      const { selector, type } = (object as Service).spec;
      return type === 'ExternalName' || Object.keys(selector ?? {}).length === 0 || below.length > 0;
    }
    default:
      return below.every((each) => isSettled(each, []));
  }
}

function isDone({ done, error }: { readonly done: boolean; readonly error?: string }): boolean {
  return done || error !== undefined;
}

function isPodSettled(pod: Pod): boolean {
  const phase = pod.status?.phase ?? 'Pending';
  return phase === 'Succeeded' || phase === 'Failed' || isPodReady(pod);
}

function hasCondition({ status }: Pick<Pod | Job, 'status'>, types: readonly string[]): boolean {
  return (status?.conditions ?? []).some(({ type, status: value }) => value === 'True' && types.includes(type));
}
