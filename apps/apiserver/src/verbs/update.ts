import { badRequest, clone, isNotFound, type KubeObject } from '@wherry/apimachinery';
import { authorizeAdditionalVerb } from '../access/authorization/authorizer.ts';
import type { ServerRegistry } from '../admission/plugin.ts';
import { selectView } from '../encoding/views/select-view.ts';
import { otherUidError } from '../registry/object-meta.ts';
import { cacheKey, type Served } from '../registry/served.ts';
import { encodedJsonAnswer, type Answer, type RequestContext } from '../request/context.ts';
import { createObject } from '../writes/create.ts';
import { updateObject } from '../writes/update.ts';
import { writeOptionsOf } from './create.ts';
import { decodeObject } from './decode-object.ts';

/** PUT of an object or of its status. */
export async function update(context: RequestContext, registry: ServerRegistry, served: Served): Promise<Answer> {
  const view = selectView(context, served);
  const { name, namespace, subresource } = context.info;
  const sent = await decodeObject(context, served);
  checkNameAndNamespace(served, sent, name, namespace);
  const options = { ...writeOptionsOf(context), subresource, whole: true };
  const key = cacheKey(served, namespace, name);
  try {
    const entry = await updateObject(registry, served, key, name, options, () => clone(sent));
    return encodedJsonAnswer(200, view.one(entry));
  } catch (error) {
    if (!served.strategy.createsOnUpdate || subresource !== '' || !isNotFound(error)) throw error;
    // The sender means an object that was deleted. A copy would bring back its owner references, too.
    if (sent.metadata.uid) throw otherUidError(served, name, sent.metadata.uid, '');
    await authorizeAdditionalVerb('create', context.user, context.info, registry.authorizer);
    delete sent.metadata.resourceVersion;
    return encodedJsonAnswer(201, view.one(await createObject(registry, served, sent, namespace, options)));
  }
}

/**
 * Checks that the object in the body has the name and namespace of the URL, and sets a missing namespace.
 * @throws {StatusError} 400 if they differ, or if the name is missing
 */
export function checkNameAndNamespace(served: Served, object: KubeObject, name: string, namespace: string): void {
  const meta = object.metadata;
  // A patch that removes the name has usually removed all metadata, by mistake.
  if ((meta.name ?? '') === '')
    throw badRequest(`the name of the object (${name} based on URL) was undeterminable: name must be provided`);
  if (meta.name !== name) {
    throw badRequest(`the name of the object (${meta.name}) does not match the name on the URL (${name})`);
  }
  if (!served.resource.namespaced) {
    delete meta.namespace;
    return;
  }
  if ((meta.namespace ?? '') === '') meta.namespace = namespace;
  if (meta.namespace !== namespace) {
    throw badRequest(
      `the namespace of the object (${meta.namespace}) does not match the namespace on the request (${namespace})`,
    );
  }
}
