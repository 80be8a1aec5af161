import type { HorizontalPodAutoscaler, LimitRangeItem, Pod, Resource } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { customResource } from '@wherry/client';
import type { Autoscaler, WorkloadReference } from './autoscaler.ts';

/** A built-in object that controls pods, directly or through other objects. */
export interface Workload extends KubeObject {
  readonly spec?: { readonly replicas?: number | undefined } | undefined;
  readonly status?: { readonly desiredNumberScheduled?: number | undefined } | undefined;
}

/** The objects of one namespace. */
export interface NamespaceView {
  readonly autoscalers: readonly Autoscaler[];
  readonly horizontalAutoscalers: readonly HorizontalPodAutoscaler[];
  readonly limits: readonly LimitRangeItem[];
  workload(reference: WorkloadReference): Workload | undefined;
}

export const workloadResources = Object.entries({
  CronJob: 'batch',
  DaemonSet: 'apps',
  Deployment: 'apps',
  Job: 'batch',
  ReplicaSet: 'apps',
  ReplicationController: '',
  StatefulSet: 'apps',
}).map(([kind, group]) => builtInResource<Workload>(group, 'v1', kind));

/** Manifests name built-in workloads with any of these groups. Upstream reads only their kind. */
const builtInGroups = new Set(['', 'apps', 'batch', 'extensions']);
/** Owner references can form a cycle. */
export const maxOwners = 5;

/**
 * Describes a resource without its schema. The schemas of all kinds take several MB, also in the metrics-server, whose
 * bundle contains this program.
 */
export function builtInResource<T extends KubeObject>(
  group: string,
  version: string,
  kind: string,
  namespaced = true,
): Resource<T> {
  return customResource<T>({ group, version, kind, plural: `${kind.toLowerCase()}s`, namespaced });
}

export function isBuiltIn(reference: WorkloadReference): boolean {
  return builtInGroups.has(groupOf(reference));
}

export function workloadResourceOf(reference: WorkloadReference): Resource<Workload> | undefined {
  return isBuiltIn(reference) ? workloadResources.find(({ kind }) => kind === reference.kind) : undefined;
}

/** Returns a text that is equal for all references to one workload in a namespace. */
export function workloadKey(reference: WorkloadReference): string {
  return `${isBuiltIn(reference) ? '' : groupOf(reference)}/${reference.kind}/${reference.name}`;
}

/** Returns the controller of an object, the controller of that one, and so on, up to the first custom resource. */
export function ownersOf(object: KubeObject | undefined, view: NamespaceView): WorkloadReference[] {
  const owners: WorkloadReference[] = [];
  for (let owner = controllerOf(object); owner && owners.length < maxOwners; owner = controllerOf(view.workload(owner)))
    owners.push(owner);
  return owners;
}

/** Returns the pods by the key of each of their owners. */
export function groupByOwners(pods: readonly Pod[], view: NamespaceView): Map<string, Pod[]> {
  const groups = new Map<string, Pod[]>();
  for (const pod of pods)
    for (const key of new Set(ownersOf(pod, view).map(workloadKey))) {
      if (!groups.has(key)) groups.set(key, []);
      groups.get(key)?.push(pod);
    }
  return groups;
}

function groupOf({ apiVersion = '' }: WorkloadReference): string {
  return apiVersion.slice(0, Math.max(0, apiVersion.indexOf('/')));
}
