import * as api from '@wherry/api';
import type { Pod } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { nodeNames } from './cluster.ts';
import { nameOf, ownerUid, type History } from './history.ts';
import {
  hasEnded,
  isActive,
  isFinished,
  isLeaving,
  isReady,
  isTracked,
  isTrue,
  millicores,
  requestedMillicores,
  sum,
  targetNode,
  usesClaim,
  type Violation,
} from './rule.ts';

/** Pairs of the actual and the right value, by their name. A missing number counts as 0. */
type Facts = Record<string, readonly [actual: unknown, right: unknown]>;

const { pods, persistentVolumeClaims: claims, persistentVolumes: volumes } = api;

const recounts = new Map([
  recount(api.replicaSets, replicaSet),
  recount(api.replicationControllers, replicaSet),
  recount(api.deployments, deployment),
  recount(api.statefulSets, statefulSet),
  recount(api.daemonSets, daemonSet),
  recount(api.jobs, job),
  recount(api.cronJobs, cronJob),
  recount(pods, pod),
  recount(api.services, service),
  recount(api.endpoints, (object, history) => ({
    'has a Service': [history.get(api.services, object.metadata.name, object.metadata.namespace) !== undefined, true],
  })),
  recount(api.podDisruptionBudgets, budget),
  recount(api.resourceQuotas, quota),
  recount(api.horizontalPodAutoscalers, autoscaler),
  recount(claims, claim),
  recount(volumes, volume),
  recount(api.nodes, node),
  recount(api.namespaces, namespace),
]);

/** Checks the objects of a cluster that has had no fault and no write for some time. */
export function checkEndState(history: History): Violation | undefined {
  const all = history.all();
  const uids = new Set(all.map(({ metadata }) => metadata.uid));
  for (const object of all) {
    const { ownerReferences = [], namespace: home, finalizers = [] } = object.metadata;
    const violation = (rule: string, detail: string): Violation => ({
      rule,
      detail: `${nameOf(object)} ${detail}`,
      about: [object],
    });
    if (isLeaving(object)) {
      if (isProtected(object, history)) continue;
      return violation('no deletion is stuck', `has the finalizers [${finalizers.join()}]`);
    }
    const owner = ownerReferences.find(({ uid }) => !uids.has(uid));
    if (owner !== undefined) return violation('no owner is missing', `has lost ${owner.kind} ${owner.name}`);
    if (home && !history.get(api.namespaces, home)) return violation('no owner is missing', 'has lost its namespace');
    for (const [name, [actual = 0, right]] of Object.entries(recounts.get(object.kind!)?.(object, history) ?? {})) {
      const is = JSON.stringify(actual);
      const should = JSON.stringify(right);
      if (is !== should)
        return violation(`each ${object.kind} agrees with a recount`, `${name}: ${is} instead of ${should}`);
    }
  }
  return undefined;
}

function recount<T extends KubeObject>(
  { kind }: api.Resource<T>,
  facts: (object: NoInfer<T>, history: History) => Facts,
) {
  return [kind, facts as (object: KubeObject, history: History) => Facts] as const;
}

/** A claim stays while a pod uses it, a volume while it has a claim, and their owners wait for them in the foreground. */
function isProtected(object: KubeObject, history: History): boolean {
  const { name, finalizers } = object.metadata;
  if (object.kind === volumes.kind) return claimOf(object as api.PersistentVolume, history) !== undefined;
  if (object.kind === claims.kind)
    return history.list(pods, object).some((one) => one.spec.nodeName && usesClaim(one, name));
  const blocks = (dependent: KubeObject): boolean =>
    ownerUid(dependent) === object.metadata.uid && isLeaving(dependent);
  return (
    finalizers?.includes('foregroundDeletion') === true &&
    history.all().some((one) => blocks(one) && !isLeavingUser(one, history))
  );
}

/** A pod that waits for its own claim, which in turn waits for the pod, is stuck. */
function isLeavingUser(object: KubeObject, history: History): boolean {
  return (
    object.kind === claims.kind &&
    !history.list(pods, object).some((one) => !isLeaving(one) && usesClaim(one, object.metadata.name))
  );
}

type Replicated = api.ReplicaSet | api.ReplicationController | api.Deployment | api.StatefulSet;

function replicaCounts({ metadata, status }: Replicated, own: Pod[]): Facts {
  const ready = own.filter(isReady).length;
  return {
    observedGeneration: [status?.observedGeneration, metadata.generation],
    replicas: [status?.replicas, own.length],
    readyReplicas: [status?.readyReplicas, ready],
    availableReplicas: [status?.availableReplicas, ready],
  };
}

function replicaSet(set: api.ReplicaSet | api.ReplicationController, history: History): Facts {
  const own = history.ownedBy(pods, set).filter(isActive);
  return {
    pods: [own.length, set.spec.replicas],
    ...replicaCounts(set, own),
    ReplicaFailure: [isTrue(set, 'ReplicaFailure'), false],
  };
}

/** A rollout may wait for a pod that fits no node. Otherwise, it is complete. */
function rollout(
  { metadata: { annotations }, spec }: api.Deployment | api.StatefulSet | api.DaemonSet,
  own: Pod[],
  wanted = 0,
): Facts {
  const version = spec.template.metadata?.annotations?.['v'];
  // An adopted pod of a DaemonSet also counts as updated by its generation (IsPodUpdated in pkg/controller/daemon/util).
  const generation = annotations?.['deprecated.daemonset.template.generation'] ?? '';
  const updated = own.filter(
    ({ metadata }) =>
      metadata.annotations?.['v'] === version || metadata.labels?.['pod-template-generation'] === generation,
  );
  return own.every(isReady) ? { pods: [own.length, wanted], 'updated pods': [updated.length, wanted] } : {};
}

function deployment(object: api.Deployment, history: History): Facts {
  const own = history.ownedBy(api.replicaSets, object).flatMap((set) => history.ownedBy(pods, set).filter(isActive));
  return { ...rollout(object, own, object.spec.replicas), ...replicaCounts(object, own) };
}

function statefulSet(set: api.StatefulSet, history: History): Facts {
  const own = history.ownedBy(pods, set);
  // A pod that the user has taken out of the set keeps its name, so the set cannot replace it.
  const isBlocked = history
    .list(pods, set)
    .some((one) => new RegExp(`^${set.metadata.name}-\\d$`).test(one.metadata.name) && !own.includes(one));
  return isBlocked ? {} : { ...rollout(set, own, set.spec.replicas), ...replicaCounts(set, own) };
}

function daemonSet(set: api.DaemonSet, history: History): Facts {
  const own = history.ownedBy(pods, set).filter((one) => nodeNames.includes(targetNode(one)!));
  const { status } = set;
  return {
    nodes: [new Set(own.map(targetNode)).size, nodeNames.length],
    ...rollout(set, own, nodeNames.length),
    observedGeneration: [status?.observedGeneration, set.metadata.generation],
    desiredNumberScheduled: [status?.desiredNumberScheduled, nodeNames.length],
    currentNumberScheduled: [status?.currentNumberScheduled, nodeNames.length],
    ...(own.length === nodeNames.length && { numberAvailable: [status?.numberAvailable, own.filter(isReady).length] }),
  };
}

function job(object: api.Job, history: History): Facts {
  const { spec, status } = object;
  const own = history.ownedBy(pods, object);
  const active = own.filter(isActive).length;
  const missing = Math.min(spec.parallelism!, spec.completions! - (status?.succeeded ?? 0));
  const ever = history.writes
    .filter((write) => ownerUid(write.object) === object.metadata.uid)
    .map((write) => write.object as Pod);
  const count = (some: Pod[]): number => new Set(some.map(({ metadata }) => metadata.uid)).size;
  const succeeded = (some: Pod[]): number => count(some.filter((one) => one.status?.phase === 'Succeeded'));
  // A pod that ends while it is being deleted may count as succeeded, as failed, or not at all.
  const clamped = Math.min(
    Math.max(
      status?.succeeded ?? 0,
      isTrue(object, 'Failed') ? 0 : succeeded(own.filter((one) => isTracked(one, history))),
    ),
    succeeded(ever),
  );
  const counted = sum([status?.succeeded, status?.failed]);
  return {
    'active pods': [active, isFinished(object) || spec.suspend ? 0 : Math.max(1, missing)],
    active: [status?.active, active],
    terminating: [status?.terminating, 0],
    succeeded: [status?.succeeded, clamped],
    'succeeded and failed': [counted, Math.min(counted, count(ever))],
    uncountedTerminatedPods: [Object.values(status?.uncountedTerminatedPods ?? {}).flat(), []],
    'has outlived its time to live': [isFinished(object) && spec.ttlSecondsAfterFinished !== undefined, false],
  };
}

function cronJob(object: api.CronJob, history: History): Facts {
  const own = history.ownedBy(api.jobs, object);
  const complete = own.filter((one) => isTrue(one, 'Complete')).length;
  const running = own.filter((one) => !isFinished(one)).map(({ metadata }) => metadata);
  return {
    active: [sortedNames(object.status?.active), sortedNames(running)],
    'complete Jobs': [complete, Math.min(complete, object.spec.successfulJobsHistoryLimit!)],
  };
}

function pod(object: Pod, history: History): Facts {
  const { spec, metadata, status } = object;
  if (hasEnded(object)) return { finalizers: [metadata.finalizers ?? [], []] };
  if (spec.nodeName)
    return { Ready: [isReady(object), true], DisruptionTarget: [isTrue(object, 'DisruptionTarget'), false] };
  const isPlain = !spec.affinity && !spec.containers[0]!.ports && spec.volumes?.every(({ projected }) => projected);
  const beside = (name: string): Pod[] =>
    history
      .list(pods)
      .filter((one) => one.spec.nodeName === name && !hasEnded(one) && one.spec.priority! >= spec.priority!);
  const fits = (name: string): boolean =>
    !beside(name).some((one) => one.spec.affinity?.podAntiAffinity) &&
    requestedMillicores([object, ...beside(name)]) <=
      millicores(history.get(api.nodes, name)?.status?.allocatable?.['cpu']);
  return {
    'reason of PodScheduled': [
      status?.conditions?.find(({ type }) => type === 'PodScheduled')?.reason,
      'Unschedulable',
    ],
    'is pending, with room on': [isPlain ? nodeNames.filter(fits) : [], []],
  };
}

function service(object: api.Service, history: History): Facts {
  const { name, namespace } = object.metadata;
  if (object.spec.selector === undefined) return {};
  const ready = selected(history, object, object.spec.selector).filter((one) => isActive(one) && isReady(one));
  const right = ready.map(({ status }) => status!.podIP!).sort();
  const slices = history.ownedBy(api.endpointSlices, object).flatMap((slice) => slice.endpoints ?? []);
  const subsets = history.get(api.endpoints, name, namespace)?.subsets ?? [];
  return {
    EndpointSlices: [
      slices.flatMap(({ addresses, conditions }) => (conditions?.ready ? addresses : ['not ready'])).sort(),
      right,
    ],
    Endpoints: [subsets.flatMap(({ addresses = [] }) => addresses.map(({ ip }) => ip)).sort(), right],
  };
}

function budget(object: api.PodDisruptionBudget, history: History): Facts {
  const { spec, status } = object;
  const covered = selected(history, object, spec.selector?.matchLabels);
  const healthy = covered.filter((one) => isReady(one) && !isLeaving(one)).length;
  return {
    expectedPods: [status?.expectedPods, covered.length],
    currentHealthy: [status?.currentHealthy, healthy],
    disruptionsAllowed: [status?.disruptionsAllowed, Math.max(0, healthy - Number(spec.minAvailable))],
    disruptedPods: [status?.disruptedPods ?? {}, {}],
  };
}

function quota(object: api.ResourceQuota, history: History): Facts {
  const used = object.status?.used ?? {};
  const charged = history.list(pods, object).filter(isActive);
  return {
    pods: [Number(used['pods']), charged.length],
    millicores: [millicores(used['requests.cpu']), requestedMillicores(charged)],
    services: [Number(used['services']), history.list(api.services, object).length],
  };
}

/** There are no metrics, so only the limits apply. A Deployment without replicas is left alone. */
function autoscaler({ metadata, spec }: api.HorizontalPodAutoscaler, history: History): Facts {
  const replicas = history.get(api.deployments, metadata.name, metadata.namespace)?.spec.replicas;
  return replicas ? { replicas: [replicas, Math.min(Math.max(replicas, spec.minReplicas!), spec.maxReplicas)] } : {};
}

function claim({ metadata, spec, status }: api.PersistentVolumeClaim, history: History): Facts {
  const isBound = history.get(volumes, spec.volumeName)?.spec.claimRef?.uid === metadata.uid;
  const free = history.list(volumes).filter((one) => one.spec.storageClassName === 'static' && !one.spec.claimRef);
  return {
    phase: [status?.phase, isBound ? 'Bound' : spec.volumeName ? 'Lost' : 'Pending'],
    'waits beside free volumes': [!spec.volumeName && spec.storageClassName === 'static' ? free.length : 0, 0],
  };
}

function volume(object: api.PersistentVolume, history: History): Facts {
  const { metadata, spec, status } = object;
  const bound = claimOf(object, history);
  const users = bound
    ? history
        .list(pods, bound)
        .filter((one) => one.spec.nodeName && !hasEnded(one) && usesClaim(one, bound.metadata.name))
    : [];
  const attached = history
    .list(api.volumeAttachments)
    .filter((one) => one.spec.source.persistentVolumeName === metadata.name);
  return {
    phase: [status?.phase, bound ? 'Bound' : spec.claimRef ? 'Released' : 'Available'],
    'volume of its claim': [bound?.spec.volumeName ?? metadata.name, metadata.name],
    'waits for its deletion': [!bound && spec.persistentVolumeReclaimPolicy === 'Delete', false],
    attachments: [attached.length, spec.csi && users.length > 0 ? 1 : 0],
  };
}

function node(object: api.Node): Facts {
  const hasKubelet = nodeNames.includes(object.metadata.name);
  return {
    Ready: [isTrue(object, 'Ready'), hasKubelet],
    'has taints': [(object.spec?.taints?.length ?? 0) > 0, !hasKubelet],
    'has a range': [object.spec?.podCIDR !== undefined, true],
  };
}

function namespace({ metadata: { name } }: api.Namespace, history: History): Facts {
  return {
    'has its service account': [history.get(api.serviceAccounts, 'default', name) !== undefined, true],
    'has the CA': [history.get(api.configMaps, 'kube-root-ca.crt', name) !== undefined, true],
  };
}

function claimOf({ spec }: api.PersistentVolume, history: History): api.PersistentVolumeClaim | undefined {
  return history.list(claims).find(({ metadata }) => metadata.uid === spec.claimRef?.uid);
}

function selected(history: History, by: KubeObject, selector: Record<string, string> | undefined): Pod[] {
  return history.list(pods, by).filter(({ metadata }) => metadata.labels?.['tier'] === selector?.['tier']);
}

function sortedNames(objects: readonly { name?: string | undefined }[] = []): string[] {
  return objects.map(({ name = '' }) => name).sort();
}
