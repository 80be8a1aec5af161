import type { DeleteOptions } from '@wherry/api';
import { conflict, forbidden, notFound, success } from '@wherry/apimachinery';
import type { KeyValue } from '@wherry/store';
import type { ServerRegistry } from '../admission/plugin.ts';
import { commitDeleteValue } from '../registry/commit.ts';
import { groupResource } from '../registry/object-meta.ts';
import { cacheKey, storageKey, type Served } from '../registry/served.ts';
import { jsonAnswer, type Answer, type RequestContext } from '../request/context.ts';

const verb = 'unsafe-delete-ignore-read-errors';

/**
 * Deletes an object whose stored value cannot be decrypted or decoded (KEP-3926). Admission, finalizers and the grace
 * period would need the object, so they are skipped.
 * @throws {StatusError} 403 without the additional verb, 404, and 409 if the object is readable
 */
export async function deleteUnreadable(
  { info, user, audit }: RequestContext,
  registry: ServerRegistry,
  served: Served,
  { dryRun = [] }: DeleteOptions,
): Promise<Answer> {
  const { name, namespace } = info;
  const resource = groupResource(served);
  audit?.annotate('apiserver.k8s.io/unsafe-delete-ignore-read-error', '');
  const { allowed, reason } = await registry.authorizer.authorize(user, { ...info, verb });
  if (!allowed) throw forbidden(resource, name, `not permitted to do "${verb}", reason: ${reason}`);

  const key = storageKey(served, cacheKey(served, namespace, name));
  // The cache may not have noticed yet that a missing encryption key is back.
  const { kv } = await registry.hub.storage.get(key);
  if (kv === undefined) throw notFound(resource, name);
  if (isReadable(kv)) {
    const why = `StorageError: invalid object, Code: 4, Key: ${key}, ResourceVersion: 0, AdditionalErrorMsg: unsafe deletion is not allowed because the object is decodable from storage`;
    throw conflict(resource, name, why);
  }
  if (dryRun.length === 0) {
    if (!(await commitDeleteValue(registry, kv)))
      throw conflict(resource, name, 'the object has been modified; please try again');
    registry.log.warn({ key, user: user.name }, 'unreadable object deleted');
  }
  return jsonAnswer(200, success({ name, kind: served.resource.kind }));
}

function isReadable({ value, unreadable }: KeyValue): boolean {
  if (unreadable !== undefined) return false;
  try {
    JSON.parse(Buffer.from(value).toString());
    return true;
  } catch (error) {
    if (error instanceof SyntaxError) return false;
    throw error;
  }
}
