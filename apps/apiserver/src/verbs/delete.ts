import { DeleteOptions } from '@wherry/api';
import { badRequest, decode, decodeFailureMessage, isMap, isNotFound, success } from '@wherry/apimachinery';
import type { ServerRegistry } from '../admission/plugin.ts';
import { parseBody } from '../encoding/body.ts';
import type { ObjectView } from '../encoding/views/json-view.ts';
import { selectReadView, selectView } from '../encoding/views/select-view.ts';
import { cacheKey, type Served } from '../registry/served.ts';
import { encodedJsonAnswer, jsonAnswer, type Answer, type RequestContext } from '../request/context.ts';
import { booleanParameter, integerParameter } from '../request/query-values.ts';
import { deleteObject, type DeletionResult } from '../writes/delete.ts';
import { checkDeleteOptions, unsafeDeletion } from './check-options.ts';
import { isDryRun, writeOptionsOf } from './create.ts';
import { deleteUnreadable } from './delete-unreadable.ts';
import { listEntries } from './list.ts';

export async function deleteNamed(context: RequestContext, registry: ServerRegistry, served: Served): Promise<Answer> {
  const view = selectView(context, served);
  const options = await readDeleteOptions(context);
  if (options[unsafeDeletion]) return deleteUnreadable(context, registry, served, options);
  warnAboutOrphans(context, served, options);
  const { name, namespace } = context.info;
  const by = writeOptionsOf(context);
  const deleted = await deleteObject(registry, served, cacheKey(served, namespace, name), name, options, by);
  return answerOf(view, served, deleted);
}

function warnAboutOrphans(context: RequestContext, served: Served, options: DeleteOptions): void {
  const { group, plural } = served.resource;
  if (group !== 'batch' || plural !== 'jobs') return;
  if (options.propagationPolicy !== undefined || options.orphanDependents !== undefined) return;
  context.warnings.push(
    'child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them or set propagationPolicy=Orphan to suppress this warning',
  );
}

function answerOf(view: ObjectView, served: Served, deleted: DeletionResult): Answer {
  const { resource } = served;
  if (!deleted.gone || served.strategy.returnsDeleted) {
    return encodedJsonAnswer(200, view.one(deleted.entry));
  }
  const { metadata } = deleted.entry.object;
  const details = {
    name: metadata.name,
    ...(resource.group === '' ? {} : { group: resource.group }),
    kind: resource.plural,
    uid: metadata.uid,
  };
  return jsonAnswer(200, success(details));
}

/**
 * Deletes the selected objects one by one and returns them as a list. Objects that were deleted in the meantime are
 * skipped.
 */
export async function deleteCollection(
  context: RequestContext,
  registry: ServerRegistry,
  served: Served,
): Promise<Answer> {
  const options = await readDeleteOptions(context);
  warnAboutOrphans(context, served, options);
  const view = await selectReadView(context, served, 'list');
  const { entries, meta } = await listEntries(context, registry, served);
  const by = writeOptionsOf(context);
  for (const entry of entries) {
    try {
      await deleteObject(registry, served, entry.key, entry.object.metadata.name, options, by);
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }
  const { body, length } = await view.list(entries, { ...meta, resourceVersion: String(registry.hub.revision) });
  return { status: 200, contentType: view.contentType, body, length };
}

/**
 * Reads DeleteOptions from the body, or from the query if there is no body.
 * @throws {StatusError} 400 if the body is malformed, and 422 if an option is invalid
 */
export async function readDeleteOptions(context: RequestContext): Promise<DeleteOptions> {
  const { value } = await parseBody(context, DeleteOptions);
  const options = value === undefined || value === null ? fromQuery(context) : fromBody(value);
  if (isDryRun(context)) options.dryRun = context.query.getAll('dryRun');
  checkDeleteOptions(options, context.info.verb === 'deletecollection');
  return options;
}

function fromBody(value: unknown): DeleteOptions {
  if (!isMap(value)) throw badRequest('the object provided is unrecognized (must be of type DeleteOptions)');
  const { object, errors } = decode(DeleteOptions, value);
  if (errors.length > 0) throw badRequest(decodeFailureMessage('DeleteOptions', 'v1', errors));
  const { kind = '', apiVersion = '' } = object;
  if (kind !== '' && kind !== 'DeleteOptions')
    throw badRequest(`no kind ${JSON.stringify(kind)} is registered for version ${JSON.stringify(apiVersion)}`);
  return object;
}

function fromQuery({ query, info }: RequestContext): DeleteOptions {
  const uid = query.get('uid') || undefined;
  // For a collection, resourceVersion is an option of the list.
  const resourceVersion = (info.verb === 'delete' && query.get('resourceVersion')) || undefined;
  return {
    preconditions: uid === undefined && resourceVersion === undefined ? undefined : { uid, resourceVersion },
    [unsafeDeletion]: booleanParameter(query, unsafeDeletion),
    gracePeriodSeconds: integerParameter(query, 'gracePeriodSeconds'),
    propagationPolicy: query.get('propagationPolicy') ?? undefined,
    orphanDependents: booleanParameter(query, 'orphanDependents'),
  };
}
