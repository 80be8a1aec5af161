import { formatGroupResource, StatusError } from '@wherry/apimachinery';
import {
  customResourceDefinitions,
  hasMigrationCondition,
  splitApiVersion,
  storageVersionMigrations,
  type CustomResourceDefinition,
  type StorageVersionMigration,
} from '@wherry/api';
import { changeInput, type Controller, type LiveReader, type ViewSources } from '../runner/controller.ts';
import { resourceName } from '../runner/resource-name.ts';
import { isMarked } from './definition.ts';
import { reconcileMigration, retryMs, type MigrationView, type Position, type Target } from './reconcile.ts';

const pageSize = 100;
const neededVerbs = ['update', 'patch', 'list'];

/**
 * Runs StorageVersionMigrations, one page of objects in each round. A key is the migrated resource, such as
 * `deployments.apps`, so the migrations of one resource run one after another.
 */
export function storageVersionMigrator(): Controller<MigrationView, Position> {
  return {
    name: 'storage-version-migrator-controller',
    component: 'storage-version-migrator-controller',
    workers: 1,
    inputs: [
      changeInput(storageVersionMigrations, (old, migration) => {
        // A report of progress must not end the pause between two pages.
        if (old !== undefined && migration !== undefined && !hasEnded(migration)) return [];
        return [migratedResourceOf((migration ?? old)!)];
      }),
      // The migration of a marked definition may have been deleted while no controller ran.
      changeInput(customResourceDefinitions, (_old, definition) =>
        definition !== undefined && isMarked(definition) ? [definition.metadata.name] : [],
      ),
    ],
    outputs: {
      [resourceName(storageVersionMigrations)]: ['status'],
      [resourceName(customResourceDefinitions)]: ['patch', 'status'],
      '*': ['patch'],
    },
    reportsFailures: true,
    retryMs,
    // A page is repeated if the status cannot be written, because the patches may have gone to an older apiserver too.
    memoryAfterFailure: (_planned, before) => before,
    view,
    reconcile: reconcileMigration,
  };
}

async function view(
  key: string,
  { cache, live, memory, failure }: ViewSources<Position>,
): Promise<MigrationView | undefined> {
  const open = cache.list(storageVersionMigrations).filter((one) => migratedResourceOf(one) === key && !hasEnded(one));
  const migration = open.find((one) => hasMigrationCondition(one, 'Running')) ?? open.toSorted(oldestFirst)[0];
  if (migration === undefined) {
    const definition = cache.get(customResourceDefinitions, key);
    return definition !== undefined && isMarked(definition) ? { definition } : undefined;
  }
  const position = memory?.uid === migration.metadata.uid ? memory : undefined;
  const definition = await live.get(customResourceDefinitions, undefined, key);
  const target = await readTarget(live, migration, definition, position);
  return { definition, work: { migration, position, target, failure } };
}

async function readTarget(
  live: LiveReader,
  migration: StorageVersionMigration,
  definition: CustomResourceDefinition | undefined,
  position: Position | undefined,
): Promise<Target> {
  if (definition?.metadata.deletionTimestamp !== undefined) return { state: 'missing' };
  const { resources, failures } = await live.discover();
  // An older apiserver accepts an empty patch, but may leave the object in its old version.
  if (!resources.some(({ resource }) => resourceName(resource) === resourceName(storageVersionMigrations)))
    return { state: 'unreadable', message: 'the apiserver is too old for migrations' };
  const found = resources.find(({ resource }) => resourceName(resource) === migratedResourceOf(migration));
  if (found === undefined) {
    const { group } = migration.spec.resource;
    const failure = failures.find(({ groupVersion }) => splitApiVersion(groupVersion).group === group);
    return failure === undefined ? { state: 'missing' } : { state: 'unreadable', message: failure.message };
  }
  // A conversion webhook can lose fields on the way through another version.
  const version =
    definition?.spec.versions.find(({ storage, served }) => storage && served)?.name ?? found.resource.version;
  const name = `${found.resource.group}/${version}, Resource=${found.resource.plural}`;
  if (!neededVerbs.every((verb) => found.verbs.includes(verb))) {
    const message = `resource "${name}" does not support discovery operations: [${neededVerbs.join(' ')}]`;
    return { state: 'unsupported', message };
  }
  try {
    const page = await live.page({ ...found.resource, version }, pageSize, position?.token);
    // An aggregated API server can have resource versions without an order.
    if (!/^[1-9]\d*$/.test(page.metadata.resourceVersion ?? ''))
      return { state: 'unsupported', message: `latest resourceVersion for ${name} is not valid` };
    return { state: 'listed', version, page };
  } catch (error) {
    if (!(error instanceof StatusError)) throw error;
    return { state: 'unreadable', message: error.message };
  }
}

function migratedResourceOf({ spec }: StorageVersionMigration): string {
  return formatGroupResource(spec.resource);
}

function hasEnded(migration: StorageVersionMigration): boolean {
  return hasMigrationCondition(migration, 'Succeeded') || hasMigrationCondition(migration, 'Failed');
}

function oldestFirst(a: StorageVersionMigration, b: StorageVersionMigration): number {
  const rank = ({ metadata }: StorageVersionMigration): string => `${metadata.creationTimestamp} ${metadata.name}`;
  return rank(a) < rank(b) ? -1 : 1;
}
