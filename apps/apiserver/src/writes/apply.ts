import { apiVersionOf } from '@wherry/api';
import {
  badRequest,
  exceedsDepth,
  getOwn,
  isMap,
  parseExactJson,
  setOwn,
  type JsonMap,
  type KubeObject,
  type ObjectSchema,
  type Steps,
} from '@wherry/apimachinery';
import {
  applyConfiguration,
  applyConflict,
  compareObjects,
  difference,
  toFieldSet,
  ListItemError,
  isEmptyFieldSet,
  appliedConfigurationErrors,
  type ApplyResult,
  type FieldSet,
  type FieldManager,
  type WriteContext,
} from '@wherry/apimachinery/managed-fields';
import type { Registry } from '../registry/registry.ts';
import type { Served } from '../registry/served.ts';
import type { ConvertSync } from './webhook-conversions.ts';
import { emptyObject, managersAfterWrite, withoutManagedFields, fieldWriteContext } from './managed-fields.ts';
import { rejectOutdatedManagers } from './outdated-managers.ts';
import { storedManagersOf } from './stored-managers.ts';
import type { WriteOptions } from './write-options.ts';

const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';
const kubectl = 'kubectl';
const maxAnnotationBytes = 256 * 1024;

export interface ApplyOptions extends WriteOptions {
  readonly subresource: string;
  readonly force: boolean;
}

export interface AppliedObject {
  /** The merged object, before it is decoded and defaulted. It shares parts with the live object. */
  readonly object: JsonMap;
  readonly managers: readonly FieldManager[];
}

/**
 * Merges the configuration of a server-side apply into the live object, or into an empty one if there is none. Writes
 * nothing.
 * @throws {StatusError} 400 if the configuration does not match the kind, and 409 if other managers own the fields
 */
export function* applyObject(
  registry: Registry,
  served: Served,
  live: KubeObject | undefined,
  config: JsonMap,
  options: ApplyOptions,
  convertNow?: ConvertSync,
): Steps<AppliedObject> {
  checkConfiguration(served, config);
  yield;
  const { schema } = served.resource;
  const write = fieldWriteContext(registry, served, options.subresource, options, 'Apply', convertNow);
  const empty = { ...emptyObject(schema), apiVersion: config['apiVersion'], kind: config['kind'] } as KubeObject;
  const before = live === undefined ? empty : withoutManagedFields(live);
  let managers: readonly FieldManager[] = live === undefined ? [] : storedManagersOf(served.resource, live);
  if (registry.rejectsOutdatedManagers) rejectOutdatedManagers(served, managers, [before, config]);
  if (managers.length === 0 && live !== undefined) {
    const manager = { ...write.manager, operation: 'Update', name: 'before-first-apply' } as const;
    managers = managersAfterWrite({ ...write, manager }, [], empty, before);
  }
  function* attempt(force: boolean): Steps<ApplyResult> {
    try {
      yield;
      return yield* applyConfiguration(write, managers, before, config, force);
    } catch (error) {
      // The stored object has a list with duplicate keys.
      if (error instanceof ListItemError) throw badRequest(`failed to create typed live object: ${error.message}`);
      throw error;
    }
  }
  let applied = yield* attempt(options.force);
  if ('conflicts' in applied && options.manager === kubectl)
    applied = yield* settleHandOver(write, applied, before, attempt);
  yield;
  if ('conflicts' in applied) throw applyConflict(applied.conflicts);
  const object = applied.object as JsonMap;
  return {
    object: options.manager === kubectl ? withLastApplied(object, config) : object,
    managers: applied.managers,
  };
}

function checkConfiguration(served: Served, config: JsonMap): void {
  const { resource } = served;
  const apiVersion = textOf(config['apiVersion']);
  const kind = textOf(config['kind']);
  if (apiVersion !== apiVersionOf(resource) || kind !== resource.kind)
    throw badRequest(`invalid object type: ${formatGroupVersionKind(apiVersion, kind)}`);
  const metadata = config['metadata'];
  if (isMap(metadata) && (metadata['managedFields'] ?? null) !== null)
    throw badRequest('metadata.managedFields must be nil');
  validateApplyConfiguration(resource.schema, config, formatGroupVersionKind(apiVersion, kind));
}

/**
 * Checks that an apply configuration matches the schema.
 * @throws {StatusError} 400, with the message that upstream sends with status 500
 */
export function validateApplyConfiguration(schema: ObjectSchema, config: JsonMap, kind: string): void {
  const why = appliedConfigurationErrors(schema, config);
  if (why === undefined) return;
  const metadata = isMap(config['metadata']) ? config['metadata'] : {};
  const namespace = textOf(metadata['namespace']);
  const name = textOf(metadata['name']);
  throw badRequest(`failed to create typed patch object (${namespace}/${name}; ${kind}): ${why}`);
}

export function formatGroupVersionKind(apiVersion: string, kind: string): string {
  return `${apiVersion === '' || apiVersion.includes('/') ? apiVersion || '/' : `/${apiVersion}`}, Kind=${kind}`;
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}

/**
 * Handles the first server-side apply of kubectl after client-side applies. Fields that still have the values of the
 * last-applied annotation belong to kubectl, so they cause no conflict.
 */
function* settleHandOver(
  write: WriteContext,
  refused: Extract<ApplyResult, { conflicts: unknown }>,
  live: KubeObject,
  attempt: (force: boolean) => Steps<ApplyResult>,
): Steps<ApplyResult> {
  yield;
  const own = ownFromLastApplied(write, live);
  if (own === undefined) return refused;
  const conflicts = refused.conflicts
    .map(({ manager, fields }) => ({ manager, fields: difference(fields, own) }))
    .filter(({ fields }) => !isEmptyFieldSet(fields));
  return conflicts.length > 0 ? { conflicts } : yield* attempt(true);
}

function ownFromLastApplied(write: WriteContext, live: KubeObject): FieldSet | undefined {
  const text = getOwn(live.metadata.annotations, lastApplied);
  if (text === undefined || text === '') return undefined;
  let last: unknown;
  try {
    last = parseExactJson(text);
  } catch {
    // Anyone can write the annotation. An invalid one is ignored.
    return undefined;
  }
  if (!isMap(last) || exceedsDepth(last) || last['apiVersion'] !== write.manager.apiVersion) return undefined;
  if (appliedConfigurationErrors(write.schema, last) !== undefined) return undefined;
  const { added, modified, removed } = compareObjects(write.schema, last, live);
  return [modified, added, removed].reduce(difference, toFieldSet(write.schema, last));
}

/** Updates kubectl's last-applied annotation, so that a later client-side apply works. */
function withLastApplied(object: JsonMap, config: JsonMap): JsonMap {
  const metadata = object['metadata'];
  const annotations = isMap(metadata) ? metadata['annotations'] : undefined;
  if (!isMap(metadata) || !isMap(annotations) || textOf(annotations[lastApplied]) === '') return object;
  const next: JsonMap = { ...annotations, [lastApplied]: `${goJson(withoutAnnotation(config))}\n` };
  let size = 0;
  for (const [key, value] of Object.entries(next)) size += Buffer.byteLength(key) + Buffer.byteLength(textOf(value));
  if (size > maxAnnotationBytes) delete next[lastApplied];
  return { ...object, metadata: { ...metadata, annotations: next } };
}

function withoutAnnotation(config: JsonMap): JsonMap {
  const metadata = config['metadata'];
  if (!isMap(metadata) || !isMap(metadata['annotations'])) return config;
  const { [lastApplied]: _, ...annotations } = metadata['annotations'];
  const rest: JsonMap = { ...metadata };
  if (Object.keys(annotations).length > 0) rest['annotations'] = annotations;
  else delete rest['annotations'];
  return { ...config, metadata: rest };
}

/** Encodes JSON like Go: sorted keys, and escaped HTML characters. */
function goJson(value: unknown): string {
  return JSON.stringify(sorted(value)).replaceAll(
    /[<>&\u2028\u2029]/g,
    (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (!isMap(value)) return value;
  const result: JsonMap = {};
  for (const key of Object.keys(value).sort()) setOwn(result, key, sorted(value[key]));
  return result;
}
