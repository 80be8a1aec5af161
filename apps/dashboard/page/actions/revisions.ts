import type { ControllerRevision, Deployment, PodTemplateSpec, ReplicaSet } from '@wherry/api';

/** A former state of a Deployment, StatefulSet or DaemonSet. */
export interface Revision {
  readonly number: number;
  readonly isCurrent: boolean;
  readonly createdAt: string;
  readonly changeCause: string;
  readonly images: readonly string[];
  readonly rollback: RollbackPatch;
}

export interface RollbackPatch {
  readonly contentType: string;
  readonly body: unknown;
}

type Workload = { readonly metadata: { readonly uid?: string | undefined } };

const revisionAnnotation = 'deployment.kubernetes.io/revision';
const changeCauseAnnotation = 'kubernetes.io/change-cause';
/** Annotations that describe the Deployment and not its pod template. A rollback does not change them. */
const deploymentAnnotations = new Set([
  'kubectl.kubernetes.io/last-applied-configuration',
  revisionAnnotation,
  'deployment.kubernetes.io/revision-history',
  'deployment.kubernetes.io/desired-replicas',
  'deployment.kubernetes.io/max-replicas',
  'deprecated.deployment.rollback.to',
]);

export function revisionNumber(stored: ReplicaSet | ControllerRevision): number {
  return Number('revision' in stored ? stored.revision : (stored.metadata.annotations?.[revisionAnnotation] ?? 0));
}

/** Returns the revisions of a Deployment, newest first. Its ReplicaSets store them. */
export function deploymentRevisions(deployment: Deployment, replicaSets: readonly ReplicaSet[]): Revision[] {
  const revisions = replicaSets
    .filter((replicaSet) => isControlledBy(replicaSet, deployment))
    .map((replicaSet) => ({
      number: revisionNumber(replicaSet),
      template: templateOf(replicaSet),
      source: replicaSet,
      rollback: {
        contentType: 'application/json-patch+json',
        body: [
          { op: 'replace', path: '/spec/template', value: templateOf(replicaSet) },
          { op: 'add', path: '/metadata/annotations', value: annotationsAfterRollback(deployment, replicaSet) },
        ],
      },
    }));
  return describeRevisions(revisions);
}

/** Returns the revisions of a StatefulSet or DaemonSet, newest first. ControllerRevisions store them. */
export function storedRevisions(owner: Workload, controllerRevisions: readonly ControllerRevision[]): Revision[] {
  const revisions = controllerRevisions
    .filter((revision) => isControlledBy(revision, owner))
    .map((revision) => ({
      number: revisionNumber(revision),
      template: (revision.data as { spec?: { template?: PodTemplateSpec } } | undefined)?.spec?.template,
      source: revision,
      rollback: { contentType: 'application/strategic-merge-patch+json', body: revision.data },
    }));
  return describeRevisions(revisions);
}

interface FoundRevision {
  readonly number: number;
  readonly template: PodTemplateSpec | undefined;
  readonly source: ReplicaSet | ControllerRevision;
  readonly rollback: RollbackPatch;
}

function describeRevisions(found: readonly FoundRevision[]): Revision[] {
  return found
    .filter(({ number }) => number > 0)
    .toSorted((a, b) => b.number - a.number)
    .map(({ number, template, source, rollback }, index) => ({
      number,
      isCurrent: index === 0,
      createdAt: source.metadata.creationTimestamp ?? '',
      changeCause: source.metadata.annotations?.[changeCauseAnnotation] ?? '',
      images: (template?.spec?.containers ?? []).map((container) => container.image ?? ''),
      rollback,
    }));
}

function isControlledBy({ metadata }: ReplicaSet | ControllerRevision, owner: Workload): boolean {
  return metadata.ownerReferences?.some(({ uid, controller }) => uid === owner.metadata.uid && controller) ?? false;
}

/** Returns the pod template without the label `pod-template-hash`, which the Deployment has added. */
function templateOf({ spec }: ReplicaSet): PodTemplateSpec {
  const template = (spec?.template ?? {}) as PodTemplateSpec;
  const { 'pod-template-hash': _, ...labels } = template.metadata?.labels ?? {};
  return { ...template, metadata: { ...template.metadata, labels } } as PodTemplateSpec;
}

function annotationsAfterRollback(deployment: Deployment, replicaSet: ReplicaSet): Record<string, string> {
  const kept = Object.entries(deployment.metadata.annotations ?? {}).filter(([key]) => deploymentAnnotations.has(key));
  const restored = Object.entries(replicaSet.metadata.annotations ?? {}).filter(
    ([key]) => !deploymentAnnotations.has(key),
  );
  return Object.fromEntries([...kept, ...restored]);
}
