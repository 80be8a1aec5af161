import {
  deepEqual,
  fieldDuplicate,
  fieldForbidden,
  fieldInvalid,
  fieldRequired,
  fieldTooLong,
  isDns1123Label,
  isLabelValue,
  isQualifiedName,
  type Condition,
  type FieldError,
  type LabelSelector,
  type ObjectMeta,
  type TemplateMeta,
  type OwnerReference,
} from '@wherry/apimachinery';
import {
  invalidWithMessages,
  validateNonNegative,
  validateQualifiedName,
  validateRequiredEnum,
  type FieldErrors,
} from './rules.ts';
import { asNewerRule } from './stored-errors.ts';

/**
 * A check of an object name.
 * @returns upstream's messages; empty for valid names
 */
type NameCheck = (name: string) => string[];

const maxAnnotationBytes = 256 * 1024;

/**
 * Validates the metadata of an object.
 * @param isCustom true for custom resources, whose finalizers need no path: `example.com` is valid as well as
 * `example.com/x`
 */
export function* validateMetadata(
  meta: ObjectMeta,
  namespaced: boolean,
  checkName: NameCheck,
  isCustom = false,
): FieldErrors {
  yield* validateGenerateName(meta, checkName);
  yield* validateNonNegative(meta.generation, 'metadata.generation');
  if (!meta.name) yield fieldRequired('metadata.name', 'name or generateName is required');
  else for (const message of checkName(meta.name)) yield fieldInvalid('metadata.name', meta.name, message);
  if (namespaced) {
    if (!meta.namespace) yield fieldRequired('metadata.namespace');
    else {
      for (const message of isDns1123Label(meta.namespace)) {
        yield fieldInvalid('metadata.namespace', meta.namespace, message);
      }
    }
  } else if (meta.namespace) {
    yield fieldForbidden('metadata.namespace', 'not allowed on this type');
  }
  yield* validateMutableMetadata(meta, isCustom);
}

export function validateGenerateName({ generateName }: ObjectMeta, checkName: NameCheck): FieldErrors {
  if (!generateName) return [];
  return invalidWithMessages(checkName(maskTrailingDash(generateName)), generateName, 'metadata.generateName');
}

export function* validateMetadataUpdate(meta: ObjectMeta, old: ObjectMeta, isCustom = false): FieldErrors {
  if (old.deletionTimestamp !== undefined) {
    const before = new Set(old.finalizers);
    const added = (meta.finalizers ?? []).filter((finalizer) => !before.has(finalizer));
    if (added.length > 0) {
      const detail = `no new finalizers can be added if the object is being deleted, found new finalizers ${formatGoStrings(added)}`;
      yield fieldForbidden('metadata.finalizers', detail);
    }
  }
  for (const field of ['name', 'namespace', 'uid', 'creationTimestamp', 'deletionTimestamp'] as const) {
    yield* validateImmutable(meta[field], old[field], `metadata.${field}`);
  }
  yield* validateImmutable(
    meta.deletionGracePeriodSeconds,
    old.deletionGracePeriodSeconds,
    'metadata.deletionGracePeriodSeconds',
  );
  yield* validateMutableMetadata(meta, isCustom);
}

export function validateImmutable(value: unknown, old: unknown, field: string): FieldError[] {
  return deepEqual(value, old) ? [] : [fieldInvalid(field, value, 'field is immutable')];
}

export function* validateLabels(labels: Readonly<Record<string, string>> | undefined, field: string): FieldErrors {
  for (const [key, value] of Object.entries(labels ?? {})) {
    for (const message of isQualifiedName(key)) yield fieldInvalid(field, key, message);
    for (const message of isLabelValue(value)) yield fieldInvalid(field, value, message);
  }
}

export function* validateAnnotations(
  annotations: Readonly<Record<string, string>> | undefined,
  field: string,
): FieldErrors {
  let bytes = 0;
  for (const [key, value] of Object.entries(annotations ?? {})) {
    for (const message of isQualifiedName(key.toLowerCase())) yield fieldInvalid(field, key, message);
    bytes += byteLength(key) + byteLength(value);
  }
  if (bytes > maxAnnotationBytes) yield fieldTooLong(field, maxAnnotationBytes);
}

/** Validates the metadata in the template of a claim, which may only have labels and annotations. */
export function* validateTemplateMetadata(meta: TemplateMeta | undefined, field: string): FieldErrors {
  const { labels, annotations, ...others } = meta ?? {};
  yield* validateLabels(labels, `${field}.labels`);
  yield* validateAnnotations(annotations, `${field}.annotations`);
  for (const [name, value] of Object.entries(others))
    if (value !== undefined) yield* asNewerRule([fieldForbidden(`${field}.${name}`, 'cannot be set')]);
}

export function byteLength(text: string): number {
  return /^[\0-\x7f]*$/.test(text) ? text.length : new TextEncoder().encode(text).length;
}

function* validateMutableMetadata(meta: ObjectMeta, isCustom: boolean): FieldErrors {
  yield* validateLabels(meta.labels, 'metadata.labels');
  yield* validateAnnotations(meta.annotations, 'metadata.annotations');
  yield* validateOwnerReferences(meta.ownerReferences ?? []);
  yield* validateFinalizers(meta.finalizers ?? [], isCustom);
}

function* validateOwnerReferences(references: readonly OwnerReference[]): FieldErrors {
  const field = 'metadata.ownerReferences';
  let controller: OwnerReference | undefined;
  for (const [index, reference] of references.entries()) {
    const path = `${field}[${index}]`;
    if (reference.apiVersion !== '' && !isApiVersion(reference.apiVersion)) {
      yield fieldInvalid(`${path}.apiVersion`, reference.apiVersion, 'must be <group>/<version> or <version>');
    }
    for (const key of ['apiVersion', 'kind', 'name', 'uid'] as const) {
      if (reference[key] === '') yield fieldRequired(`${path}.${key}`, 'must not be empty');
    }
    if (reference.apiVersion === 'v1' && reference.kind === 'Event') {
      yield fieldInvalid(path, reference, '/v1, Kind=Event is disallowed from being an owner');
    }
    if (reference.controller !== true) continue;
    if (controller !== undefined) {
      const detail = `Only one reference can have Controller set to true. Found "true" in references for ${controller.kind}/${controller.name} and ${reference.kind}/${reference.name}`;
      yield fieldInvalid(field, references, detail);
    }
    controller ??= reference;
  }
}

function isApiVersion(text: string): boolean {
  const parts = text.split('/');
  return parts.length <= 2 && (parts.at(-1) ?? '') !== '';
}

function* validateFinalizers(finalizers: readonly string[], isCustom: boolean): FieldErrors {
  const field = 'metadata.finalizers';
  for (const [index, name] of finalizers.entries()) {
    const path = `${field}[${index}]`;
    yield* isQualifiedName(name).map((message) => fieldInvalid(field, name, message));
    if (!isCustom && isFinalizerWithoutPath(name)) {
      yield fieldInvalid(path, name, 'name is neither a standard finalizer name nor is it fully qualified');
    }
  }
  if (finalizers.includes('orphan') && finalizers.includes('foregroundDeletion')) {
    const detail = 'finalizer orphan and foregroundDeletion cannot be both set';
    yield fieldInvalid(field, finalizers, detail);
  }
}

export function isFinalizerWithoutPath(name: string): boolean {
  return !name.includes('/') && !['orphan', 'foregroundDeletion', 'kubernetes'].includes(name);
}

/**
 * Replaces the last dash of a generateName such as `web-` with a letter. Upstream validates the result like a complete
 * name.
 */
function maskTrailingDash(name: string): string {
  return name.length > 1 && name.endsWith('-') ? `${name.slice(0, -1)}a` : name;
}

function formatGoStrings(list: readonly string[]): string {
  return `[]string{${list.map((item) => JSON.stringify(item)).join(', ')}}`;
}

export function* validateLabelSelector(selector: LabelSelector | undefined, field: string): FieldErrors {
  if (selector === undefined) return;
  yield* validateLabels(selector.matchLabels, `${field}.matchLabels`);
  for (const [index, expression] of (selector.matchExpressions ?? []).entries()) {
    const path = `${field}.matchExpressions[${index}]`;
    const values = expression.values ?? [];
    switch (expression.operator) {
      case 'In':
      case 'NotIn':
        if (values.length === 0) {
          yield fieldRequired(`${path}.values`, "must be specified when `operator` is 'In' or 'NotIn'");
        }
        break;
      case 'Exists':
      case 'DoesNotExist':
        if (values.length > 0) {
          yield fieldForbidden(`${path}.values`, "may not be specified when `operator` is 'Exists' or 'DoesNotExist'");
        }
        break;
      default:
        yield fieldInvalid(`${path}.operator`, expression.operator, 'not a valid selector operator');
    }
    yield* validateQualifiedName(expression.key, `${path}.key`);
    for (const [i, value] of values.entries())
      yield* invalidWithMessages(isLabelValue(value), value, `${path}.values[${i}]`);
  }
}

const maxConditionReasonLength = 1024;
const maxConditionMessageLength = 32_768;
const conditionReasonPattern = '[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?';
const conditionReasonMessage =
  "a condition reason must start with alphabetic character, optionally followed by a string of alphanumeric characters or '_,:', and must end with an alphanumeric character or '_' " +
  `(e.g. 'my_name',  or 'MY_NAME',  or 'MyName',  or 'ReasonA,ReasonB',  or 'ReasonA:ReasonB', regex used for validation is '${conditionReasonPattern}')`;

/** Validates conditions of the type metav1.Condition. */
export function* validateConditions(list: readonly Condition[] | undefined, field: string): FieldErrors {
  const types = new Set<string>();
  for (const [index, condition] of (list ?? []).entries()) {
    const path = `${field}[${index}]`;
    const { type, reason, message } = condition;
    if (types.has(type)) yield fieldDuplicate(path, type);
    types.add(type);
    if (type === '') yield fieldRequired(`${path}.type`, 'is required');
    else yield* validateQualifiedName(type, `${path}.type`);
    yield* validateRequiredEnum(condition.status, ['False', 'True', 'Unknown'], `${path}.status`);
    yield* validateNonNegative(condition.observedGeneration, `${path}.observedGeneration`);
    if (!condition.lastTransitionTime) yield fieldRequired(`${path}.lastTransitionTime`);
    if (reason === '') yield fieldRequired(`${path}.reason`);
    else if (!new RegExp(`^${conditionReasonPattern}$`).test(reason))
      yield fieldInvalid(`${path}.reason`, reason, conditionReasonMessage);
    if (reason.length > maxConditionReasonLength) yield fieldTooLong(`${path}.reason`, maxConditionReasonLength);
    if (message.length > maxConditionMessageLength) yield fieldTooLong(`${path}.message`, maxConditionMessageLength);
  }
}

/**
 * The validation functions of a kind. `name` checks metadata.name, by default as a DNS subdomain. `update` validates
 * the new object and the change; if it is absent, `create` validates the new object.
 */
export interface Validator {
  name?: NameCheck;
  create?: (object: never) => FieldErrors;
  update?: (object: never, old: never) => FieldErrors;
  status?: (object: never, old: never) => FieldErrors;
}
