import type { Job, Pod, ReplicaSet } from '@wherry/api';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { revisionNumber } from '../../../actions/revisions.ts';
import { lookOf, type PodLook } from '../../model/pod-look.ts';
import type { PodMark } from '../../model/pod-marks.ts';
import { podState } from '../../source/node-info.ts';
import { byName, itemOf, type ApplicationObjects, type Item } from './objects.ts';

type Labels = Readonly<Record<string, string>>;

export interface PodItem extends Item {
  readonly look: PodLook;
  readonly mark: PodMark | undefined;
  readonly address: string | undefined;
  readonly node: string | undefined;
}

/** The pods of one direct owner: a ReplicaSet of a Deployment, a Job of a CronJob, or the workload itself. */
export interface PodSet extends Item {
  /** Set only while a Deployment has several ReplicaSets with pods. */
  readonly version?: 'new' | 'old' | undefined;
  readonly pods: readonly PodItem[];
}

/** A controller with its pods, or one pod that has no controller. */
export interface Workload extends Item {
  /** Such as "2/3 ready". */
  readonly summary: string;
  readonly sets: readonly PodSet[];
  /** The labels of the template, or of the first pod. */
  readonly labels: Labels | undefined;
}

interface Draft extends Item {
  readonly summary?: string;
  readonly labels: Labels | undefined;
  readonly sets: Map<string, Item & { readonly revision: number; readonly pods: PodItem[] }>;
}

/** Sorts the pods into their workloads. The owners that pods name are also shown if the user may not list them. */
export function findWorkloads(objects: ApplicationObjects, marks: ReadonlyMap<string, PodMark>): Workload[] {
  const drafts = new Map(declaredWorkloads(objects).map((draft) => [draft.id, draft]));
  const owners = new Map<string, ReplicaSet | Job>();
  for (const one of objects.replicaSets ?? []) owners.set(itemOf('ReplicaSet', one.metadata).id, one);
  for (const one of objects.jobs ?? []) owners.set(itemOf('Job', one.metadata).id, one);
  const podsOf = (set: Item, labels: Labels | undefined): PodItem[] => {
    const owner = owners.get(set.id);
    const top = (owner && controllerItemOf(owner)) ?? set;
    const draft: Draft = drafts.get(top.id) ?? { ...top, labels, sets: new Map() };
    drafts.set(top.id, draft);
    const revision = owner && set.kind === 'ReplicaSet' ? revisionNumber(owner as ReplicaSet) : 0;
    if (!draft.sets.has(set.id)) draft.sets.set(set.id, { ...set, revision, pods: [] });
    return draft.sets.get(set.id)!.pods;
  };
  // A ReplicaSet that cannot create its pods must be visible, too.
  for (const { metadata, spec } of objects.replicaSets ?? []) {
    if ((spec?.replicas ?? 0) > 0) podsOf(itemOf('ReplicaSet', metadata), spec?.template?.metadata?.labels);
  }
  for (const pod of objects.pods ?? []) {
    const item = podItemOf(pod, marks.get(pod.metadata.uid ?? ''));
    podsOf(controllerItemOf(pod) ?? itemOf('Pod', pod.metadata), pod.metadata.labels).push(item);
  }
  return Array.from(drafts.values(), finish).sort(byName);
}

function declaredWorkloads(objects: ApplicationObjects): Draft[] {
  const { deployments = [], statefulSets = [], daemonSets = [], jobs = [] } = objects;
  type Declared = (typeof deployments | typeof statefulSets | typeof daemonSets | typeof jobs)[number];
  const draft = (kind: string, { metadata, spec }: Declared, summary: string): Draft => {
    return { ...itemOf(kind, metadata), summary, labels: spec?.template.metadata?.labels, sets: new Map() };
  };
  const ready = (count = 0, wanted = 0): string => `${count}/${wanted} ready`;
  return [
    ...deployments.map((one) => draft('Deployment', one, ready(one.status?.readyReplicas, one.spec?.replicas))),
    ...statefulSets.map((one) => draft('StatefulSet', one, ready(one.status?.readyReplicas, one.spec?.replicas))),
    ...daemonSets.map((one) =>
      draft('DaemonSet', one, ready(one.status?.numberReady, one.status?.desiredNumberScheduled)),
    ),
    ...jobs
      .filter((one) => controllerOf(one) === undefined)
      .map((one) => draft('Job', one, `${one.status?.succeeded ?? 0}/${one.spec?.completions ?? 1} completed`)),
  ];
}

function finish(draft: Draft): Workload {
  // The names of a CronJob's Jobs end with their time, so the newest set is first for both kinds.
  const sorted = [...draft.sets.values()].sort((a, b) => b.revision - a.revision || byName(b, a));
  const isRollout = draft.kind === 'Deployment' && sorted.length > 1;
  const sets = sorted.map((set, index): PodSet => {
    const version = index === 0 ? 'new' : 'old';
    return { ...set, version: isRollout ? version : undefined, pods: set.pods.sort(byName) };
  });
  return { ...draft, summary: draft.summary ?? '', sets };
}

function controllerItemOf(object: Pod | ReplicaSet | Job): Item | undefined {
  const owner = controllerOf(object);
  return owner && itemOf(owner.kind, { namespace: object.metadata.namespace, name: owner.name });
}

function podItemOf(pod: Pod, mark: PodMark | undefined): PodItem {
  const look = lookOf({ ...podState(pod), mark });
  return { ...itemOf('Pod', pod.metadata), look, mark, address: pod.status?.podIP, node: pod.spec.nodeName };
}
