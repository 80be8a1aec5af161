import { customResourceDefinitions, getCondition, withCondition, type CustomResourceDefinition } from '@wherry/api';
import { formatTime } from '@wherry/client';
import type { PatchStep } from '../runner/plan.ts';
import { resourceName } from '../runner/resource-name.ts';

const type = 'StorageMigrating';

/** Whether a definition reports a running migration of its objects. */
export function isMarked({ status }: CustomResourceDefinition): boolean {
  return getCondition(status?.conditions, type)?.status === 'True';
}

export function markRunning(definition: CustomResourceDefinition, migration: string, now: number): PatchStep {
  return patchStatus(
    definition,
    { status: 'True', reason: 'MigrationRunning', message: `Migration ${migration} is running` },
    now,
  );
}

export function markFailed(definition: CustomResourceDefinition, now: number): PatchStep {
  return patchStatus(
    definition,
    { status: 'False', reason: 'MigrationFailed', message: 'The migration has failed' },
    now,
  );
}

/** Also removes the old stored versions, unless the spec has changed: it may have had another storage version. */
export function markSucceeded(definition: CustomResourceDefinition, now: number): PatchStep {
  const { metadata, spec, status } = definition;
  const condition = { status: 'False', reason: 'MigrationSucceeded' };
  if (getCondition(status?.conditions, type)?.observedGeneration !== metadata.generation) {
    const message =
      'The migration has succeeded but the stored versions have not been updated due to a generation mismatch';
    return patchStatus(definition, { ...condition, message }, now);
  }
  const message = 'The migration has succeeded and the stored versions have been updated';
  const storedVersions = spec.versions.filter(({ storage }) => storage).map(({ name }) => name);
  return patchStatus(definition, { ...condition, message }, now, storedVersions);
}

function patchStatus(
  { metadata, status }: CustomResourceDefinition,
  condition: { status: string; reason: string; message: string },
  now: number,
  storedVersions?: string[],
): PatchStep {
  const { name, uid, resourceVersion, generation: observedGeneration } = metadata;
  const conditions = withCondition(status?.conditions, { type, ...condition, observedGeneration }, formatTime(now));
  return {
    resource: resourceName(customResourceDefinitions),
    namespace: undefined,
    name,
    uid,
    subresource: 'status',
    type: 'merge',
    patch: { metadata: { resourceVersion }, status: { conditions, storedVersions } },
  };
}
