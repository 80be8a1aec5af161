import * as api from '@wherry/api';
import type { Job, Pod, ReplicaSet } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { nameOf, ownerUid, type History, type Write } from './history.ts';
import {
  hasEnded,
  isActive,
  isFinished,
  isLeaving,
  isTracked,
  millicores,
  requestedMillicores,
  sum,
  targetNode,
  type Violation,
} from './rule.ts';

/** Returns the objects that break a rule after a write, or none. */
type Check<T extends KubeObject> = (write: Write<T>, history: History) => readonly KubeObject[];

const { pods, jobs, replicaSets } = api;
/** The longest time for which the faults hold a request. */
const maxLateMs = 8_000;
const indexOf = ({ metadata }: Pod) => metadata.annotations?.['batch.kubernetes.io/job-completion-index'];

/** The rules that hold after every write, also during faults. */
const invariants = [
  invariant('no node is overbooked', pods, overbookedNode),
  invariant('a set creates no more pods than its replicas', pods, surplusReplicas),
  invariant('a DaemonSet has one pod for each node', pods, secondDaemonPod),
  invariant('a StatefulSet has one pod for each of its ordinals', pods, surplusOrdinal),
  invariant('a Job keeps to its parallelism and its completions', pods, surplusJobPods),
  invariant('a Job has one pod for each index', pods, secondPodOfIndex),
  invariant('a rollout keeps to its surge', replicaSets, surplusSurge),
  invariant('a CronJob has one Job for each scheduled time', jobs, repeatedJob),
  invariant('a CronJob that forbids it has no concurrent Jobs', jobs, concurrentJobs),
  invariant('an object with a living owner is not collected', api.configMaps, collectedTooEarly),
  invariant('a volume stays while its claim is bound', api.persistentVolumes, lostVolume),
  unique(
    'no volume has two claims',
    api.persistentVolumeClaims,
    ({ spec, status }) => status?.phase === 'Bound' && spec.volumeName,
  ),
  unique(
    'a ReadWriteOnce volume is attached to one node',
    api.volumeAttachments,
    ({ spec }) => spec.source.persistentVolumeName,
  ),
  unique('each Service has its own address', api.services, ({ spec }) => spec.clusterIP !== 'None' && spec.clusterIP),
  unique('each Service has its own node port', api.services, ({ spec }) => spec.ports?.[0]?.nodePort),
  // A pod that ends by itself frees its address before its status is written (SyncTerminatingPod in pkg/kubelet).
  unique(
    'each pod has its own address',
    pods,
    (pod) => isActive(pod) && pod.spec.restartPolicy === 'Always' && pod.status?.podIP,
  ),
  unique('each node has its own range', api.nodes, ({ spec, status }) => !status?.addresses && spec?.podCIDR),
];

export function checkWrite(write: Write, history: History): Violation | undefined {
  // A request that arrives after its repetition was done and undone cannot be told from a new one. The API has no means
  // against it: "Idempotency" in the API conventions promises only that two objects never have one name at a time.
  if (write.request?.fate === 'late' && write.old === undefined && creationsOf(write.object, history).length > 1)
    return undefined;
  for (const { rule, kind, check } of invariants) {
    const about = kind === write.object.kind ? check(write, history) : [];
    if (about.length > 0) return { rule, detail: about.map(nameOf).join(', '), about };
  }
  return undefined;
}

function invariant<T extends KubeObject>(rule: string, { kind }: api.Resource<T>, check: Check<T>) {
  return { rule, kind, check: check as Check<KubeObject> };
}

function unique<T extends KubeObject>(rule: string, resource: api.Resource<T>, valueOf: (object: T) => unknown) {
  return invariant(rule, resource, ({ object }, history) => {
    const value = valueOf(object);
    if (!value) return [];
    const holders = history.list(resource).filter((other) => valueOf(other) === value);
    return above(1, holders);
  });
}

function creationsOf(object: KubeObject, { writes }: History): Write[] {
  const isSame = (other: KubeObject) => nameOf(other) === nameOf(object) && ownerUid(other) === ownerUid(object);
  return writes.filter((write) => write.old === undefined && isSame(write.object));
}

/** Returns all of the objects if there are too many, and otherwise none. */
function above<T>(limit: number, objects: T[]): T[] {
  return objects.length > limit ? objects : [];
}

/**
 * Returns the largest value of all specs that a write may still follow, because a cache can be behind and a request can
 * be late. Kubernetes promises no more: see `observedGeneration` in its API conventions.
 */
function largest<T extends KubeObject>(
  history: History,
  owner: T,
  valueOf: (version: T) => number | undefined,
): number {
  const writes = history.writesOf(owner);
  const settled = writes.findLast(({ atMs }) => atMs < performance.now() - maxLateMs)?.object;
  const observed = (settled as ReplicaSet | undefined)?.status?.observedGeneration ?? 0;
  const versions = writes.filter(({ object }) => (object.metadata.generation ?? 0) >= observed);
  return Math.max(...versions.map(({ object }) => valueOf(object) ?? 0));
}

function overbookedNode({ old, object: pod }: Write<Pod>, history: History): Pod[] {
  const node = history.get(api.nodes, pod.spec.nodeName);
  if (node === undefined || old?.spec.nodeName) return [];
  const placed = history.list(pods).filter((one) => one.spec.nodeName === pod.spec.nodeName && !hasEnded(one));
  if (requestedMillicores(placed) > millicores(node.status?.allocatable?.['cpu'])) return placed;
  const withPort = placed.filter(({ spec }) => spec.containers[0]!.ports !== undefined);
  return above(1, withPort);
}

function surplusReplicas({ old, object: pod }: Write<Pod>, history: History): Pod[] {
  const set = history.ownerOf(replicaSets, pod) ?? history.ownerOf(api.replicationControllers, pod);
  if (old !== undefined || set === undefined) return [];
  const active = history.ownedBy(pods, set).filter((one) => isActive(one) && one.metadata.labels?.['app']);
  const replicas = largest(history, set, ({ spec }) => spec.replicas);
  return above(replicas, active);
}

function secondDaemonPod({ old, object: pod }: Write<Pod>, history: History): Pod[] {
  const set = history.ownerOf(api.daemonSets, pod);
  if (old !== undefined || set === undefined) return [];
  const onNode = history.ownedBy(pods, set).filter((one) => isActive(one) && targetNode(one) === targetNode(pod));
  return above(set.spec.updateStrategy?.rollingUpdate?.maxSurge ? 2 : 1, onNode);
}

/** The name of a pod contains its ordinal, so the apiserver refuses a second pod with the same one. */
function surplusOrdinal({ old, object: pod }: Write<Pod>, history: History): Pod[] {
  const set = history.ownerOf(api.statefulSets, pod);
  if (old !== undefined || set === undefined) return [];
  const ordinal = Number(pod.metadata.name.slice(set.metadata.name.length + 1));
  return ordinal < largest(history, set, ({ spec }) => spec.replicas) ? [] : [pod];
}

function surplusJobPods({ old, object: pod }: Write<Pod>, history: History): Pod[] {
  const job = history.ownerOf(jobs, pod);
  if (old !== undefined || job === undefined) return [];
  const active = history.ownedBy(pods, job).filter(isActive);
  if (active.length > largest(history, job, ({ spec }) => spec.parallelism)) return active;
  return above(job.spec.completions!, usefulPods(history, job));
}

function secondPodOfIndex({ old, object: pod }: Write<Pod>, history: History): Pod[] {
  const job = history.ownerOf(jobs, pod);
  if (old !== undefined || job === undefined || indexOf(pod) === undefined) return [];
  const ofIndex = usefulPods(history, job).filter((one) => indexOf(one) === indexOf(pod));
  return above(1, ofIndex);
}

/** Returns the pods of a Job that are active or have succeeded, without those that it has given up. */
function usefulPods(history: History, job: Job): Pod[] {
  return history
    .ownedBy(pods, job)
    .filter((pod) => !isLeaving(pod) && isTracked(pod, history) && pod.status?.phase !== 'Failed');
}

/** Late writes are excepted. Upstream's controller (pkg/controller/deployment) does not even wait for its own cache. */
function surplusSurge({ old, object: set }: Write<ReplicaSet>, history: History): ReplicaSet[] {
  const deployment = history.ownerOf(api.deployments, set);
  if (deployment === undefined || set.spec.replicas! <= (old?.spec.replicas ?? 0)) return [];
  const limit = largest(
    history,
    deployment,
    ({ spec }) => spec.replicas! + Number(spec.strategy?.rollingUpdate?.maxSurge ?? 0),
  );
  const sets = history.ownedBy(replicaSets, deployment);
  if (sets.some((one) => history.writesOf(one).at(-1)?.request?.fate === 'late')) return [];
  return sum(sets.map(({ spec }) => spec.replicas)) > limit ? sets : [];
}

/**
 * A deleted Job may be repeated by a controller that cannot know of it. "Job creation" on the page CronJob of the
 * Kubernetes documentation promises only about one Job for each time.
 */
function repeatedJob({ old, object: job, writer }: Write<Job>, history: History): KubeObject[] {
  if (old !== undefined || ownerUid(job) === undefined) return [];
  const elected = history.writes.findLast((one) => one.object.kind === 'Lease' && one.writer === writer)!;
  const known = creationsOf(job, history).filter(({ atMs, request }) => atMs > elected.atMs && !request?.fate);
  return above(1, known).map(({ object }) => object);
}

function concurrentJobs({ old, object: job }: Write<Job>, history: History): Job[] {
  const cronJob = history.ownerOf(api.cronJobs, job);
  if (old !== undefined || cronJob?.spec.concurrencyPolicy !== 'Forbid') return [];
  const running = history.ownedBy(jobs, cronJob).filter((one) => !isFinished(one) && !isLeaving(one));
  return above(1, running);
}

function collectedTooEarly({ object, isRemoval }: Write<api.ConfigMap>, history: History): KubeObject[] {
  const { namespace, ownerReferences } = object.metadata;
  const home = history.get(api.namespaces, namespace);
  if (!isRemoval || home === undefined || isLeaving(home)) return [];
  const owner = history.all().find(({ metadata }) => metadata.uid === ownerReferences?.[0]?.uid);
  return owner === undefined || isLeaving(owner) ? [] : [object, owner];
}

function lostVolume({ object: volume }: Write<api.PersistentVolume>, history: History): KubeObject[] {
  const claim = history
    .list(api.persistentVolumeClaims)
    .find(({ metadata }) => metadata.uid === volume.spec.claimRef?.uid);
  const isGivenUp =
    history.get(api.persistentVolumes, volume.metadata.name) === undefined || volume.status?.phase === 'Released';
  return isGivenUp && claim?.status?.phase === 'Bound' && claim.spec.volumeName === volume.metadata.name
    ? [volume, claim]
    : [];
}
