import type { Deployment, ReplicaSet } from '@wherry/api';
import { maxInt32, maxPods } from './bounds.ts';
import { parseRevision } from '../controller-revision/revision-number.ts';

export const revisionAnnotation = 'deployment.kubernetes.io/revision';
const historyAnnotation = 'deployment.kubernetes.io/revision-history';
const desiredAnnotation = 'deployment.kubernetes.io/desired-replicas';
const maxAnnotation = 'deployment.kubernetes.io/max-replicas';
const ownAnnotations = new Set([
  'kubectl.kubernetes.io/last-applied-configuration',
  'deprecated.deployment.rollback.to',
  revisionAnnotation,
  historyAnnotation,
  desiredAnnotation,
  maxAnnotation,
]);
const maxHistoryLength = 2000;

export type Annotations = Record<string, string>;

/** Returns the revision number of a Deployment or ReplicaSet, or 0 if it has no revision annotation. */
export function revisionOf(object: { metadata: { annotations?: Annotations | undefined } }): bigint {
  return parseRevision(object.metadata.annotations?.[revisionAnnotation]);
}
export function desiredReplicas(set: ReplicaSet): number | undefined {
  return integer(set.metadata.annotations?.[desiredAnnotation]);
}
export function maxReplicas(set: ReplicaSet): number | undefined {
  return integer(set.metadata.annotations?.[maxAnnotation]);
}

/** Adds the annotations desired-replicas and max-replicas, which proportional scaling needs. */
export function withReplicasAnnotations(annotations: Annotations | undefined, deployment: Deployment): Annotations {
  const replicas = deployment.spec.replicas ?? 1;
  return {
    ...annotations,
    [desiredAnnotation]: String(replicas),
    [maxAnnotation]: String(maxPods(deployment)),
  };
}

/**
 * Returns the annotations of the new ReplicaSet: those of the Deployment, the revision number, and the earlier revision
 * numbers.
 */
export function newReplicaSetAnnotations(
  deployment: Deployment,
  old: Annotations | undefined,
  newRevision: bigint,
): Annotations {
  const result: Annotations = { ...old };
  for (const [name, value] of Object.entries(deployment.metadata.annotations ?? {})) {
    if (!ownAnnotations.has(name)) result[name] = value;
  }
  const oldRevision = result[revisionAnnotation];
  if (parseRevision(oldRevision) < newRevision) {
    result[revisionAnnotation] = String(newRevision);
    if (oldRevision !== undefined) result[historyAnnotation] = history(result[historyAnnotation], oldRevision);
  }
  return result;
}

function history(text: string | undefined, revision: string): string {
  if (text === undefined || text === '') return revision;
  const all = `${text},${revision}`;
  if (all.length <= maxHistoryLength) return all;
  const comma = all.indexOf(',', all.length - maxHistoryLength - 1);
  return comma === -1 ? '' : all.slice(comma + 1);
}

/** Parses a number of replicas. */
function integer(text: string | undefined): number | undefined {
  return text !== undefined && /^\d+$/.test(text) && Number(text) <= maxInt32 ? Number(text) : undefined;
}
