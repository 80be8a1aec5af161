import { samePodTemplate, type Deployment, type PodTemplateSpec, type ReplicaSet } from '@wherry/api';
import { ascending } from '@wherry/basics/compare';

export const templateHashLabel = 'pod-template-hash';

/** Returns the oldest ReplicaSet with the current template of the Deployment. */
export function findNewReplicaSet(deployment: Deployment, sets: readonly ReplicaSet[]): ReplicaSet | undefined {
  const wanted = withoutHash(deployment.spec.template);
  return sets.toSorted(byCreation).find((set) => samePodTemplate(withoutHash(set.spec.template), wanted));
}

export function hasDeploymentTemplate(deployment: Deployment, set: ReplicaSet): boolean {
  return samePodTemplate(withoutHash(set.spec.template), withoutHash(deployment.spec.template));
}

/** Sorts ReplicaSets by age, with the oldest first. */
export function byCreation(a: ReplicaSet, b: ReplicaSet): number {
  return (
    compareText(a.metadata.creationTimestamp, b.metadata.creationTimestamp) ||
    compareText(a.metadata.name, b.metadata.name)
  );
}
/** Sorts ReplicaSets by replicas, with the largest first. Of equal ones, the newest is first. */
export function bySizeNewer(a: ReplicaSet, b: ReplicaSet): number {
  return specReplicas(b) - specReplicas(a) || byCreation(b, a);
}
/** Sorts ReplicaSets by replicas, with the largest first. Of equal ones, the oldest is first. */
export function bySizeOlder(a: ReplicaSet, b: ReplicaSet): number {
  return specReplicas(b) - specReplicas(a) || byCreation(a, b);
}

export function specReplicas(set: ReplicaSet): number {
  return set.spec.replicas ?? 1;
}
export function hasReplicas(set: ReplicaSet): boolean {
  return specReplicas(set) > 0;
}
export function sumReplicas(sets: readonly ReplicaSet[]): number {
  return sum(sets, specReplicas);
}
export function sumStatusReplicas(
  sets: readonly ReplicaSet[],
  count: 'replicas' | 'readyReplicas' | 'availableReplicas' | 'terminatingReplicas',
): number {
  return sum(sets, (set) => set.status?.[count] ?? 0);
}

function sum(sets: readonly ReplicaSet[], value: (set: ReplicaSet) => number): number {
  return sets.reduce((total, set) => total + value(set), 0);
}

function withoutHash(template: PodTemplateSpec | undefined): PodTemplateSpec | undefined {
  if (template?.metadata?.labels?.[templateHashLabel] === undefined) return template;
  const { [templateHashLabel]: _, ...labels } = template.metadata.labels;
  return { ...template, metadata: { ...template.metadata, labels } };
}

function compareText(a = '', b = ''): number {
  return ascending(a, b);
}
