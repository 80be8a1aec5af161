import { flowSchemas, priorityLevelConfigurations, type FlowSchema, type Resource } from '@wherry/api';
import { applyDefaults } from '@wherry/api/defaults';
import { clone, deepEqual, isNotFound, type KubeObject } from '@wherry/apimachinery';
import {
  autoUpdateAnnotation,
  defaultFlowSchemas,
  defaultPriorityLevels,
} from '../access/flow-control/default-configuration.ts';
import { apiserverUser } from '../access/identify.ts';
import type { ServerRegistry } from '../admission/plugin.ts';
import { formatMetaTime } from '../registry/object-meta.ts';
import { findServed } from '../registry/registry.ts';
import { updateObject } from '../writes/update.ts';
import { createIfMissing } from './create-if-missing.ts';

/** Objects that are always restored. Changes to them could prevent administrators from using the API. */
const mandatory = new Set(['exempt', 'catch-all']);

/**
 * Creates the default PriorityLevelConfigurations and FlowSchemas. Restores changed ones that are mandatory or have the
 * annotation for automatic updates. Updates the status of all FlowSchemas.
 */
export async function ensureFlowControlObjects(registry: ServerRegistry, now: Date): Promise<void> {
  await ensureAll(registry, priorityLevelConfigurations, defaultPriorityLevels(), now);
  await ensureAll(registry, flowSchemas, defaultFlowSchemas(), now);
  await registry.hub.sync();
  await updateDangling(registry, now);
}

async function ensureAll<T extends KubeObject & { spec?: unknown }>(
  registry: ServerRegistry,
  resource: Resource<T>,
  wanted: readonly T[],
  now: Date,
): Promise<void> {
  const served = findServed(registry, resource.group, resource.version, resource.plural);
  if (served === undefined) return;
  const ensure = async (object: T): Promise<void> => {
    const found = served.cache.get(object.metadata.name)?.object as T | undefined;
    if (found === undefined) return createIfMissing(registry, resource, object, now);
    applyDefaults(resource as Resource, object);
    const own = mandatory.has(object.metadata.name) || found.metadata.annotations?.[autoUpdateAnnotation] === 'true';
    if (!own || deepEqual(found.spec, object.spec)) return;
    const options = { user: apiserverUser, now, dryRun: false, subresource: '' };
    await updateUnlessGone(() =>
      updateObject(registry, served, object.metadata.name, object.metadata.name, options, (old) => {
        return { ...clone(old), spec: object.spec } as KubeObject;
      }),
    );
  };
  await Promise.all(wanted.map(ensure));
}

/**
 * Updates the condition Dangling of all FlowSchemas. It is True if the priority level of a FlowSchema does not exist.
 */
async function updateDangling(registry: ServerRegistry, now: Date): Promise<void> {
  const schemas = findServed(registry, flowSchemas.group, flowSchemas.version, flowSchemas.plural);
  const { group, version, plural } = priorityLevelConfigurations;
  const levels = findServed(registry, group, version, plural);
  if (schemas === undefined || levels === undefined) return;
  for (const { object } of schemas.cache.list()) {
    const schema = object as FlowSchema;
    const { name } = schema.spec.priorityLevelConfiguration;
    const exists = levels.cache.get(name) !== undefined;
    const status = exists ? 'False' : 'True';
    const before = schema.status?.conditions?.find(({ type }) => type === 'Dangling');
    if (before?.status === status) continue;
    const what = `This FlowSchema references the PriorityLevelConfiguration object named ${JSON.stringify(name)}`;
    const condition = {
      type: 'Dangling',
      status,
      lastTransitionTime: formatMetaTime(now),
      reason: exists ? 'Found' : 'NotFound',
      message: exists ? `${what} and it exists` : `${what} but there is no such object`,
    };
    const options = { user: apiserverUser, now, dryRun: false, subresource: 'status' };
    await updateUnlessGone(() =>
      updateObject(registry, schemas, schema.metadata.name, schema.metadata.name, options, (old) => {
        const next = clone(old) as FlowSchema;
        const others = (next.status?.conditions ?? []).filter(({ type }) => type !== 'Dangling');
        next.status = { conditions: [...others, condition] };
        return next;
      }),
    );
  }
}

async function updateUnlessGone(update: () => Promise<unknown>): Promise<void> {
  try {
    await update();
  } catch (error) {
    if (!isNotFound(error)) throw error;
  }
}
