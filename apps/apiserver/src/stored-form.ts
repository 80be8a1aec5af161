import { services, type Resource, type Service } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import type { Operation } from '@wherry/store';
import { storageOf } from './build-registry.ts';
import { createStorageEncoding, encodeForStorage } from './cache/entry.ts';
import { nodePortRecords } from './registry/services/allocator.ts';

/**
 * Returns the writes that put an object of another cluster into a store, before its apiserver starts. Unlike a
 * creation, they keep the uid, the timestamps and the status. The object must be decoded, and have its storage version.
 */
export function storedFormOf(resource: Resource, object: KubeObject): Operation[] {
  const { name: storageName, kind, apiVersion } = storageOf(resource);
  const encoding = createStorageEncoding(storageName, kind, apiVersion);
  const { namespace, name } = object.metadata;
  const key = encoding.keyPrefix + (resource.namespaced ? `${namespace}/${name}` : name);
  const records = resource === services ? nodePortRecords(object as Service) : [];
  return [{ type: 'put', key, value: encodeForStorage(encoding, object) }, ...records];
}
