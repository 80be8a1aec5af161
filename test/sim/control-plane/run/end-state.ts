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

/** The values that a recount compares, by their name. A missing number counts as 0. */
type Facts = Record<string, { readonly actual: unknown; readonly expected: unknown }>;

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
    'has a Service': {
      actual: history.get(api.services, object.metadata.name, object.metadata.namespace) !== undefined,
      expected: true,
    },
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
    const facts = recounts.get(object.kind!)?.(object, history) ?? {};
    for (const [name, { actual = 0, expected }] of Object.entries(facts)) {
      const is = JSON.stringify(actual);
      const should = JSON.stringify(expected);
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
    observedGeneration: { actual: status?.observedGeneration, expected: metadata.generation },
    replicas: { actual: status?.replicas, expected: own.length },
    readyReplicas: { actual: status?.readyReplicas, expected: ready },
    availableReplicas: { actual: status?.availableReplicas, expected: ready },
  };
}

function replicaSet(set: api.ReplicaSet | api.ReplicationController, history: History): Facts {
  const own = history.ownedBy(pods, set).filter(isActive);
  return {
    pods: { actual: own.length, expected: set.spec.replicas },
    ...replicaCounts(set, own),
    ReplicaFailure: { actual: isTrue(set, 'ReplicaFailure'), expected: false },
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
  return own.every(isReady)
    ? { pods: { actual: own.length, expected: wanted }, 'updated pods': { actual: updated.length, expected: wanted } }
    : {};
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
  const own = history.ownedBy(pods, set).filter((one) => nodeNames.some((name) => name === targetNode(one)));
  const { status } = set;
  return {
    nodes: { actual: new Set(own.map(targetNode)).size, expected: nodeNames.length },
    ...rollout(set, own, nodeNames.length),
    observedGeneration: { actual: status?.observedGeneration, expected: set.metadata.generation },
    desiredNumberScheduled: { actual: status?.desiredNumberScheduled, expected: nodeNames.length },
    currentNumberScheduled: { actual: status?.currentNumberScheduled, expected: nodeNames.length },
    ...(own.length === nodeNames.length && {
      numberAvailable: { actual: status?.numberAvailable, expected: own.filter(isReady).length },
    }),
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
  const atLeast = isTrue(object, 'Failed') ? 0 : succeeded(own.filter((one) => isTracked(one, history)));
  const atMost = succeeded(ever);
  const clamped = Math.min(Math.max(status?.succeeded ?? 0, atLeast), atMost);
  const counted = sum([status?.succeeded, status?.failed]);
  return {
    'active pods': { actual: active, expected: isFinished(object) || spec.suspend ? 0 : Math.max(1, missing) },
    active: { actual: status?.active, expected: active },
    terminating: { actual: status?.terminating, expected: 0 },
    succeeded: { actual: status?.succeeded, expected: clamped },
    'succeeded and failed': { actual: counted, expected: Math.min(counted, count(ever)) },
    uncountedTerminatedPods: { actual: Object.values(status?.uncountedTerminatedPods ?? {}).flat(), expected: [] },
    'has outlived its time to live': {
      actual: isFinished(object) && spec.ttlSecondsAfterFinished !== undefined,
      expected: false,
    },
  };
}

function cronJob(object: api.CronJob, history: History): Facts {
  const own = history.ownedBy(api.jobs, object);
  const complete = own.filter((one) => isTrue(one, 'Complete')).length;
  const running = own.filter((one) => !isFinished(one)).map(({ metadata }) => metadata);
  return {
    active: { actual: sortedNames(object.status?.active), expected: sortedNames(running) },
    'complete Jobs': { actual: complete, expected: Math.min(complete, object.spec.successfulJobsHistoryLimit!) },
  };
}

function pod(object: Pod, history: History): Facts {
  const { spec, metadata, status } = object;
  if (hasEnded(object)) return { finalizers: { actual: metadata.finalizers ?? [], expected: [] } };
  if (spec.nodeName)
    return {
      Ready: { actual: isReady(object), expected: true },
      DisruptionTarget: { actual: isTrue(object, 'DisruptionTarget'), expected: false },
    };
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
    'reason of PodScheduled': {
      actual: status?.conditions?.find(({ type }) => type === 'PodScheduled')?.reason,
      expected: 'Unschedulable',
    },
    'is pending, with room on': { actual: isPlain ? nodeNames.filter(fits) : [], expected: [] },
  };
}

function service(object: api.Service, history: History): Facts {
  const { name, namespace } = object.metadata;
  if (object.spec.selector === undefined) return {};
  const ready = selected(history, object, object.spec.selector).filter((one) => isActive(one) && isReady(one));
  const readyIps = ready.map(({ status }) => status!.podIP!).sort();
  const slices = history.ownedBy(api.endpointSlices, object).flatMap((slice) => slice.endpoints ?? []);
  const subsets = history.get(api.endpoints, name, namespace)?.subsets ?? [];
  return {
    EndpointSlices: {
      actual: slices.flatMap(({ addresses, conditions }) => (conditions?.ready ? addresses : ['not ready'])).sort(),
      expected: readyIps,
    },
    Endpoints: {
      actual: subsets.flatMap(({ addresses = [] }) => addresses.map(({ ip }) => ip)).sort(),
      expected: readyIps,
    },
  };
}

function budget(object: api.PodDisruptionBudget, history: History): Facts {
  const { spec, status } = object;
  const covered = selected(history, object, spec.selector?.matchLabels);
  const healthy = covered.filter((one) => isReady(one) && !isLeaving(one)).length;
  return {
    expectedPods: { actual: status?.expectedPods, expected: covered.length },
    currentHealthy: { actual: status?.currentHealthy, expected: healthy },
    disruptionsAllowed: {
      actual: status?.disruptionsAllowed,
      expected: Math.max(0, healthy - Number(spec.minAvailable)),
    },
    disruptedPods: { actual: status?.disruptedPods ?? {}, expected: {} },
  };
}

function quota(object: api.ResourceQuota, history: History): Facts {
  const used = object.status?.used ?? {};
  const charged = history.list(pods, object).filter(isActive);
  return {
    pods: { actual: Number(used['pods']), expected: charged.length },
    millicores: { actual: millicores(used['requests.cpu']), expected: requestedMillicores(charged) },
    services: { actual: Number(used['services']), expected: history.list(api.services, object).length },
  };
}

/** There are no metrics, so only the limits apply. A Deployment without replicas is left alone. */
function autoscaler({ metadata, spec }: api.HorizontalPodAutoscaler, history: History): Facts {
  const replicas = history.get(api.deployments, metadata.name, metadata.namespace)?.spec.replicas;
  return replicas
    ? { replicas: { actual: replicas, expected: Math.min(Math.max(replicas, spec.minReplicas!), spec.maxReplicas) } }
    : {};
}

function claim({ metadata, spec, status }: api.PersistentVolumeClaim, history: History): Facts {
  const isBound = history.get(volumes, spec.volumeName)?.spec.claimRef?.uid === metadata.uid;
  const free = history.list(volumes).filter((one) => one.spec.storageClassName === 'static' && !one.spec.claimRef);
  const unboundPhase = spec.volumeName ? 'Lost' : 'Pending';
  return {
    phase: { actual: status?.phase, expected: isBound ? 'Bound' : unboundPhase },
    'waits beside free volumes': {
      actual: !spec.volumeName && spec.storageClassName === 'static' ? free.length : 0,
      expected: 0,
    },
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
  const unboundPhase = spec.claimRef ? 'Released' : 'Available';
  return {
    phase: { actual: status?.phase, expected: bound ? 'Bound' : unboundPhase },
    'volume of its claim': { actual: bound?.spec.volumeName ?? metadata.name, expected: metadata.name },
    'waits for its deletion': { actual: !bound && spec.persistentVolumeReclaimPolicy === 'Delete', expected: false },
    attachments: { actual: attached.length, expected: spec.csi && users.length > 0 ? 1 : 0 },
  };
}

function node(object: api.Node): Facts {
  const hasKubelet = nodeNames.includes(object.metadata.name);
  return {
    Ready: { actual: isTrue(object, 'Ready'), expected: hasKubelet },
    'has taints': { actual: (object.spec?.taints?.length ?? 0) > 0, expected: !hasKubelet },
    'has a range': { actual: object.spec?.podCIDR !== undefined, expected: true },
  };
}

function namespace({ metadata: { name } }: api.Namespace, history: History): Facts {
  return {
    'has its service account': {
      actual: history.get(api.serviceAccounts, 'default', name) !== undefined,
      expected: true,
    },
    'has the CA': { actual: history.get(api.configMaps, 'kube-root-ca.crt', name) !== undefined, expected: true },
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
