import { CliError, isStatusReason, addSourceToError } from '@wherry/command-line';
import { sortKeys } from '../../json.ts';
import { resourcePath } from '../../resources/api-resource.ts';
import { getObjectIfExists, getObject, type ResourceInfo } from '../../resources/read-objects.ts';
import { withoutResourceVersion, type Unstructured } from '../../resources/unstructured.ts';
import { type DryRun, parseCascade, writeQuery } from '../../resources/write-options.ts';
import type { ApplyInvocation } from './apply-flags.ts';
import {
  clientSideApplyManager,
  hasLastApplied,
  lastAppliedOf,
  serverSideApplyManager,
  withLastApplied,
  withoutLastApplied,
} from '../../resources/last-applied.ts';

interface Applied {
  readonly object: Unstructured;
  readonly operation: 'created' | 'configured' | 'unchanged' | 'serverside-applied';
}

/** Maximum number of attempts if another client changes the object at the same time. */
const maxAttempts = 5;

export async function applyObjectServerSide(
  invocation: ApplyInvocation,
  info: ResourceInfo,
  dryRun: DryRun,
): Promise<Applied> {
  checkName(info);
  const { flags, session } = invocation;
  const { serverSideApply } = await import('./server-side-apply.ts');
  const object = await serverSideApply(session, info, {
    dryRun,
    fieldManager: flags['field-manager'] === clientSideApplyManager ? serverSideApplyManager : flags['field-manager'],
    force: flags['force-conflicts'],
    subresource: flags.subresource,
    validate: flags.validate,
    warn: invocation.err,
  });
  warnIfDeleting(invocation, object);
  return { object, operation: 'serverside-applied' };
}

export async function applyObjectClientSide(
  invocation: ApplyInvocation,
  info: ResourceInfo,
  dryRun: DryRun,
): Promise<Applied> {
  checkName(info);
  const modified = sortKeys(withLastApplied(info.object as Unstructured)) as Unstructured;
  for (let attempt = 1; ; attempt++) {
    const current = await getObjectIfExists(invocation.session, info);
    if (!current) return { object: await createObject(invocation, info, modified, dryRun), operation: 'created' };
    if (attempt === 1) printApplyWarnings(invocation, info, current);
    try {
      return await patchObject(invocation, info, modified, current, dryRun);
    } catch (error) {
      const isConflict = isStatusReason(error, 'Conflict');
      if (isConflict && attempt < maxAttempts) continue;
      if (invocation.flags.force && (isConflict || isStatusReason(error, 'Invalid'))) {
        return { object: await replaceByForce(invocation, info, modified), operation: 'configured' };
      }
      throw error;
    }
  }
}

function checkName(info: ResourceInfo): void {
  if (!info.object) throw new CliError('nothing to apply');
  if (info.name) return;
  const { generateName } = info.object.metadata;
  if (generateName) throw new CliError(`from ${generateName}: cannot use generate name with apply`);
  throw new CliError('resource name may not be empty');
}

async function createObject(
  { session, flags }: ApplyInvocation,
  info: ResourceInfo,
  body: Unstructured,
  dryRun: DryRun,
): Promise<Unstructured> {
  if (dryRun === 'client') return body;
  try {
    return await session.request<Unstructured>({
      method: 'POST',
      path: resourcePath(info.resource, info.namespace),
      query: writeQuery(dryRun, flags['field-manager'], flags.validate),
      body: withoutResourceVersion(body),
    });
  } catch (error) {
    throw addSourceToError(error, 'creating', info.source);
  }
}

function printApplyWarnings(invocation: ApplyInvocation, info: ResourceInfo, current: Unstructured): void {
  if (!hasLastApplied(current)) {
    invocation.err(
      `Warning: resource ${info.resource.plural}/${info.name} is missing the kubectl.kubernetes.io/last-applied-configuration annotation which is required by wherry apply. wherry apply should only be used on resources created declaratively by either wherry create --save-config or wherry apply. The missing annotation will be patched automatically.\n`,
    );
  }
  warnIfDeleting(invocation, current);
}

function warnIfDeleting(invocation: ApplyInvocation, { metadata }: Unstructured): void {
  if (metadata.deletionTimestamp) {
    invocation.err(`Warning: Detected changes to resource ${metadata.name} which is currently being deleted.\n`);
  }
}

async function patchObject(
  invocation: ApplyInvocation,
  info: ResourceInfo,
  modified: Unstructured,
  current: Unstructured,
  dryRun: DryRun,
): Promise<Applied> {
  const { session, flags } = invocation;
  const { createApplyPatch, overwrittenFields } = await import('./apply-patch.ts');
  const { patch, contentType } = createApplyPatch(info.resource, lastAppliedOf(current), modified, current);
  if (Object.keys(patch).length === 0) return { object: current, operation: 'unchanged' };
  const lost = flags.overwrite ? [] : overwrittenFields(lastAppliedOf(current), withoutLastApplied(modified), current);
  if (lost.length > 0)
    throw new CliError(
      `${info.resource.plural}/${info.name} has changed since the last apply, and --overwrite is false: ${lost.join(', ')}`,
    );
  if (dryRun === 'client') return { object: modified, operation: 'configured' };
  try {
    const object = await session.request<Unstructured>({
      method: 'PATCH',
      path: resourcePath(info.resource, info.namespace, info.name),
      query: writeQuery(dryRun, flags['field-manager'], flags.validate),
      contentType,
      body: patch,
    });
    return { object, operation: 'configured' };
  } catch (error) {
    if (isStatusReason(error, 'Conflict')) throw error;
    throw addPatchToError(error, info, patch);
  }
}

/** Adds the patch and the object's name to an error, like kubectl. */
function addPatchToError(error: unknown, info: ResourceInfo, patch: object): unknown {
  const { resource, namespace = '', name, source } = info;
  const group = `${resource.group}/${resource.version}`;
  const subject = `to:\nResource: "${group}, Resource=${resource.plural}", GroupVersionKind: "${group}, Kind=${resource.kind}"\nName: ${JSON.stringify(name)}, Namespace: ${JSON.stringify(namespace)}\nfor: ${JSON.stringify(source)}`;
  return addSourceToError(error, 'applying patch', `PATCH ${JSON.stringify(patch)} ${subject}`);
}

async function replaceByForce(
  invocation: ApplyInvocation,
  info: ResourceInfo,
  body: Unstructured,
): Promise<Unstructured> {
  const { session, flags } = invocation;
  const { deleteAndCreate } = await import('../modify/delete-and-create.ts');
  await getObject(session, info);
  return await deleteAndCreate(invocation, info, body, {
    propagationPolicy: parseCascade(flags.cascade),
    gracePeriodSeconds: flags['grace-period'],
    timeoutMs: flags.timeout,
    query: writeQuery('none', flags['field-manager'], flags.validate),
  });
}
