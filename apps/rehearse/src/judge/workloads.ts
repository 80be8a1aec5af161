import { isPodActive, pods, type DaemonSet, type Deployment, type Job, type Pod } from '@wherry/api';
import { deepEqual, type KubeObject } from '@wherry/apimachinery';
import { keyOf, refOf, type ObjectRef } from '@wherry/diagnosis';
import { hasRun } from '../changes/cron-jobs.ts';
import type { PodRecord } from '../changes/pod-history.ts';
import { measure, measureRun, type Measure, type Span } from './measure.ts';
import type { Played, Subject } from './played.ts';
import { sharedClaimsOn } from './volumes.ts';

const workloadKinds = new Set([
  'Deployment',
  'StatefulSet',
  'DaemonSet',
  'ReplicaSet',
  'ReplicationController',
  'Job',
  'Pod',
]);

/** Returns the workloads that served before the change, or that the manifest changes. */
export function judgeWorkloads(played: Played): Subject[] {
  const { after, baseline, manifest } = played;
  const real = baseline.original.objects;
  const refs = new Map<string, ObjectRef>();
  const register = (ref: ObjectRef): string => {
    refs.set(keyOf(ref), ref);
    return keyOf(ref);
  };
  // A rollout may delete the ReplicaSet of an old pod.
  const records = Map.groupBy(played.records, ({ pod, isNew }) => register((isNew ? after : real).workloadOf(pod)));
  const withoutNode = after.list(pods).filter((pod) => !pod.spec.nodeName && isPodActive(pod));
  const pending = Map.groupBy(withoutNode, (pod) => keyOf(after.workloadOf(pod)));
  const applied = new Set(
    manifest.filter(({ kind = '' }) => workloadKinds.has(kind)).map((one) => register(refOf(one))),
  );
  const subjects = [...refs].flatMap(([key, object]): Subject[] => {
    const own = records.get(key) ?? [];
    const isChanged = applied.has(key) && hasChanged(played, object);
    if (!isChanged && !own.some(servedBefore)) return [];
    const newPods = [...own.filter(({ isNew }) => isNew).map(({ pod }) => pod), ...(pending.get(key) ?? [])];
    const result = isChanged ? measureChanged(played, after.find(object)!, own) : measureUnchanged(played, object, own);
    return [{ object, measure: result, records: own, newPods, isChanged }];
  });
  return [...subjects, ...judgeCronJobs(played)];
}

export function servedBefore({ spans }: PodRecord): boolean {
  return spans[0]?.fromMs === -Infinity;
}

/** The API calls a pod ready for some time after the loss of its node, and for ever after the loss of its NFS server. */
export function spansOf(played: Played, records: readonly PodRecord[]): Span[] {
  return records.filter(({ pod }) => !isCutOff(played, pod)).flatMap(({ spans }) => spans);
}

export function hasChanged({ action, baseline, after }: Played, ref: ObjectRef): boolean {
  const specOf = (object: KubeObject | undefined): unknown => JSON.parse(JSON.stringify((object as Pod)?.spec ?? null));
  const now = after.find(ref);
  return (
    action === 'apply' && now !== undefined && !deepEqual(specOf(baseline.original.objects.find(ref)), specOf(now))
  );
}

export function isCutOff({ after, lostNodes }: Played, pod: Pod): boolean {
  return lostNodes.includes(pod.spec.nodeName ?? '') || sharedClaimsOn(after, pod, lostNodes).length > 0;
}

function measureUnchanged(played: Played, { kind }: ObjectRef, records: readonly PodRecord[]): Measure {
  const serving = records.filter(servedBefore);
  // These pods serve their own node, so a lost node needs none.
  const isPerNode = kind === 'DaemonSet' || kind === 'StaticPod';
  const wanted = serving.filter(({ pod }) => !isPerNode || !played.lostNodes.includes(pod.spec.nodeName ?? '')).length;
  return measure(spansOf(played, records), { before: serving.length, wanted });
}

function measureChanged(played: Played, workload: KubeObject, records: readonly PodRecord[]): Measure {
  const { kind, spec, status } = workload as Deployment & DaemonSet & Job;
  const before = records.filter(servedBefore).length;
  if (kind === 'Job' && before === 0) return measureRun(Boolean(status?.succeeded || spec.suspend));
  const wanted = kind === 'DaemonSet' ? (status?.desiredNumberScheduled ?? 0) : (spec.replicas ?? 1);
  return measure(spansOf(played, records), { before, wanted, isRolloutStuck: hasOldPods(workload) });
}

/** Only these kinds start new pods first, and so can be stuck with all their pods. */
function hasOldPods(workload: KubeObject): boolean {
  const { kind, spec, status } = workload as Deployment & DaemonSet;
  if (kind === 'Deployment') return !spec.paused && (status?.updatedReplicas ?? 0) < (status?.replicas ?? 0);
  if (kind !== 'DaemonSet' || spec.updateStrategy?.type === 'OnDelete') return false;
  return (status?.updatedNumberScheduled ?? 0) < (status?.desiredNumberScheduled ?? 0);
}

function judgeCronJobs(played: Played): Subject[] {
  const { baseline, isApiAway } = played;
  return [...(isApiAway ? baseline.cronJobs : played.cronJobs)].flatMap(([key, run]): Subject[] => {
    const { object, pod } = run;
    const isChanged = hasChanged(played, object);
    if (!isChanged && !hasRun(baseline.cronJobs.get(key))) return [];
    const newPods = pod === undefined || isApiAway ? [] : [pod];
    const succeeds = hasRun(run) && newPods.some((one) => !isCutOff(played, one));
    return [{ object, measure: measureRun(succeeds), records: [], newPods, isChanged }];
  });
}
