import { apiVersionOf } from '@wherry/api';
import { applyDefaults } from '@wherry/api/defaults';
import {
  badRequest,
  decode,
  decodeFailureMessage,
  findUnknownAndDuplicateFields,
  isMap,
  strictFailureMessage,
  type JsonMap,
  type KubeObject,
  type ObjectSchema,
} from '@wherry/apimachinery';
import { pauseIfBlocking } from '../event-loop/time-slices.ts';
import { acceptBody, parseUncountedBody, requestMediaType } from '../encoding/body.ts';
import type { Served } from '../registry/served.ts';
import type { RequestContext } from '../request/context.ts';
import { chargeFields } from '../request/field-budget.ts';
import { firstErrorsOfLargeObject } from './large-object.ts';

export type FieldValidation = 'Strict' | 'Warn' | 'Ignore';

export function fieldValidationOf(context: RequestContext): FieldValidation {
  const value = context.query.get('fieldValidation') ?? '';
  return value === 'Strict' || value === 'Ignore' ? value : 'Warn';
}

/**
 * Returns the object in the request body: parsed, checked against the schema and defaulted. The caller may change it.
 */
export async function decodeObject(context: RequestContext, served: Served): Promise<KubeObject> {
  const validation = fieldValidationOf(context);
  const { resource } = served;
  const { value, duplicates } = await parseUncountedBody(context, resource.schema, validation !== 'Ignore');
  await pauseIfBlocking();
  try {
    acceptBody(context, resource.schema, value);
  } catch (error) {
    throw (await firstErrorsOfLargeObject(context, served, value, error)) ?? error;
  }
  await pauseIfBlocking();
  const expected = { kind: resource.kind, apiVersion: apiVersionOf(resource) };
  const object = decodeAs(context, resource.schema, expected, value, duplicates);
  await pauseIfBlocking();
  applyDefaults(resource, object);
  if (resource.custom) chargeFields(context, resource.schema, object);
  return object;
}

/** Checks a parsed body against a schema. The parameter fieldValidation determines what happens with unknown fields. */
export function decodeAs(
  context: RequestContext,
  schema: ObjectSchema,
  expected: { kind: string; apiVersion: string },
  value: unknown,
  duplicates: readonly string[] = [],
): KubeObject {
  if (!isMap(value))
    throw badRequest(
      `the object provided is unrecognized (must be of type ${expected.kind}): couldn't get version/kind; json parse error`,
    );
  checkKind(expected, value);
  const version = expected.apiVersion.slice(expected.apiVersion.indexOf('/') + 1);
  const { object, errors, strict } = decode(schema, value);
  if (errors.length > 0) throw badRequest(decodeFailureMessage(expected.kind, version, errors));
  report(context, expected.kind, version, inOrderOfBody(context, schema, [...duplicates, ...strict]));
  const decoded = object as unknown as KubeObject;
  decoded.kind = expected.kind;
  decoded.apiVersion = expected.apiVersion;
  keepReset(value, decoded);
  return decoded;
}

/**
 * Copies an empty list of managed fields from the body to the decoded object. Decoding omits the list, but clients send
 * it to remove all managed fields.
 */
function keepReset(value: JsonMap, object: KubeObject): void {
  const sent = isMap(value['metadata']) ? value['metadata']['managedFields'] : undefined;
  if (Array.isArray(sent) && sent.length === 0) object.metadata.managedFields = [];
}

/**
 * Sorts the unknown and duplicate fields of a built-in kind by their positions in a JSON body. For custom resources and
 * patches, upstream reports the duplicates first.
 */
function inOrderOfBody(context: RequestContext, schema: ObjectSchema, findings: string[]): string[] {
  if (findings.length < 2 || schema.unknown !== undefined || requestMediaType(context) !== 'application/json')
    return findings;
  const ordered = findUnknownAndDuplicateFields(String(context.body), schema);
  // Only the decoder knows the schema of a value that can have several types.
  return [...new Set([...ordered, ...findings.filter((finding) => finding.startsWith('unknown'))])];
}

function report(context: RequestContext, kind: string, version: string, findings: readonly string[]): void {
  if (findings.length === 0) return;
  const validation = fieldValidationOf(context);
  if (validation === 'Strict') throw badRequest(strictFailureMessage(kind, version, findings));
  if (validation === 'Warn') context.warnings.push(...findings);
}

function checkKind(expected: { kind: string; apiVersion: string }, value: JsonMap): void {
  const kind = textOf(value['kind']);
  const apiVersion = textOf(value['apiVersion']);
  if (apiVersion !== '' && apiVersion !== expected.apiVersion) {
    const message = `the API version in the data (${apiVersion}) does not match the expected API version (${expected.apiVersion})`;
    throw badRequest(message);
  }
  if (kind === '' || kind === expected.kind) return;
  const version = expected.apiVersion.slice(expected.apiVersion.indexOf('/') + 1);
  const why = `converting (${version}.${kind}) to (${expected.kind}): unknown conversion`;
  throw badRequest(`${kind} in version ${JSON.stringify(version)} cannot be handled as a ${expected.kind}: ${why}`);
}

function textOf(value: unknown): string {
  if (value === undefined || value === null) return '';
  return typeof value === 'string' ? value : JSON.stringify(value);
}
