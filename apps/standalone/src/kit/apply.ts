import { customResourceDefinitions, type Resource } from '@wherry/api';
import { isNotFound, type KubeObject } from '@wherry/apimachinery';
import { customResource, type RestClient } from '@wherry/client';
import { creationRank } from '@wherry/client/manifests';
import { readManifests, type Manifest, type ManifestObject, type ManifestSource } from './read-manifests.ts';
import { redirectWebhooks, type WebhookServer } from './redirect-webhooks.ts';
import { waitFor } from './wait-for.ts';

export interface ApplyOptions {
  /** The namespace of objects that name none. Defaults to `default`. */
  readonly namespace?: string | undefined;
  /** Whether to read the subfolders of folders too. */
  readonly recursive?: boolean | undefined;
  /** The server to which all admission and conversion webhooks of the manifests send their requests. */
  readonly webhooks?: WebhookServer | undefined;
  readonly signal?: AbortSignal | undefined;
}

interface ResourceList {
  readonly resources: readonly { readonly name: string; readonly kind: string; readonly namespaced: boolean }[];
}

export const applyFieldManager = 'wherry-apply';

/**
 * Creates or updates the objects of YAML and JSON files, of folders, or of the caller, with server-side apply.
 *
 * - Namespaces and CustomResourceDefinitions are applied first, and webhook configurations last.
 * - A custom resource can be used as soon as the promise resolves.
 * - The first error ends the call. Objects that were applied before it stay.
 *
 * @returns the stored objects, in the order in which they were applied
 * @example
 * await apply(client, ['config/crd/bases', 'config/samples/website.yaml']);
 */
export async function apply(
  client: RestClient,
  sources: ManifestSource | readonly ManifestSource[],
  options: ApplyOptions = {},
): Promise<KubeObject[]> {
  return applyManifests(client, await readManifests([sources].flat(), options.recursive ?? false), options);
}

/** Like `apply`, for manifests that have been read. */
export async function applyManifests(
  client: RestClient,
  manifests: readonly Manifest[],
  options: ApplyOptions,
): Promise<KubeObject[]> {
  const applied: KubeObject[] = [];
  for (const manifest of manifests.toSorted((a, b) => creationRank(a.object.kind) - creationRank(b.object.kind))) {
    try {
      const object = options.webhooks ? redirectWebhooks(manifest.object, options.webhooks) : manifest.object;
      applied.push(await applyObject(client, object, options));
    } catch (error) {
      options.signal?.throwIfAborted();
      throw new Error(`${describe(manifest)}: ${(error as Error).message}`, { cause: error });
    }
  }
  return applied;
}

async function applyObject(client: RestClient, object: ManifestObject, options: ApplyOptions): Promise<KubeObject> {
  const { signal } = options;
  const resource = await findResource(client, object, signal);
  const { name, generateName } = object.metadata ?? {};
  const namespace = object.metadata?.namespace || (options.namespace ?? 'default');
  const write = { namespace, fieldManager: applyFieldManager, fieldValidation: 'Strict', signal } as const;
  if (!name) {
    if (!generateName) throw new Error('metadata.name or metadata.generateName is required');
    return client.resource(resource).create(object as KubeObject, write);
  }
  const stored = await client.resource(resource).patch(name, object, { ...write, type: 'apply', force: true });
  const { group, kind } = customResourceDefinitions;
  return resource.group === group && resource.kind === kind ? waitUntilEstablished(client, name, signal) : stored;
}

/** Finds the resource of an object by discovery. */
export async function findResource(
  client: RestClient,
  { apiVersion, kind }: ManifestObject,
  signal?: AbortSignal,
): Promise<Resource> {
  const [version = '', group = ''] = apiVersion.split('/').toReversed();
  const path = `/${group === '' ? 'api' : 'apis'}/${apiVersion}`;
  const list = await client.request<ResourceList>({ method: 'GET', path, signal }).catch((error: unknown) => {
    if (!isNotFound(error)) throw error;
  });
  const found = list?.resources.find((resource) => resource.kind === kind && !resource.name.includes('/'));
  if (found === undefined)
    throw new Error(`no matches for kind "${kind}" in version "${apiVersion}"; ensure CRDs are installed first`);
  return customResource({ group, version, kind, plural: found.name, namespaced: found.namespaced });
}

function waitUntilEstablished(client: RestClient, name: string, signal?: AbortSignal): Promise<KubeObject> {
  return waitFor(client, customResourceDefinitions, { name, signal }, (definition) => {
    const conditionOf = (type: string) => definition?.status?.conditions?.find((one) => one.type === type);
    const names = conditionOf('NamesAccepted');
    if (names?.status === 'False') throw new Error(`the names are not accepted: ${names.message}`);
    return conditionOf('Established')?.status === 'True';
  });
}

function describe({ object: { kind, metadata }, file }: Manifest): string {
  const name = metadata?.name ?? metadata?.generateName;
  const object = name === undefined ? kind : `${kind} ${name}`;
  return file === undefined ? object : `${file}: ${object}`;
}
