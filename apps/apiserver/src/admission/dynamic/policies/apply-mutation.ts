import type { JsonPatchOperation, ObjectSchema } from '@wherry/apimachinery';
import { deepEqual, jsonPatch, PatchError, PatchTestError, type JsonMap, type KubeObject } from '@wherry/apimachinery';
import {
  atomicFieldPaths,
  ListItemError,
  mergeConfiguration,
  appliedConfigurationErrors,
} from '@wherry/apimachinery/managed-fields';
import { countValues } from '@wherry/cel';
import { pauseIfBlocking } from '../../../event-loop/time-slices.ts';
import type { AdmissionRequest } from '../../plugin.ts';
import { replaceRequestObject, reviewedObjectSchema } from '../replace-request-object.ts';
import type { ExpressionInput } from '../expressions.ts';
import { toApplyConfiguration, toJsonPatch } from '../mutation-library.ts';
import type { VersionedAttributes } from '../versioned-attributes.ts';
import type { CompiledMutation } from './compile.ts';

/** A cheap expression can return a list that contains the same large part many times. */
const maxResultValues = 300_000;

/**
 * Evaluates a mutation and applies the result to the object of the request. Throws an Error with upstream's message.
 * @returns true if the object has changed
 */
export async function applyMutation(
  { patchType, evaluation }: CompiledMutation,
  input: ExpressionInput,
  request: AdmissionRequest,
  attributes: VersionedAttributes,
): Promise<boolean> {
  const before = attributes.object;
  if (before === undefined) return false;
  // The conversion below can wait for a webhook, so the permit for expensive evaluations is returned before it.
  const result = await evaluation.run(input).finally(() => input[Symbol.dispose]());
  await pauseIfBlocking();
  if (countValues(result, maxResultValues) > maxResultValues)
    throw new Error('the result of the expression is too large');
  const isPatch = patchType === 'JSONPatch';
  const made = isPatch
    ? patched(before, toJsonPatch(result))
    : merged(reviewedObjectSchema(request, attributes), before, toApplyConfiguration(result));
  return !deepEqual(made, before) && replaceRequestObject(request, attributes, 'policy', () => made, isPatch);
}

function patched(before: KubeObject, operations: readonly JsonPatchOperation[]): unknown {
  try {
    return jsonPatch(before, operations);
  } catch (error) {
    // A JSON patch with a failed `test` operation changes nothing. This is not an error.
    if (error instanceof PatchTestError) return before;
    const why = error instanceof PatchError ? error.detail : (error as Error).message;
    throw new Error(`JSON Patch: ${why}`, { cause: error });
  }
}

/**
 * Merges the configuration like a server-side apply without a field manager. It adds and replaces fields, but never
 * removes any.
 */
function merged(schema: ObjectSchema, before: KubeObject, configuration: JsonMap): unknown {
  const { apiVersion, kind } = before;
  const applied = { ...configuration, apiVersion, kind };
  const why = appliedConfigurationErrors(schema, applied);
  if (why !== undefined)
    throw new Error(`error applying patch: failed to convert patch object to typed object: ${why}`);
  const atomic = atomicFieldPaths(schema, applied);
  if (atomic.length > 0) {
    const parts = `may not mutate atomic arrays, maps or structs: ${atomic.join(', ')}`;
    throw new Error(`error applying patch: invalid ApplyConfiguration: ${parts}`);
  }
  try {
    return mergeConfiguration(schema, before, applied);
  } catch (error) {
    if (!(error instanceof ListItemError)) throw error;
    const message = `error applying patch: failed to convert original object to typed object: ${error.message}`;
    throw new Error(message, { cause: error });
  }
}
