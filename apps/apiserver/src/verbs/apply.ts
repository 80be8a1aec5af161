import { apiVersionOf, Scale } from '@wherry/api';
import { applyDefaults } from '@wherry/api/defaults';
import {
  badRequest,
  clone,
  conflict,
  isAlreadyExists,
  isMap,
  isNotFound,
  StatusError,
  type JsonMap,
  type KubeObject,
  type Schema,
} from '@wherry/apimachinery';
import { authorizeAdditionalVerb } from '../access/authorization/authorizer.ts';
import type { ServerRegistry, SubresourceShape } from '../admission/plugin.ts';
import type { Entry } from '../cache/entry.ts';
import { pauseIfBlocking, runWithPauses } from '../event-loop/time-slices.ts';
import { acceptBody, parseYamlBody } from '../encoding/body.ts';
import { selectView } from '../encoding/views/select-view.ts';
import { groupResource } from '../registry/object-meta.ts';
import { cacheKey, type Served } from '../registry/served.ts';
import { encodedJsonAnswer, type Answer, type RequestContext } from '../request/context.ts';
import { chargeFields } from '../request/field-budget.ts';
import { booleanParameter } from '../request/query-values.ts';
import {
  applyObject,
  validateApplyConfiguration,
  formatGroupVersionKind,
  type AppliedObject,
  type ApplyOptions,
} from '../writes/apply.ts';
import { withWebhookConversions, type ConvertSync } from '../writes/webhook-conversions.ts';
import { createObject } from '../writes/create.ts';
import { setFieldManagers } from '../writes/managed-fields.ts';
import { updateObject } from '../writes/update.ts';
import { writeOptionsOf } from './create.ts';
import { decodeAs, fieldValidationOf } from './decode-object.ts';
import { checkNameAndNamespace } from './update.ts';

export const applyPatchType = 'application/apply-patch+yaml';
const attempts = 3;

/** Server-side apply (KEP-555): creates or changes the object. */
export async function applyPatch(context: RequestContext, registry: ServerRegistry, served: Served): Promise<Answer> {
  const view = selectView(context, served);
  const config = await readConfiguration(context, served.resource.schema);
  const { name, namespace, subresource } = context.info;
  const options = applyOptions(context);
  const produce = async (live: KubeObject | undefined): Promise<KubeObject> => {
    const object = await decodeApplied(context, served, await applied(registry, served, live, config, options));
    if (live === undefined) checkNew(served, object, name);
    checkNameAndNamespace(served, object, name, namespace);
    return object;
  };
  const update = () =>
    updateObject(registry, served, cacheKey(served, namespace, name), name, { ...options, applied: true }, produce);
  // A subresource needs an existing object.
  if (subresource !== '') return encodedJsonAnswer(200, view.one(await update()));
  for (let attempt = 1; ; attempt++) {
    try {
      return encodedJsonAnswer(200, view.one(await update()));
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
    try {
      return encodedJsonAnswer(
        201,
        view.one(await create(context, registry, served, await produce(undefined), options)),
      );
    } catch (error) {
      // Another client has created the object meanwhile.
      if (!isAlreadyExists(error) || attempt === attempts) throw error;
    }
  }
}

function applied(
  registry: ServerRegistry,
  served: Served,
  live: KubeObject | undefined,
  config: JsonMap,
  options: ApplyOptions,
): Promise<AppliedObject> {
  const work = (convertNow?: ConvertSync) =>
    runWithPauses(applyObject(registry, served, live, config, options, convertNow));
  return served.converter ? withWebhookConversions(work) : work();
}

/**
 * Creates the object. The permission to patch does not include this.
 * @throws {StatusError} 403 if the user may not create the object
 */
async function create(
  context: RequestContext,
  registry: ServerRegistry,
  served: Served,
  object: KubeObject,
  options: ApplyOptions,
): Promise<Entry> {
  await authorizeAdditionalVerb('create', context.user, context.info, registry.authorizer);
  const { managedFields } = object.metadata;
  return createObject(registry, served, object, context.info.namespace, { ...options, managedFields });
}

function checkNew(served: Served, object: KubeObject, name: string): void {
  const { uid } = object.metadata;
  if (uid !== undefined && uid !== '') {
    const why = `uid mismatch: the provided object specified uid ${uid}, and no existing object was found`;
    throw conflict(groupResource(served), name, why);
  }
  delete object.metadata.resourceVersion;
}

function applyOptions(context: RequestContext): ApplyOptions {
  const { subresource } = context.info;
  return { ...writeOptionsOf(context), subresource, force: booleanParameter(context.query, 'force') ?? false };
}

async function decodeApplied(
  context: RequestContext,
  served: Served,
  { object, managers }: AppliedObject,
): Promise<KubeObject> {
  const { resource } = served;
  const expected = { kind: resource.kind, apiVersion: apiVersionOf(resource) };
  chargeFields(context, resource.schema, object);
  await pauseIfBlocking();
  const copy = clone(object);
  await pauseIfBlocking();
  const warnings = context.warnings.length;
  const decoded = decodeAs(context, resource.schema, expected, copy);
  // These warnings are removed: clients were warned about stored fields when they wrote them, and the configuration
  // itself has been checked.
  context.warnings.length = warnings;
  applyDefaults(resource, decoded);
  if (resource.custom) chargeFields(context, resource.schema, decoded);
  setFieldManagers(decoded, managers);
  return decoded;
}

/**
 * Reads the apply configuration from the body. It is YAML, which includes JSON.
 * @throws {StatusError} 400 if it is malformed
 */
async function readConfiguration(context: RequestContext, schema: Schema): Promise<JsonMap> {
  await pauseIfBlocking();
  const body = context.body ?? Buffer.alloc(0);
  const { value, duplicates } = await parseYamlBody(body).catch((error: unknown) => {
    throw error instanceof StatusError ? badRequest(`error encoding patch: ${error.message}`) : error;
  });
  acceptBody(context, schema, value);
  if (value !== null && value !== undefined && !isMap(value))
    throw badRequest(
      'error decoding patch: error unmarshaling JSON: while decoding JSON: json: cannot unmarshal into Go value of type map[string]interface {}',
    );
  const validation = fieldValidationOf(context);
  if (duplicates.length > 0 && validation !== 'Ignore') {
    const why = `error converting YAML to JSON: yaml: unmarshal errors:\n${duplicates.map((line) => `  ${line}`).join('\n')}`;
    if (validation === 'Strict') throw badRequest(`error strict decoding patch: ${why}`);
    context.warnings.push(why.replaceAll('\n', ' '));
  }
  return value ?? {};
}

/**
 * Server-side apply for the subresource `scale`. `path` leads to the field of the object that has the number of
 * replicas. Returns the changed object.
 */
export async function applyScalePatch(
  context: RequestContext,
  registry: ServerRegistry,
  served: Served,
  path: readonly string[],
  shape: SubresourceShape,
): Promise<Entry> {
  const scale = await readConfiguration(context, Scale);
  const scaleVersion = 'autoscaling/v1';
  const [apiVersion, kind] = [scale['apiVersion'] ?? '', scale['kind'] ?? ''].map(String) as [string, string];
  if (apiVersion !== scaleVersion || kind !== 'Scale')
    throw badRequest(`invalid object type: ${formatGroupVersionKind(apiVersion, kind)}`);
  validateApplyConfiguration(Scale, scale, formatGroupVersionKind(apiVersion, kind));
  const { metadata, spec } = scale as { metadata?: JsonMap; spec?: JsonMap };
  if ((metadata?.['managedFields'] ?? null) !== null) throw badRequest('metadata.managedFields must be nil');
  const { resource } = served;
  const config: JsonMap = { apiVersion: apiVersionOf(resource), kind: resource.kind, metadata: metadata ?? {} };
  const replicas = spec?.['replicas'];
  if (replicas !== undefined && replicas !== null) {
    const inner = path.reduceRight<unknown>((value, name) => ({ [name]: value }), replicas);
    Object.assign(config, inner);
  }
  const { name, namespace } = context.info;
  const options = applyOptions(context);
  const key = cacheKey(served, namespace, name);
  return updateObject(registry, served, key, name, { ...options, shape, applied: true }, async (live) => {
    const object = await decodeApplied(context, served, await applied(registry, served, live, config, options));
    checkNameAndNamespace(served, object, name, namespace);
    return object;
  });
}
