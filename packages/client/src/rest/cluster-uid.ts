import { type KubeList, type KubeObject, StatusError, type StoreIdentity } from '@wherry/apimachinery';
import type { ServerReader } from './verify-server.ts';

/**
 * Returns the identity of a server's cluster: the uid of the namespace kube-system, which nobody can delete and a
 * restored backup keeps. Returns undefined if the client may not list it.
 * @throws {Error} if a new cluster has not created the namespace yet
 */
export async function readClusterUid(get: ServerReader): Promise<string | undefined> {
  try {
    const namespace = await readMetadata(get, '/api/v1/namespaces', 'kube-system');
    if (namespace === undefined) throw new Error('the namespace kube-system does not exist yet');
    return namespace.uid;
  } catch (error) {
    if (error instanceof StatusError && error.code === 403) return undefined;
    throw error;
  }
}

/** Returns undefined for an apiserver with an external etcd, for upstream's, and for older ones of Wherry. */
export async function readStoreIdentity(get: ServerReader): Promise<StoreIdentity | undefined> {
  try {
    return (await get<{ store?: StoreIdentity }>('/version', { store: 'true' })).store;
  } catch (error) {
    if (error instanceof StatusError && error.code === 403) return undefined;
    throw error;
  }
}

/** Looks for one object of a collection in the server's cache, which also answers while the store has no leader. */
export async function readMetadata(
  get: ServerReader,
  path: string,
  name: string,
): Promise<KubeObject['metadata'] | undefined> {
  const query = { fieldSelector: `metadata.name=${name}`, resourceVersion: '0' };
  return (await get<KubeList<KubeObject>>(path, query)).items[0]?.metadata;
}
