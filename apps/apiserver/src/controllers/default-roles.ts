import { randomUUID } from 'node:crypto';
import type { Compare, Operation } from '@wherry/store';
import {
  planDefaultRbacObjects,
  type RbacObject,
  type RbacResource,
  type RbacObjectWrite,
} from '../access/authorization/default-roles/plan-rbac-objects.ts';
import { encodeForStorage } from '../cache/entry.ts';
import { formatMetaTime } from '../registry/object-meta.ts';
import type { Registry } from '../registry/registry.ts';
import { storageKey } from '../registry/served.ts';

/** Maximum number of operations in one transaction. By default, etcd allows 128. */
const batch = 100;
const rounds = 5;

/**
 * Restores the default RBAC roles and bindings. Another apiserver may do this at the same time, so the result is
 * checked in further rounds until nothing is missing.
 */
export async function reconcileDefaultRoles(registry: Registry, now: Date): Promise<void> {
  for (let round = 0; round < rounds; round++) {
    const writes = planDefaultRbacObjects((plural, key) => lookUpPolicy(registry, plural, key));
    if (writes.length === 0) return;
    for (let at = 0; at < writes.length; at += batch) await commit(registry, writes.slice(at, at + batch), now);
    await registry.hub.sync();
  }
  throw new Error('the default roles could not be restored because they changed after each attempt');
}

function servedOf(registry: Registry, plural: RbacResource) {
  return registry.served.get(`rbac.authorization.k8s.io/v1/${plural}`)!;
}

function lookUpPolicy(registry: Registry, plural: RbacResource, key: string): RbacObject | undefined {
  return servedOf(registry, plural).cache.get(key)?.object as RbacObject | undefined;
}

async function commit(registry: Registry, writes: readonly RbacObjectWrite[], now: Date): Promise<void> {
  const compares: Compare[] = [];
  const success: Operation[] = [];
  for (const { plural, key: cacheKey, object } of writes) {
    const served = servedOf(registry, plural);
    const key = storageKey(served, cacheKey);
    const present = served.cache.get(cacheKey);
    compares.push({ key, target: 'modRevision', op: '=', value: present?.revision ?? 0 });
    if (object === undefined) {
      success.push({ type: 'delete', key });
      continue;
    }
    const metadata = { uid: randomUUID(), creationTimestamp: formatMetaTime(now), ...object.metadata };
    success.push({ type: 'put', key, value: encodeForStorage(served.cache.encoding, { ...object, metadata }) });
  }
  await registry.hub.storage.txn({ compares, success, ignoreQuota: true });
}
