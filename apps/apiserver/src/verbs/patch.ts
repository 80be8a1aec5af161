import { apiVersionOf } from '@wherry/api';
import { applyDefaults } from '@wherry/api/defaults';
import {
  badRequest,
  fieldInvalid,
  formatGoValue,
  invalid,
  isBadRequest,
  isMap,
  jsonPatch,
  mergePatch,
  strategicMergePatch,
  unsupportedMediaType,
  type KubeObject,
} from '@wherry/apimachinery';
import type { ServerRegistry } from '../admission/plugin.ts';
import { pauseIfBlocking } from '../event-loop/time-slices.ts';
import { acceptBody, requestMediaType, parseJsonBody } from '../encoding/body.ts';
import { selectView } from '../encoding/views/select-view.ts';
import { cacheKey, type Served } from '../registry/served.ts';
import { encodedJsonAnswer, type Answer, type RequestContext } from '../request/context.ts';
import { chargeFields } from '../request/field-budget.ts';
import { updateObject } from '../writes/update.ts';
import { applyPatchType, applyPatch } from './apply.ts';
import { writeOptionsOf } from './create.ts';
import { decodeAs, fieldValidationOf } from './decode-object.ts';
import { checkNameAndNamespace } from './update.ts';

const jsonPatchType = 'application/json-patch+json';
const mergePatchType = 'application/merge-patch+json';
const strategicPatch = 'application/strategic-merge-patch+json';
const patchTypes = [jsonPatchType, mergePatchType, strategicPatch, applyPatchType];
/** Patch types for custom resources. Strategic merge patches need merge keys, which custom resources do not have. */
const customPatchTypes = [jsonPatchType, mergePatchType, applyPatchType];

export interface Patch {
  /**
   * Applies the patch to a copy of an object.
   * @throws {StatusError} 400, 413 or 422
   */
  apply(document: unknown): unknown;
  /** Duplicate keys in the patch, which strict validation reports. */
  readonly duplicates: readonly string[];
  /**
   * The patch as text, for the error message about an invalid result. If undefined, the message contains the result.
   */
  readonly shown?: string | undefined;
}

export async function patch(context: RequestContext, registry: ServerRegistry, served: Served): Promise<Answer> {
  if (requestMediaType(context) === applyPatchType) return applyPatch(context, registry, served);
  const view = selectView(context, served);
  const given = parsePatch(context, served);
  const { name, namespace, subresource } = context.info;
  const { resource } = served;
  let warned = false;
  const produce = async (old: KubeObject): Promise<KubeObject> => {
    const patched = given.apply(old);
    chargeFields(context, resource.schema, patched);
    await pauseIfBlocking();
    const before = context.warnings.length;
    const object = decodePatched(context, served, given, patched);
    // A retry would repeat the warnings.
    if (warned) context.warnings.length = before;
    warned = true;
    checkNameAndNamespace(served, object, name, namespace);
    applyDefaults(resource, object);
    if (resource.custom) chargeFields(context, resource.schema, object);
    return object;
  };
  const options = { ...writeOptionsOf(context), subresource };
  const entry = await updateObject(registry, served, cacheKey(served, namespace, name), name, options, produce);
  return encodedJsonAnswer(200, view.one(entry));
}

/**
 * Decodes the result of a patch.
 * @throws {StatusError} 422 if the result is invalid. As in upstream, the error names `patch` as the invalid field.
 */
function decodePatched(context: RequestContext, served: Served, given: Patch, patched: unknown): KubeObject {
  const { resource } = served;
  const expected = { kind: resource.kind, apiVersion: apiVersionOf(resource) };
  try {
    return decodeAs(context, resource.schema, expected, patched, given.duplicates);
  } catch (error) {
    if (!isBadRequest(error)) throw error;
    const why = (error as Error).message.replace(/^.{1,200}? cannot be handled as a \w+: /, '');
    throw invalid({ group: '', kind: '' }, '', [fieldInvalid('patch', given.shown ?? JSON.stringify(patched), why)]);
  }
}

/**
 * Returns the content type of a patch. As in upstream, it is checked before anything else in the request.
 * @throws {StatusError} 415 if the type is not supported
 */
export function checkPatchType(context: RequestContext, served: Served): string {
  const type = requestMediaType(context);
  const accepted = served.resource.custom && context.info.subresource !== 'scale' ? customPatchTypes : patchTypes;
  if (!accepted.includes(type)) throw unsupportedMediaType(accepted);
  return type;
}

/**
 * Parses the patch in the request body. Returns the function that applies it.
 * @throws {StatusError} 400 if the patch is malformed
 */
export function readPatch(context: RequestContext, served: Served): Patch['apply'] {
  return parsePatch(context, served).apply;
}

function parsePatch(context: RequestContext, served: Served): Patch {
  const type = requestMediaType(context);
  const strict = fieldValidationOf(context) !== 'Ignore';
  const { value, duplicates } = parseJsonBody(context.body ?? Buffer.alloc(0), strict);
  acceptBody(context, served.resource.schema, value);
  if (type === jsonPatchType) {
    const findings = strict ? [...duplicates, ...unknownInOperations(value)] : [];
    return {
      apply: (document) => jsonPatch(document, value),
      duplicates: findings.map((text) => `json patch ${text}`),
    };
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw badRequest('error decoding patch: json: cannot unmarshal into Go value of type map[string]interface {}');
  }
  if (type === mergePatchType) return { apply: (document) => mergePatch(document, value), duplicates };
  const { schema } = served.resource;
  return { apply: (document) => strategicMergePatch(schema, document, value), duplicates, shown: formatGoValue(value) };
}

const operationFields = new Set(['op', 'path', 'from', 'value']);
const maxFindings = 100;

function unknownInOperations(value: unknown): string[] {
  if (!Array.isArray(value)) return [];
  const findings: string[] = [];
  for (const [index, operation] of (value as unknown[]).entries()) {
    if (!isMap(operation)) continue;
    for (const key of Object.keys(operation)) {
      if (!operationFields.has(key)) findings.push(`unknown field "[${index}].${key}"`);
      if (findings.length >= maxFindings) return findings;
    }
  }
  return findings;
}
