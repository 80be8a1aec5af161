import { isExpired, isNotFound, type KubeList, type KubeObject, type StatusError } from '@wherry/apimachinery';
import type { Resource, Scale } from '@wherry/api';
import { defaultPageSize, listInPages, type RestClient } from '@wherry/client';
import type { DiscoveredResources, LiveReader } from './controller.ts';
import { AggregatedDiscovery } from './aggregated-discovery.ts';
import { isListedAsMetadata } from './cached-form.ts';
import { resourceOfGroupKind, resourceOfKind, versionsOf } from './discover.ts';
import { isObjectGone } from './not-found.ts';
import { resourceName } from './resource-name.ts';

/**
 * Creates a reader that bypasses the caches. It adds the resources that it discovers to `known`, by names such as
 * `replicasets.apps`.
 */
export function createLiveReader(client: RestClient, known: Map<string, Resource>): LiveReader {
  const scaleOf = (resource: Resource, namespace: string, name: string): Promise<Scale> => {
    if (!resource.subresources.includes('scale')) {
      throw new Error(`${resourceName(resource)} does not implement the scale subresource`);
    }
    // The name comes from an object of a namespace, whose author may have no permission for objects of the cluster.
    if (!resource.namespaced) throw new Error(`${resourceName(resource)} is not a namespaced resource`);
    return client.resource(resource).getSubresource<Scale>(name, 'scale', { namespace });
  };
  const discovery = new AggregatedDiscovery(client);
  let last: DiscoveredResources | undefined;
  return {
    async get<T extends KubeObject>(resource: Resource<T>, namespace: string | undefined, name: string) {
      try {
        return await client.resource(resource).get(name, { namespace });
      } catch (error) {
        if (isObjectGone(error, resource as Resource)) return undefined;
        throw error;
      }
    },
    list<T extends KubeObject>(resource: Resource<T>, namespace: string): Promise<KubeList<T>> {
      const metadataOnly = isListedAsMetadata(resource as Resource);
      return listInPages(client.resource(resource), { namespace, limit: defaultPageSize, metadataOnly });
    },
    page: (resource, limit, token) => readPage(client, resource, limit, token),
    ask<T extends KubeObject>(resource: Resource<T>, question: T): Promise<T> {
      return client.resource(resource).create(question);
    },
    async scale({ apiVersion, kind, name }, namespace) {
      const resource = await resourceOfKind(client, apiVersion, kind);
      try {
        return await scaleOf(resource, namespace, name);
      } catch (error) {
        if (isNotFound(error)) return undefined;
        throw error;
      }
    },
    async resourceOf(apiVersion, kind) {
      const resource = await resourceOfGroupKind(client, apiVersion, kind);
      known.set(resourceName(resource), resource);
      return resource;
    },
    scaleOf: async (resource, namespace, name) => scaleOf(resource, namespace, name),
    versionsOf: (group) => versionsOf(client, group),
    read: (path, query) => client.request({ method: 'GET', path, query }),
    async discover(): Promise<DiscoveredResources> {
      const discovered = await discovery.discover();
      if (discovered === last) return discovered;
      last = discovered;
      for (const { resource } of discovered.resources) known.set(resourceName(resource), resource);
      return discovered;
    },
  };
}

async function readPage(
  client: RestClient,
  resource: Resource,
  limit: number,
  token: string | undefined,
): Promise<KubeList<KubeObject>> {
  const read = (from: string | undefined) =>
    client.resource(resource).list({ limit, continue: from, metadataOnly: true });
  try {
    return await read(token);
  } catch (error) {
    if (!isExpired(error)) throw error;
    const next = (error as StatusError).status.metadata?.['continue'];
    return read(typeof next === 'string' ? next : undefined);
  }
}
