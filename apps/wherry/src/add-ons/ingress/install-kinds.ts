import { isDeepStrictEqual } from 'node:util';
import { type CustomResourceDefinition, customResourceDefinitions, type JSONSchemaProps } from '@wherry/api';
import { isMap } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';
import { isStatusReason } from '@wherry/command-line';
import { addOnFieldManager } from '../add-on-record.ts';
import { waitUntilEstablished } from '../gateway/install-definitions.ts';
import { getIfExists } from '../update-add-on.ts';
import { traefikSpecs } from './kind-fields.ts';

const group = 'traefik.io';
/** This text identifies our definitions, so it must not change. Unlike a label, it is replaced with the schema. */
const description = 'A short definition from the add-on "ingress" of Wherry. See https://doc.traefik.io/traefik/.';
const maxAttempts = 5;

/**
 * Creates the missing definitions of Traefik's kinds, updates our own ones, and waits until all are served. They are
 * not objects of the add-on: other definitions may replace them, and their deletion would delete the objects of users.
 */
export async function installTraefikKinds(client: RestClient): Promise<void> {
  const definitions = Object.entries(traefikSpecs).map(([kind, spec]) => shortDefinition(kind, spec));
  await Promise.all(definitions.map((definition) => installWithRetries(client, definition)));
  await waitUntilEstablished(
    client,
    definitions.map(({ metadata }) => metadata.name),
  );
}

function shortDefinition(kind: string, spec: JSONSchemaProps): CustomResourceDefinition {
  const plural = `${kind.toLowerCase()}s`;
  const openAPIV3Schema = { type: 'object', description, required: ['spec'], properties: { spec } };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      names: { kind, plural },
      scope: 'Namespaced',
      versions: [{ name: 'v1alpha1', served: true, storage: true, schema: { openAPIV3Schema } }],
    },
  };
}

/** The apiserver writes the status of a new definition at the same time, and another host may install it too. */
async function installWithRetries(client: RestClient, wanted: CustomResourceDefinition): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await install(client, wanted);
    } catch (error) {
      const isRace = isStatusReason(error, 'Conflict') || isStatusReason(error, 'AlreadyExists');
      if (!isRace || attempt === maxAttempts) throw error;
    }
  }
}

async function install(client: RestClient, wanted: CustomResourceDefinition): Promise<void> {
  const definitions = client.resource(customResourceDefinitions);
  const options = { fieldManager: addOnFieldManager };
  let live = (await getIfExists(client, wanted)) as CustomResourceDefinition | undefined;
  live ??= await definitions.create(wanted, options);
  if (!isOwn(live)) return;
  const { versions } = wanted.spec;
  if (!isDeepStrictEqual(live.spec.versions, versions))
    live = await definitions.update({ ...live, spec: { ...live.spec, versions } }, options);
  if (managersOfVersions(live).length === 0) return;
  // Server-side apply replaces a field without a manager, and reports no conflict. One field keeps its manager,
  // because the apiserver gives all fields of an object without managers to "before-first-apply".
  const managedFields = live.metadata.managedFields?.map((entry) =>
    entry.manager === addOnFieldManager ? { ...entry, fieldsV1: { 'f:spec': { 'f:group': {} } } } : entry,
  );
  await definitions.update({ ...live, metadata: { ...live.metadata, managedFields } }, options);
}

/** Whether a definition is a short one that no user has edited. */
function isOwn(live: CustomResourceDefinition): boolean {
  const isShort = live.spec.versions[0]?.schema?.openAPIV3Schema?.description === description;
  return isShort && managersOfVersions(live).every((manager) => manager === addOnFieldManager);
}

function managersOfVersions({ metadata }: CustomResourceDefinition): string[] {
  return (metadata.managedFields ?? []).flatMap(({ manager = '', fieldsV1 }) => {
    const spec = isMap(fieldsV1) ? fieldsV1['f:spec'] : undefined;
    return isMap(spec) && 'f:versions' in spec ? [manager] : [];
  });
}
