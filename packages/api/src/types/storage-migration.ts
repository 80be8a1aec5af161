import {
  Condition,
  list,
  object,
  objectFields,
  optional,
  required,
  stored,
  string,
  type Static,
} from '@wherry/apimachinery';

const GroupResource = object('io.k8s.apimachinery.pkg.apis.meta.v1.GroupResource', {
  group: required(1, string, 'API group; empty for the core group.'),
  resource: required(2, string, 'Plural name of the resource, such as secrets.'),
});

export const StorageVersionMigrationSpec = object('io.k8s.api.storagemigration.v1.StorageVersionMigrationSpec', {
  resource: required(1, GroupResource, 'Resource whose objects are written again. Cannot be changed.'),
});
export type StorageVersionMigrationSpec = Static<typeof StorageVersionMigrationSpec>;

export const StorageVersionMigrationStatus = object('io.k8s.api.storagemigration.v1.StorageVersionMigrationStatus', {
  conditions: optional(
    1,
    list(Condition, { listType: 'map', mapKeys: ['type'], patchStrategy: 'merge', patchMergeKey: 'type' }),
    'Current conditions of the migration: Running, Succeeded or Failed.',
  ),
  resourceVersion: optional(2, string, 'Version at the start of the migration. Newer objects are skipped.'),
});
export type StorageVersionMigrationStatus = Static<typeof StorageVersionMigrationStatus>;

export const StorageVersionMigration = object(
  'io.k8s.api.storagemigration.v1.StorageVersionMigration',
  {
    ...objectFields,
    spec: stored(2, StorageVersionMigrationSpec, 'Desired state of the object.'),
    status: optional(3, StorageVersionMigrationStatus, 'Most recently observed state of the object.'),
  },
  {
    doc: 'A request to write all objects of a resource again, in the current storage version and with the current key.',
  },
);
export type StorageVersionMigration = Static<typeof StorageVersionMigration>;

/** Whether a condition of a migration is true. */
export function hasMigrationCondition(
  { status }: StorageVersionMigration,
  type: 'Running' | 'Succeeded' | 'Failed',
): boolean {
  return status?.conditions?.some((condition) => condition.type === type && condition.status === 'True') === true;
}
