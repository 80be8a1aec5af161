import { exactInteger, jsonInteger, type ObjectMeta } from '@wherry/apimachinery';
import {
  podTemplateHash,
  samePodTemplate,
  type ControllerRevision,
  type DaemonSet,
  type PodTemplateSpec,
  type Resource,
  type StatefulSet,
} from '@wherry/api';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { controllerRef } from '../ownership/controller-ref.ts';
import type { CreateStep, DeleteStep, PatchStep } from '../runner/plan.ts';
import { compareRevisions, nextRevision } from './revision-number.ts';

/** The kinds whose earlier templates are stored in ControllerRevisions. */
export type RevisionedWorkload = DaemonSet | StatefulSet;

/** The existing ControllerRevisions of a set. */
export interface ExistingRevisions {
  readonly revisions: readonly ControllerRevision[];
  /** The patches that adopt or release ControllerRevisions. */
  readonly claims: readonly PatchStep[];
  /** The existing ControllerRevision, if a creation failed because its name was already in use. */
  readonly taken: ControllerRevision | undefined;
}

export interface RevisionHistory {
  /** All revisions, including the newest. The oldest is first. */
  readonly revisions: readonly ControllerRevision[];
  /** The revision of the current template. It may not exist yet. */
  readonly newest: ControllerRevision;
  readonly collisionCount: number;
  readonly create: readonly CreateStep[];
  readonly patch: readonly PatchStep[];
}

const revisionsName = 'controllerrevisions.apps';

/**
 * Returns the revisions of a DaemonSet or StatefulSet, and the writes that are needed so that the newest revision
 * contains the current template. After a rollback, the revision with the earlier template gets the newest number.
 */
export function revisionHistoryOf(
  set: RevisionedWorkload,
  resource: Resource,
  hashLabel: string,
  kept: ExistingRevisions,
): RevisionHistory {
  const known = kept.revisions.toSorted(byRevision);
  const collisionCount = (set.status?.collisionCount ?? 0) + (isNameTaken(set, kept.taken) ? 1 : 0);
  const last = known.at(-1);
  // Above 2^53 this is a bigint, which is only written to JSON.
  const revision = jsonInteger(nextRevision(last === undefined ? 0n : exactInteger(last, 'revision'))) as number;
  const same = known.findLast((one) => revisionHasTemplate(one, set.spec.template));
  if (same === undefined) {
    const newest = newRevision(set, resource, hashLabel, revision);
    const create = [{ resource: revisionsName, object: newest }];
    return { revisions: [...known, newest], newest, collisionCount, create, patch: kept.claims };
  }
  if (same === last) return { revisions: known, newest: same, collisionCount, create: [], patch: kept.claims };
  const { namespace, name, uid } = same.metadata;
  const renumber: PatchStep = {
    resource: revisionsName,
    namespace,
    name,
    uid,
    type: 'merge',
    patch: { metadata: { uid }, revision },
  };
  return { revisions: known, newest: same, collisionCount, create: [], patch: [...kept.claims, renumber] };
}

/**
 * Returns the deletions of the oldest revisions above revisionHistoryLimit. Revisions in use do not count and are kept.
 */
export function expiredRevisions(
  set: RevisionedWorkload,
  history: RevisionHistory,
  isUsed: (revision: ControllerRevision) => boolean,
): DeleteStep[] {
  const limit = set.spec.revisionHistoryLimit ?? 10;
  const unused = history.revisions.filter((revision) => revision !== history.newest && !isUsed(revision));
  if (limit < 0 || unused.length <= limit) return [];
  return unused.slice(0, unused.length - limit).map(({ metadata: { namespace, name, uid } }) => {
    return { resource: revisionsName, namespace, name, uid };
  });
}

/**
 * Returns the pod template of a revision. The revision contains it as a patch, which kubectl applies for a rollback.
 */
export function revisionTemplate({ data }: ControllerRevision): PodTemplateSpec | undefined {
  const template = (data as { spec?: { template?: PodTemplateSpec & { $patch?: string } } } | undefined)?.spec
    ?.template;
  if (template === undefined) return undefined;
  const { $patch: _, ...rest } = template;
  return rest;
}

export function revisionHasTemplate(revision: ControllerRevision, template: PodTemplateSpec): boolean {
  return samePodTemplate(revisionTemplate(revision), template);
}

/**
 * Creates the revision of the current template. Its name contains a hash of the template, which prevents duplicates.
 */
function newRevision(
  set: RevisionedWorkload,
  resource: Resource,
  hashLabel: string,
  revision: number,
): ControllerRevision {
  const { template } = set.spec;
  const { name, namespace, annotations } = set.metadata;
  const hash = podTemplateHash(template, set.status?.collisionCount ?? 0);
  return {
    metadata: {
      name: `${name.slice(0, 223)}-${hash}`,
      namespace,
      labels: { ...template.metadata?.labels, [hashLabel]: hash },
      annotations,
      ownerReferences: [controllerRef(set, resource)],
    } as ObjectMeta,
    data: sorted({ spec: { template: { ...template, $patch: 'replace' } } }),
    revision,
  };
}

/** Sorts the keys of objects, because kubectl compares the bytes of revisions. */
function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1));
  const fields = Object.fromEntries(entries.map(([key, inner]) => [key, sorted(inner)]));
  // The first spread sets the order. The second copies the exact values of large integers, whose key is a symbol.
  return { ...fields, ...value, ...fields };
}

/**
 * Whether the existing revision with the wanted name belongs to another set or has another template. Otherwise, it is
 * the wanted revision, and only the cache does not have it yet.
 */
function isNameTaken(set: RevisionedWorkload, taken: ControllerRevision | undefined): boolean {
  if (taken === undefined) return false;
  return controllerOf(taken)?.uid !== set.metadata.uid || !revisionHasTemplate(taken, set.spec.template);
}

function byRevision(a: ControllerRevision, b: ControllerRevision): number {
  const age = ({ metadata }: ControllerRevision): string => `${metadata.creationTimestamp ?? ''} ${metadata.name}`;
  return compareRevisions(exactInteger(a, 'revision'), exactInteger(b, 'revision')) || (age(a) < age(b) ? -1 : 1);
}
