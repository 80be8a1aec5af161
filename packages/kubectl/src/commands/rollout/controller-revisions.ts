import type { ControllerRevision, PodTemplateSpec } from '@wherry/api';
import { CliError } from '@wherry/command-line';
import { fieldAt, type Unstructured } from '../../resources/unstructured.ts';

/** Revision of a DaemonSet or StatefulSet, which is stored as a ControllerRevision. */
export interface ControllerRevisionInfo {
  /** A bigint above 2^53. */
  readonly revision: number | bigint;
  readonly changeCause: string;
  readonly object: ControllerRevision;
}

/** Returns the revisions of an object, oldest first. */
export function controllerRevisionsOf(
  owner: Unstructured,
  all: readonly ControllerRevision[],
): ControllerRevisionInfo[] {
  return all
    .filter((r) => r.metadata.ownerReferences?.some((o) => o.uid === owner.metadata.uid && o.controller))
    .map((object) => ({
      object,
      revision: object.revision,
      changeCause: object.metadata.annotations?.['kubernetes.io/change-cause'] || '<none>',
    }))
    .toSorted((a, b) => Number(BigInt(a.revision) - BigInt(b.revision)));
}

export function podTemplateOfRevision({ object }: ControllerRevisionInfo): PodTemplateSpec {
  const { $patch: _, ...template } = (fieldAt(object, 'data', 'spec', 'template') ?? {}) as { $patch?: string };
  return template as unknown as PodTemplateSpec;
}

/** Returns the revision for `rollout undo`: the requested one, or the one before the newest. */
export function controllerRevisionForUndo(
  revisions: readonly ControllerRevisionInfo[],
  revision: number,
): ControllerRevisionInfo {
  if (revision > 0) {
    const found = revisions.find((r) => r.revision === revision);
    if (!found) throw new CliError(`unable to find specified revision ${revision} in history`);
    return found;
  }
  const previous = revisions.at(-2);
  if (!previous) throw new CliError('no last revision to roll back to');
  return previous;
}
