import { applyDefaults } from '@wherry/api/defaults';
import {
  clone,
  countFields,
  maxFields,
  tooManyFields,
  decode,
  decodeFailureMessage,
  deepEqual,
  type KubeObject,
  type ObjectMeta,
  type ObjectSchema,
} from '@wherry/apimachinery';
import { pauseIfBlocking } from '../../event-loop/time-slices.ts';
import type { AdmissionRequest } from '../plugin.ts';
import { convertToVersion, type VersionedAttributes } from './versioned-attributes.ts';

/** Metadata fields that webhooks and policies cannot change. */
const kept = [
  'namespace',
  'uid',
  'creationTimestamp',
  'deletionTimestamp',
  'deletionGracePeriodSeconds',
  'generation',
  'managedFields',
  'resourceVersion',
] as const satisfies readonly (keyof ObjectMeta)[];

/**
 * Returns the schema of the object that webhooks and policies receive. For a subresource such as Scale, that is the
 * schema of the subresource.
 */
export function reviewedObjectSchema({ shape }: AdmissionRequest, { target }: VersionedAttributes): ObjectSchema {
  return shape?.schema ?? target.resource.schema;
}

/**
 * Replaces the object of the request in place. The new object is pruned and defaulted like a request body. Throws an
 * Error if it does not match the schema.
 * @param attributes the request in the version that the webhook or policy matches
 * @param by the webhook or policy, for error messages
 * @param make returns the new object for the current one, both in the version of `attributes`
 * @param strict rejects unknown fields of built-in kinds instead of pruning them
 * @returns true if the object has changed
 */
export async function replaceRequestObject(
  request: AdmissionRequest,
  attributes: VersionedAttributes,
  by: string,
  make: (before: KubeObject) => unknown,
  strict = false,
): Promise<boolean> {
  const { object, served, shape } = request;
  if (object === undefined || attributes.object === undefined)
    throw new Error(`${by} attempted to modify the object, which is not supported for this operation`);
  const { resource } = attributes.target;
  const schema = reviewedObjectSchema(request, attributes);
  await pauseIfBlocking();
  const made = make(attributes.object);
  const fields = countFields(schema, made);
  if (fields > maxFields && fields > countFields(schema, attributes.object)) throw tooManyFields();
  await pauseIfBlocking();
  const decoded = decode<KubeObject>(schema as never, made);
  const { kind = '', apiVersion = '' } = attributes.object;
  if (decoded.errors.length > 0) throw new Error(decodeFailureMessage(kind, apiVersion, decoded.errors));
  if (strict && !resource.custom && decoded.strict.length > 0)
    throw new Error(`strict decoding error: ${decoded.strict.join(', ')}`);
  // The clone protects the input of `decode`, whose result shares unchanged parts with it.
  const next = clone(decoded.object);
  if (!shape) applyDefaults(resource, next);
  if (deepEqual(next, attributes.object)) return false;
  if (shape?.part) shape.part.put(object, next);
  // The object of a CONNECT request contains the options of the connection, such as PodExecOptions. It has no metadata.
  else if (request.operation === 'CONNECT') replace(object, next);
  else become(object, shape ? next : await convertToVersion(attributes.target, served, next));
  return true;
}

/** Changes the object and its metadata in place, because the callers hold references to both. */
function become(object: KubeObject, next: KubeObject): void {
  const { metadata } = object;
  const before = Object.fromEntries(kept.map((name) => [name, metadata[name]]));
  replace(metadata, { ...next.metadata, ...before });
  for (const name of kept) if (metadata[name] === undefined) delete metadata[name];
  replace(object, { ...next, metadata });
}

function replace(target: object, source: object): void {
  for (const name of Object.keys(target)) if (!Object.hasOwn(source, name)) Reflect.deleteProperty(target, name);
  Object.assign(target, source);
}
