import {
  badRequest,
  checkDepth,
  findDuplicateFields,
  parseExactJson,
  StatusError,
  unsupportedMediaType,
  type ObjectSchema,
  type Schema,
} from '@wherry/apimachinery';
import { pauseIfBlocking } from '../event-loop/time-slices.ts';
import type { RequestContext } from '../request/context.ts';
import { chargeFields } from '../request/field-budget.ts';
import { jsonSyntaxError } from './json-error.ts';

const protobuf = 'application/vnd.kubernetes.protobuf';
export const acceptedBodyTypes = ['application/json', 'application/yaml', protobuf];
const yamlTypes = new Set(['application/yaml', 'application/x-yaml', 'text/yaml']);

export interface ParsedBody {
  value: unknown;
  /** Messages about duplicate keys, for strict field validation. */
  duplicates: string[];
}

/** Returns the media type of the request body without parameters. As in upstream, the default is JSON. */
export function requestMediaType(context: RequestContext): string {
  const header = context.headers['content-type'] ?? '';
  const type = header.split(';', 1)[0]!.trim().toLowerCase();
  return type === '' ? 'application/json' : type;
}

/**
 * Parses the request body. The value of an empty body is undefined. Throws 415 for unsupported media types and 400 for
 * invalid data.
 * @param schema the schema of the expected object
 */
export async function parseBody(context: RequestContext, schema: ObjectSchema): Promise<ParsedBody> {
  const parsed = await parseUncountedBody(context, schema, false);
  acceptBody(context, schema, parsed.value);
  return parsed;
}

/** Checks the number of fields in a parsed body, and records the body for the audit log. */
export function acceptBody(context: RequestContext, schema: Schema, value: unknown): void {
  chargeFields(context, schema, value);
  if (value !== undefined) context.audit?.sent(value);
}

/**
 * Like parseBody(), but the caller must call acceptBody().
 * @param findDuplicates reports duplicate keys in JSON
 */
export async function parseUncountedBody(
  context: RequestContext,
  schema: ObjectSchema,
  findDuplicates: boolean,
): Promise<ParsedBody> {
  await pauseIfBlocking();
  const type = requestMediaType(context);
  const body = context.body;
  if (body === undefined || body.length === 0) return { value: undefined, duplicates: [] };
  if (type === 'application/json') {
    const { value } = parseJsonBody(body, false, kindOf(schema));
    await pauseIfBlocking();
    return { value, duplicates: findDuplicates ? findDuplicateFields(body.toString()) : [] };
  }
  if (yamlTypes.has(type)) {
    const { value, duplicates } = await parseYamlBody(body);
    const findings = duplicates.length === 0 ? [] : [`yaml: unmarshal errors:\n  ${duplicates.join('\n  ')}`];
    return { value, duplicates: findings };
  }
  // Custom resources have no protobuf encoding. Only their schemas have a rule for unknown fields.
  const builtIn = schema.unknown === undefined;
  if (type === protobuf && builtIn) return { value: await parseProtobuf(body, schema), duplicates: [] };
  throw unsupportedMediaType(
    builtIn ? acceptedBodyTypes : acceptedBodyTypes.filter((accepted) => accepted !== protobuf),
  );
}

/** Parses a protobuf body, which Go clients send for built-in kinds. The decoder is loaded on first use. */
async function parseProtobuf(body: Buffer, schema: ObjectSchema): Promise<unknown> {
  const { decodeProtobufEnvelope, decodeProtobufMessage } = await import('@wherry/api/protobuf');
  await pauseIfBlocking();
  try {
    const { apiVersion, kind, raw } = decodeProtobufEnvelope(body);
    const object = decodeProtobufMessage(schema, raw);
    checkDepth(object);
    if (kind !== '') object['kind'] = kind;
    if (apiVersion !== '') object['apiVersion'] = apiVersion;
    return object;
  } catch (error) {
    throw badRequest(`the object provided is unrecognized (must be of type protobuf): ${(error as Error).message}`);
  }
}

/**
 * Parses a JSON body.
 * @param findDuplicates reports duplicate keys
 * @param kind the expected kind, for error messages
 * @throws {StatusError} 400 for invalid JSON
 */
export function parseJsonBody(body: Buffer, findDuplicates: boolean, kind = 'JSON'): ParsedBody {
  const text = body.toString();
  let value: unknown;
  try {
    value = parseExactJson(text);
  } catch {
    const why = `couldn't get version/kind; json parse error: ${jsonSyntaxError(text)}`;
    throw badRequest(`the object provided is unrecognized (must be of type ${kind}): ${why} (${summary(body)})`);
  }
  checkDepth(value);
  return { value, duplicates: findDuplicates ? findDuplicateFields(text) : [] };
}

/**
 * Parses a YAML body, which can also contain JSON.
 * @throws {StatusError} 400 for invalid YAML
 */
export async function parseYamlBody(body: Buffer): Promise<ParsedBody> {
  // Clients often send JSON as YAML. The JSON parser is much faster.
  if (/^\s*[{[]/.test(body.subarray(0, 64).toString('latin1'))) {
    try {
      const { value, duplicates } = parseJsonBody(body, true);
      // In case of duplicate keys, the YAML parser must report their lines.
      if (duplicates.length === 0) return { value, duplicates };
    } catch (error) {
      const isSyntax = error instanceof StatusError && error.message.startsWith('the object provided is unrecognized');
      if (!isSyntax) throw error;
    }
  }
  const { readYaml } = await import('./read-yaml.ts');
  await pauseIfBlocking();
  return readYaml(body.toString());
}

const summaryBytes = 30;

/**
 * Returns the beginning of the body for error messages. As in upstream, it is hexadecimal unless it begins like a JSON
 * object.
 */
function summary(body: Buffer): string {
  if (body.length === 0) return '<empty>';
  const shown = body.subarray(0, summaryBytes);
  const text = body[0] === 0x7b ? shown.toString() : shown.toString('hex');
  return body.length > summaryBytes ? `${text} ...` : text;
}

function kindOf(schema: ObjectSchema): string {
  return schema.id === '' ? 'object' : schema.id.slice(schema.id.lastIndexOf('.') + 1);
}
