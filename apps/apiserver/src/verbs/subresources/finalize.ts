import type { Namespace } from '@wherry/api';
import { clone, invalid } from '@wherry/apimachinery';
import { mutate, validate } from '../../admission/chain.ts';
import type { ServerRegistry } from '../../admission/plugin.ts';
import { selectView } from '../../encoding/views/select-view.ts';
import { cacheKey, type Served } from '../../registry/served.ts';
import { noSideEffects } from '../../registry/strategy.ts';
import { encodedJsonAnswer, type Answer, type RequestContext } from '../../request/context.ts';
import { updateErrors } from '../../writes/update-errors.ts';
import { updateObject } from '../../writes/update.ts';
import { writeOptionsOf } from '../create.ts';
import { decodeObject } from '../decode-object.ts';
import { checkNameAndNamespace } from '../update.ts';

/** PUT namespaces/NAME/finalize: changes only spec.finalizers. Removing the last one deletes the namespace. */
export async function finalizeNamespace(
  context: RequestContext,
  registry: ServerRegistry,
  served: Served,
): Promise<Answer> {
  const { name } = context.info;
  const sent = (await decodeObject(context, served)) as Namespace;
  checkNameAndNamespace(served, sent, name, '');
  const options = { ...writeOptionsOf(context), subresource: 'finalize', raw: true };
  const entry = await updateObject(registry, served, cacheKey(served, '', name), name, options, async (old) => {
    const namespace = clone(old) as Namespace;
    namespace.spec = { ...namespace.spec, finalizers: sent.spec?.finalizers ?? [] };
    const about = { served, namespace: '', name, object: namespace, old, effects: noSideEffects() };
    const request = { ...options, ...about, operation: 'UPDATE' } as const;
    await mutate(registry, request);
    const errors = await updateErrors(served, namespace, old, 'finalize');
    if (errors.length > 0) throw invalid(served.resource, name, errors);
    await validate(registry, request);
    namespace.metadata.resourceVersion = sent.metadata.resourceVersion;
    return namespace;
  });
  return encodedJsonAnswer(200, selectView(context, served).one(entry));
}
