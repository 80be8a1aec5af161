import type {
  CronJob,
  Deployment,
  Job,
  PersistentVolumeClaim,
  Pod,
  ReplicaSet,
  ReplicationController,
  StatefulSet,
} from '@wherry/api';
import { isPodTerminal, podTemplateOf } from '@wherry/api/pod-logic';
import type { KubeObject } from '@wherry/apimachinery';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';

export type Workload = CronJob | Deployment | Job | ReplicaSet | ReplicationController | StatefulSet;

interface Objects {
  readonly workloads: readonly Workload[];
  readonly pods: readonly Pod[];
  readonly claims: readonly PersistentVolumeClaim[];
}

/**
 * Returns a pod for each workload that has none now and can create one later, such as a CronJob or a Deployment with no
 * replicas. A StatefulSet also gets one for each ordinal that has claims and no pod. The workload is the pod's controller.
 */
export function laterPodsOf({ workloads, pods, claims }: Objects): Pod[] {
  const byUid = new Map(workloads.map((workload) => [workload.metadata.uid, workload]));
  const ownerOf = (object: KubeObject): Workload | undefined => byUid.get(controllerOf(object)?.uid ?? '');
  const podsOf = Map.groupBy(
    pods.filter((pod) => !isPodTerminal(pod)),
    (pod) => {
      const owner = ownerOf(pod);
      return (owner && ownerOf(owner)) ?? owner;
    },
  );
  return workloads
    .filter((workload) => ownerOf(workload) === undefined && !hasEnded(workload))
    .flatMap((workload) => {
      const existing = new Set(podsOf.get(workload)?.map(({ metadata }) => metadata.name));
      const members = workload.kind === 'StatefulSet' ? membersWithClaims(workload as StatefulSet, claims) : [];
      if (members.length > 0) return members.filter(({ metadata }) => !existing.has(metadata.name));
      return existing.size > 0 ? [] : [podOfTemplate(workload, workload.metadata.name)];
    });
}

function hasEnded(workload: Workload): boolean {
  if (workload.metadata.deletionTimestamp !== undefined) return true;
  const conditions = workload.kind === 'Job' ? (workload as Job).status?.conditions : undefined;
  return (
    conditions?.some(({ type, status }) => (type === 'Complete' || type === 'Failed') && status === 'True') ?? false
  );
}

function membersWithClaims(set: StatefulSet, claims: readonly PersistentVolumeClaim[]): Pod[] {
  const templates = set.spec.volumeClaimTemplates?.map(({ metadata }) => metadata?.name ?? '') ?? [];
  if (templates.length === 0) return [];
  const prefix = `${templates[0]}-${set.metadata.name}-`;
  const ordinals = claims
    .filter(({ metadata }) => metadata.namespace === set.metadata.namespace && metadata.name.startsWith(prefix))
    .map(({ metadata }) => metadata.name.slice(prefix.length))
    .filter((rest) => /^\d+$/.test(rest));
  return ordinals.map((ordinal) => {
    const pod = podOfTemplate(set, `${set.metadata.name}-${ordinal}`);
    const own = templates.map((name) => ({
      name,
      persistentVolumeClaim: { claimName: `${name}-${pod.metadata.name}` },
    }));
    const others = pod.spec.volumes?.filter(({ name }) => !templates.includes(name)) ?? [];
    return { ...pod, spec: { ...pod.spec, volumes: [...own, ...others] } };
  });
}

function podOfTemplate(workload: Workload, name: string): Pod {
  const {
    apiVersion = '',
    kind = '',
    metadata: { namespace, uid = '' },
  } = workload;
  const template = podTemplateOf(workload);
  const ownerReferences = [{ apiVersion, kind, name: workload.metadata.name, uid, controller: true }];
  return {
    kind: 'Pod',
    metadata: { name, namespace, labels: template?.metadata?.labels, ownerReferences },
    spec: template?.spec ?? { containers: [] },
  };
}
