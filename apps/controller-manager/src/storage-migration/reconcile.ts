import { formatGroupResource, type KubeList, type KubeObject } from '@wherry/apimachinery';
import {
  getCondition,
  hasMigrationCondition,
  type CustomResourceDefinition,
  type StorageVersionMigration,
} from '@wherry/api';
import { keyOf } from '@wherry/client';
import type { Plan, StepFailure } from '../runner/plan.ts';
import { isMarked, markFailed, markRunning, markSucceeded } from './definition.ts';
import { finalStatus, runningStatus } from './status.ts';

export interface MigrationView {
  /** The definition of the resource, if it is a custom one. */
  readonly definition: CustomResourceDefinition | undefined;
  /** Missing if the migration that has marked the definition has failed or is deleted. */
  readonly work?: Work;
}

interface Work {
  readonly migration: StorageVersionMigration;
  readonly position: Position | undefined;
  readonly target: Target;
  readonly failure: StepFailure | undefined;
}

/** The migrated resource. An `unreadable` one is tried again; an `unsupported` one ends the migration. */
export type Target =
  | ListedTarget
  | { readonly state: 'missing' }
  | { readonly state: 'unreadable'; readonly message: string }
  | { readonly state: 'unsupported'; readonly message: string };

interface ListedTarget {
  readonly state: 'listed';
  readonly version: string;
  readonly page: KubeList<KubeObject>;
}

/**
 * The progress of a migration. After a restart, the list begins again. Rewritten objects are then skipped, because they
 * are newer than status.resourceVersion.
 */
export interface Position {
  readonly uid: string | undefined;
  readonly doneCount: number;
  /** The continue token of the next page. Undefined after the last one. */
  readonly token: string | undefined;
}

export const retryMs = 5_000;
const nextStepMs = 50;
/** Limits a migration to 200 objects in a second. */
const pausePerObjectMs = 5;
/** Time for a missing resource to appear, as in upstream. Its definition may be applied together with the migration. */
const discoveryWaitMs = 60_000;
/** Time for all apiservers to load a new storage version. Until then, they store objects in the old one. */
const versionChangeMs = 5_000;
/** After a 404, the next discovery shows whether the resource is gone. */
const transientClientErrors = new Set([401, 404, 408, 409, 429]);
const unhandledError = 'migration encountered unhandled error';

/** Takes the next step of a migration: start, record the resource version, rewrite a page, or end. */
export function reconcileMigration({ definition, work }: MigrationView, now: number): Plan<Position> {
  if (work === undefined) return { patch: definition && [markFailed(definition, now)] };
  const { migration, position, target, failure } = work;
  if (target.state === 'missing') return awaitResource(migration, now);
  if (target.state === 'unsupported') return fail(migration, target.message, now);
  if (failure !== undefined) return reportFailure(work, failure, now);
  if (!hasMigrationCondition(migration, 'Running')) {
    const patch = definition && [markRunning(definition, migration.metadata.name, now)];
    return { patch, status: runningStatus(migration, '', now), requeueAfterMs: nextStepMs };
  }
  if (target.state === 'unreadable') return retryLater(work, target.message, now);
  if (migration.status?.resourceVersion === undefined) return recordVersion(migration, definition, target, now);
  if (position === undefined || position.token !== undefined) return rewritePage(work, target, now);
  return {
    patch: definition !== undefined && isMarked(definition) ? [markSucceeded(definition, now)] : [],
    status: finalStatus(migration, 'Succeeded', 'Migration completed', now),
  };
}

function awaitResource(migration: StorageVersionMigration, now: number): Plan<Position> {
  if (migration.status?.resourceVersion !== undefined)
    return fail(migration, `${unhandledError}: unable to obtain GVR from discovery`, now);
  const ageMs = now - Date.parse(migration.metadata.creationTimestamp ?? '');
  if (ageMs < discoveryWaitMs) return { requeueAfterMs: retryMs };
  return fail(migration, 'resource does not exist in discovery', now);
}

function recordVersion(
  migration: StorageVersionMigration,
  definition: CustomResourceDefinition | undefined,
  { page }: ListedTarget,
  now: number,
): Plan<Position> {
  const startedAt = Date.parse(getCondition(migration.status?.conditions, 'Running')?.lastTransitionTime ?? '');
  const waitMs = startedAt + versionChangeMs - now;
  const hasOldVersions = (definition?.status?.storedVersions?.length ?? 0) > 1;
  if (hasOldVersions && waitMs > 0) return { requeueAfterMs: waitMs };
  const status = { ...migration.status, resourceVersion: page.metadata.resourceVersion };
  return { status: runningStatus({ ...migration, status }, '', now), requeueAfterMs: nextStepMs };
}

function rewritePage({ migration, position }: Work, { version, page }: ListedTarget, now: number): Plan<Position> {
  const resource = formatGroupResource(migration.spec.resource);
  const isNewer = ({ metadata }: KubeObject): boolean =>
    Number(metadata.resourceVersion) > Number(migration.status?.resourceVersion);
  const rewrite = page.items
    .filter((item) => !isNewer(item))
    .map(({ metadata: { namespace, name } }) => ({ resource, version, namespace, name }));
  const doneCount = (position?.doneCount ?? 0) + page.items.length;
  const leftCount = page.metadata.remainingItemCount ?? 0;
  const progress =
    leftCount > 0
      ? `${leftCount}/${doneCount + leftCount} objects not yet migrated`
      : `${doneCount} objects verified migrated`;
  return {
    rewrite,
    status: runningStatus(migration, `, ${progress}`, now),
    remember: { uid: migration.metadata.uid, doneCount, token: page.metadata.continue || undefined },
    requeueAfterMs: Math.max(nextStepMs, rewrite.length * pausePerObjectMs),
  };
}

function reportFailure(work: Work, { code, namespace, name, message }: StepFailure, now: number): Plan<Position> {
  const { migration } = work;
  const error = `${keyOf({ metadata: { namespace, name } })}: ${message}`;
  if (code !== undefined && code < 500 && !transientClientErrors.has(code))
    return fail(migration, `${unhandledError}: ${error}`, now);
  // The condition Running must not precede the mark on the definition.
  return hasMigrationCondition(migration, 'Running') ? retryLater(work, error, now) : {};
}

function retryLater({ migration, position }: Work, error: string, now: number): Plan<Position> {
  return {
    status: runningStatus(migration, `; transient error: ${error}`, now),
    remember: position,
    requeueAfterMs: retryMs,
  };
}

function fail(migration: StorageVersionMigration, message: string, now: number): Plan<Position> {
  return { status: finalStatus(migration, 'Failed', message, now) };
}
