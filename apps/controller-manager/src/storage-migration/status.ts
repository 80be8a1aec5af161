import type { Condition } from '@wherry/apimachinery';
import { storageVersionMigrations, withCondition, type StorageVersionMigration } from '@wherry/api';
import { formatTime } from '@wherry/client';
import type { UpdateStep } from '../runner/plan.ts';
import { resourceName } from '../runner/resource-name.ts';

/** A message can quote a webhook, and the apiserver rejects very long ones. */
const maxMessageLength = 2_000;

/** @param details the end of the message, such as the progress */
export function runningStatus(migration: StorageVersionMigration, details: string, now: number): UpdateStep[] {
  const message = `The migration is running${details}`;
  return statusWith(migration, [{ type: 'Running', status: 'True', reason: 'MigrationRunning', message }], now);
}

export function finalStatus(
  migration: StorageVersionMigration,
  type: 'Succeeded' | 'Failed',
  message: string,
  now: number,
): UpdateStep[] {
  const conditions = [
    { type: 'Running', status: 'False', reason: 'MigrationCompleted', message: 'Migration completed' },
    { type, status: 'True', reason: `StorageVersionMigration${type}`, message },
  ];
  return statusWith(migration, conditions, now);
}

function statusWith(
  migration: StorageVersionMigration,
  changes: readonly Omit<Condition, 'lastTransitionTime'>[],
  now: number,
): UpdateStep[] {
  let conditions = migration.status?.conditions;
  for (const change of changes) {
    const message = change.message.slice(0, maxMessageLength);
    conditions = withCondition(conditions, { ...change, message }, formatTime(now));
  }
  const object = { ...migration, status: { ...migration.status, conditions } };
  return [{ resource: resourceName(storageVersionMigrations), object }];
}
