import { fieldInvalid, fieldNotSupported, fieldRequired, isLabelValue } from '@wherry/apimachinery';
import type {
  DeviceClass,
  DeviceConstraint,
  DeviceRequest,
  DeviceSelector,
  DeviceToleration,
  DynamicResourceClaim,
  ExactDeviceRequest,
  ResourceClaimSpec,
  ResourceClaimTemplate,
} from '../../types/resource.ts';
import { validateImmutable, validateTemplateMetadata } from '../metadata.ts';
import { isExtendedResource } from '../resource-requirements.ts';
import {
  invalidIf,
  invalidWithMessages,
  validateDns1123Label,
  validateDns1123Subdomain,
  validateOptionalEnum,
  validateQualifiedName,
  validateRequiredEnum,
  type FieldErrors,
} from '../rules.ts';
import {
  byName,
  byValue,
  maxDeviceListItems,
  validateAttributeName,
  validateDeviceConfiguration,
  validateItems,
} from './device-rules.ts';

const maxFirstAvailableRequests = 8;
const maxTolerations = 16;
export const deviceTaintEffects = ['NoExecute', 'NoSchedule', 'None'];

export function validateResourceClaim({ spec }: DynamicResourceClaim): FieldErrors {
  return validateResourceClaimSpec(spec, 'spec');
}

export function* validateResourceClaimTemplate({ spec }: ResourceClaimTemplate): FieldErrors {
  yield* validateTemplateMetadata(spec.metadata, 'spec.metadata');
  yield* validateResourceClaimSpec(spec.spec, 'spec.spec');
}

/** The specs of ResourceClaims and of their templates are immutable. */
export function validateResourceClaimUpdate(object: { spec: unknown }, old: { spec: unknown }): FieldErrors {
  return validateImmutable(object.spec, old.spec, 'spec');
}

export function* validateDeviceClass({ spec }: DeviceClass): FieldErrors {
  yield* validateItems(spec.selectors, maxDeviceListItems, 'spec.selectors', validateDeviceSelector);
  yield* validateItems(spec.config, maxDeviceListItems, 'spec.config', validateDeviceConfiguration);
  const name = spec.extendedResourceName;
  const isInvalid = name !== undefined && !isExtendedResource(name);
  yield* invalidIf(isInvalid, 'spec.extendedResourceName', name, 'must be a valid extended resource name');
}

function* validateResourceClaimSpec(spec: ResourceClaimSpec, parent: string): FieldErrors {
  const field = `${parent}.devices`;
  const { requests, constraints, config } = spec.devices ?? {};
  const known = deviceRequestNames(spec);
  yield* validateItems(requests, maxDeviceListItems, `${field}.requests`, validateDeviceRequest, byName);
  yield* validateItems(constraints, maxDeviceListItems, `${field}.constraints`, function* (constraint, path) {
    yield* validateRequestReferences(constraint.requests, known, `${path}.requests`);
    yield* validateConstraint(constraint, path);
  });
  yield* validateItems(config, maxDeviceListItems, `${field}.config`, function* (item, path) {
    yield* validateRequestReferences(item.requests, known, `${path}.requests`);
    yield* validateDeviceConfiguration(item, path);
  });
}

function* validateConstraint(constraint: DeviceConstraint, field: string): FieldErrors {
  const type = constraint.matchAttribute === undefined ? 'distinctAttribute' : 'matchAttribute';
  const name = constraint[type];
  if (name === undefined)
    yield fieldRequired(field, 'exactly one of `matchAttribute` or `distinctAttribute` is required');
  else {
    yield* validateAttributeName(name, `${field}.${type}`);
    yield* invalidIf(name !== '' && !name.includes('/'), `${field}.${type}`, name, 'must include a domain');
  }
}

/** Returns the names by which other fields can refer to requests: `request` or `request/subrequest`. */
export function deviceRequestNames({ devices }: ResourceClaimSpec): Set<string> {
  return new Set(
    (devices?.requests ?? []).flatMap(({ name, firstAvailable = [] }) => [
      name,
      ...firstAvailable.map((request) => `${name}/${request.name}`),
    ]),
  );
}

export function validateRequestReferences(
  names: string[] | undefined,
  known: ReadonlySet<string>,
  field: string,
): FieldErrors {
  return validateItems(
    names,
    maxDeviceListItems,
    field,
    (name, path) => validateRequestReference(name, known, path),
    byValue,
  );
}

export function validateRequestReference(name: string, known: ReadonlySet<string>, field: string): FieldErrors {
  const detail =
    "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'";
  return invalidIf(!known.has(name), field, name, detail);
}

function* validateDeviceRequest({ name, exactly, firstAvailable = [] }: DeviceRequest, field: string): FieldErrors {
  yield* validateDns1123Label(name, `${field}.name`);
  const exactlyOneMessage = 'exactly one of `exactly` or `firstAvailable` is required';
  if (exactly === undefined && firstAvailable.length === 0) yield fieldRequired(field, exactlyOneMessage);
  else if (exactly !== undefined && firstAvailable.length > 0) {
    yield fieldInvalid(field, null, `${exactlyOneMessage}, but multiple fields are set`);
  } else if (exactly !== undefined) yield* validateExactDeviceRequest(exactly, `${field}.exactly`);
  else
    yield* validateItems(
      firstAvailable,
      maxFirstAvailableRequests,
      `${field}.firstAvailable`,
      validateSubRequest,
      byName,
    );
}

function* validateSubRequest(request: ExactDeviceRequest & { name: string }, field: string): FieldErrors {
  yield* validateDns1123Label(request.name, `${field}.name`);
  yield* validateExactDeviceRequest(request, field);
}

function* validateExactDeviceRequest(request: ExactDeviceRequest, field: string): FieldErrors {
  const { deviceClassName, allocationMode = '', count = 0 } = request;
  if (deviceClassName === '') yield fieldRequired(`${field}.deviceClassName`);
  else yield* validateDns1123Subdomain(deviceClassName, `${field}.deviceClassName`);
  yield* validateItems(request.selectors, maxDeviceListItems, `${field}.selectors`, validateDeviceSelector);
  if (allocationMode === 'All') {
    yield* invalidIf(count !== 0, `${field}.count`, count, "must not be specified when allocationMode is 'All'");
  } else if (allocationMode === 'ExactCount') {
    yield* invalidIf(count <= 0, `${field}.count`, count, 'must be greater than zero');
  } else yield fieldNotSupported(`${field}.allocationMode`, allocationMode, ['All', 'ExactCount']);
  yield* validateItems(request.tolerations, maxTolerations, `${field}.tolerations`, validateDeviceToleration);
}

function* validateDeviceToleration(
  { key, operator, value = '', effect }: DeviceToleration,
  field: string,
): FieldErrors {
  if (key) yield* validateQualifiedName(key, `${field}.key`);
  yield* validateRequiredEnum(operator, ['Equal', 'Exists'], `${field}.operator`);
  if (operator === 'Equal') yield* invalidWithMessages(isLabelValue(value), value, `${field}.value`);
  if (operator === 'Exists')
    yield* invalidIf(value !== '', `${field}.value`, value, 'must be empty for operator `Exists`');
  yield* validateOptionalEnum(effect, deviceTaintEffects, `${field}.effect`);
}

function* validateDeviceSelector({ cel }: DeviceSelector, field: string): FieldErrors {
  if (cel === undefined) yield fieldRequired(`${field}.cel`);
  else if (cel.expression === '') yield fieldRequired(`${field}.cel.expression`);
}
