import { jsonInteger } from '@wherry/apimachinery';
import type { Deployment, ReplicaSet } from '@wherry/api';
import { CliError, alignColumns, plainLayout } from '@wherry/command-line';

const revisionAnnotation = 'deployment.kubernetes.io/revision';

export interface DeploymentRevision {
  /** A bigint above 2^53. */
  readonly revision: number | bigint;
  readonly replicaSet: ReplicaSet;
  readonly changeCause: string;
}

/** Returns the revisions of a Deployment from its ReplicaSets, oldest first. */
export function deploymentRevisionsOf(
  deployment: Deployment,
  replicaSets: readonly ReplicaSet[],
): DeploymentRevision[] {
  return replicaSets
    .filter((rs) => rs.metadata.ownerReferences?.some((o) => o.uid === deployment.metadata.uid && o.controller))
    .map((replicaSet) => ({
      replicaSet,
      revision: parseRevision(replicaSet.metadata.annotations?.[revisionAnnotation]),
      changeCause: replicaSet.metadata.annotations?.['kubernetes.io/change-cause'] || '<none>',
    }))
    .filter((r) => r.revision > 0)
    .toSorted((a, b) => Number(BigInt(a.revision) - BigInt(b.revision)));
}

function parseRevision(text = ''): number | bigint {
  return /^\d{1,19}$/.test(text) ? jsonInteger(BigInt(text)) : 0;
}

export function formatRolloutHistory(
  revisions: readonly Pick<DeploymentRevision, 'revision' | 'changeCause'>[],
): string {
  if (revisions.length === 0) return 'No rollout history found.\n';
  const lines = revisions.map((r) => `${r.revision}\t${r.changeCause}`);
  return `${alignColumns(['REVISION\tCHANGE-CAUSE', ...lines].join('\n'), plainLayout)}\n\n`;
}

export function requireDeploymentRevision(
  revisions: readonly DeploymentRevision[],
  revision: number,
): DeploymentRevision {
  const found = revisions.find((r) => r.revision === revision);
  if (!found) throw new CliError(`unable to find the specified revision`);
  return found;
}

/** Returns the revision for `rollout undo`: the requested one, or the one before the newest. */
export function deploymentRevisionForUndo(
  deployment: Deployment,
  revisions: readonly DeploymentRevision[],
  revision: number,
): DeploymentRevision {
  const { name } = deployment.metadata;
  if (revision > 0) {
    const found = revisions.find((r) => r.revision === revision);
    if (!found) throw new CliError(`unable to find specified revision ${revision} in history`);
    return found;
  }
  const previous = revisions.at(-2);
  if (!previous) throw new CliError(`no rollout history found for deployment ${JSON.stringify(name)}`);
  return previous;
}

const controllerAnnotations = new Set([
  'kubectl.kubernetes.io/last-applied-configuration',
  revisionAnnotation,
  'deployment.kubernetes.io/revision-history',
  'deployment.kubernetes.io/desired-replicas',
  'deployment.kubernetes.io/max-replicas',
  'deprecated.deployment.rollback.to',
]);

/**
 * Returns the annotations of a Deployment after a rollback: the annotations of the ReplicaSet, except those that the
 * controller or `apply` maintains, which do not change.
 */
export function annotationsAfterUndo(deployment: Deployment, replicaSet: ReplicaSet): Record<string, string> {
  const ownAnnotations = Object.entries(deployment.metadata.annotations ?? {}).filter(([key]) =>
    controllerAnnotations.has(key),
  );
  const restored = Object.entries(replicaSet.metadata.annotations ?? {}).filter(
    ([key]) => !controllerAnnotations.has(key),
  );
  return Object.fromEntries([...ownAnnotations, ...restored]);
}
