import type { Storage } from '@wherry/store';

/** A key that exists in every cluster. */
const knownKey = '/registry/namespaces/default';
/** The first bytes of all objects that upstream's apiserver stores. */
const protobuf = Buffer.from('k8s\0');

/**
 * Rejects an etcd in which upstream's apiserver has stored objects under the same key prefix. They are in protobuf,
 * which this apiserver cannot read from the store.
 * @throws {Error} if there are such objects
 */
export async function rejectUpstreamData(storage: Pick<Storage, 'get'>, prefix: string): Promise<void> {
  const { kv } = await storage.get(knownKey);
  if (kv === undefined || !Buffer.from(kv.value).subarray(0, protobuf.length).equals(protobuf)) return;
  throw new Error(
    `this etcd has the data of another apiserver under the prefix ${prefix}, in a format that this one cannot read: choose an unused prefix with --etcd-prefix`,
  );
}
