import {
  compareQuantities,
  fieldDuplicate,
  fieldForbidden,
  fieldInvalid,
  fieldRequired,
  fieldTooLong,
  fieldTooMany,
  isLabelValue,
  parseQuantity,
} from '@wherry/apimachinery';
import type {
  CapacityRequestPolicy,
  CapacityRequestPolicyRange,
  Device,
  DeviceAttribute,
  DeviceTaint,
  ResourceSlice,
} from '../../types/resource-slice.ts';
import { byteLength, validateImmutable } from '../metadata.ts';
import { validateNodeSelector } from '../node-selector.ts';
import {
  invalidIf,
  invalidWithMessages,
  validateDns1123Label,
  validateDns1123Subdomain,
  validateQualifiedName,
  validateRequiredEnum,
  type FieldErrors,
} from '../rules.ts';
import { validateCsiDriverName } from '../storage/csi.ts';
import {
  byName,
  validateAttributeName,
  validateBindingConditions,
  validateItems,
  validatePoolName,
} from './device-rules.ts';
import { deviceTaintEffects } from './resource-claim.ts';

const maxDevices = 128;
const maxDevicesWithTaintsOrCounters = 64;
const maxCounterSets = 8;
const maxCounters = 32;
const maxCounterSetsOfDevice = 2;
const maxAttributesAndCapacities = 32;
const maxAttributeBytes = 64;
const maxTaints = 16;
const maxValidValues = 10;

type Spec = ResourceSlice['spec'];

export function* validateResourceSlice({ spec }: ResourceSlice): FieldErrors {
  const { driver, pool, devices = [], sharedCounters = [] } = spec;
  yield* validateCsiDriverName(driver, 'spec.driver');
  yield* validatePoolName(pool.name, 'spec.pool.name');
  yield* invalidIf(
    pool.resourceSliceCount <= 0,
    'spec.pool.resourceSliceCount',
    pool.resourceSliceCount,
    'must be greater than zero',
  );
  yield* invalidIf(
    pool.generation < 0,
    'spec.pool.generation',
    pool.generation,
    'must be greater than or equal to zero',
  );
  yield* validateNodeSelection(spec, ['nodeName', 'nodeSelector', 'allNodes', 'perDeviceNodeSelection'], 'spec');
  const terms = spec.nodeSelector?.nodeSelectorTerms ?? [];
  yield* invalidIf(
    terms.length > 1,
    'spec.nodeSelector.nodeSelectorTerms',
    terms,
    'must have exactly one node selector term',
  );
  yield* invalidIf(
    devices.length > 0 && sharedCounters.length > 0,
    'spec',
    '',
    'only one of `sharedCounters` or `devices` is allowed',
  );
  const max = devices.some(({ taints, consumesCounters }) => taints ?? consumesCounters)
    ? maxDevicesWithTaintsOrCounters
    : maxDevices;
  yield* validateItems(devices, max, 'spec.devices', (device, path) => validateDevice(device, spec, path), byName);
  const validateSet = (set: (typeof sharedCounters)[number], path: string) =>
    validateCounters(set.name, set.counters, `${path}.name`, path);
  yield* validateItems(sharedCounters, maxCounterSets, 'spec.sharedCounters', validateSet, byName);
}

export function* validateResourceSliceUpdate(object: ResourceSlice, old: ResourceSlice): FieldErrors {
  yield* validateResourceSlice(object);
  yield* validateImmutable(object.spec.nodeName, old.spec.nodeName, 'spec.nodeName');
  yield* validateImmutable(object.spec.driver, old.spec.driver, 'spec.driver');
  yield* validateImmutable(object.spec.pool.name, old.spec.pool.name, 'spec.pool.name');
}

type NodeSelection = Pick<Spec, 'nodeName' | 'nodeSelector' | 'allNodes' | 'perDeviceNodeSelection'>;

/** Validates that a slice or a device selects its nodes with exactly one of the fields `names`. */
function* validateNodeSelection(
  selection: NodeSelection,
  names: readonly (keyof NodeSelection)[],
  field: string,
): FieldErrors {
  const { nodeName, nodeSelector } = selection;
  if (nodeName === '') yield fieldInvalid(`${field}.nodeName`, '', 'must be either unset or set to a non-empty string');
  else if (nodeName !== undefined) yield* validateDns1123Subdomain(nodeName, `${field}.nodeName`);
  if (nodeSelector !== undefined) yield* validateNodeSelector(nodeSelector, `${field}.nodeSelector`);
  for (const name of names)
    yield* invalidIf(selection[name] === false, `${field}.${name}`, false, 'must be either unset or set to true');
  const count = names.filter((name) => selection[name]).length;
  const detail = `exactly one of ${names.map((name) => `\`${name}\``).join(', ')} is required`;
  if (count === 0) yield fieldRequired(field, detail);
  else yield* invalidIf(count > 1, field, null, `${detail}, but multiple fields are set`);
}

function* validateDevice(device: Device, spec: Spec, field: string): FieldErrors {
  const { attributes = {}, capacity = {} } = device;
  yield* validateDns1123Label(device.name, `${field}.name`);
  const count = Object.keys(attributes).length + Object.keys(capacity).length;
  const tooMany = `the total number of attributes and capacities must not exceed ${maxAttributesAndCapacities}`;
  yield* invalidIf(count > maxAttributesAndCapacities, field, count, tooMany);
  for (const [name, attribute] of Object.entries(attributes)) {
    yield* validateAttributeName(name, `${field}.attributes[${name}]`);
    yield* validateAttribute(attribute, `${field}.attributes[${name}]`);
  }
  for (const [name, { value, requestPolicy }] of Object.entries(capacity)) {
    yield* validateAttributeName(name, `${field}.capacity[${name}]`);
    if (requestPolicy === undefined) continue;
    const path = `${field}.capacity[${name}].requestPolicy`;
    if (device.allowMultipleAllocations === true)
      yield* validateRequestPolicy(requestPolicy, (value as string | undefined) ?? '0', path);
    else yield fieldForbidden(path, 'allowMultipleAllocations must be true');
  }
  yield* validateItems(device.taints, maxTaints, `${field}.taints`, validateDeviceTaint);
  yield* validateItems(
    device.consumesCounters,
    maxCounterSetsOfDevice,
    `${field}.consumesCounters`,
    ({ counterSet, counters }, path) => validateCounters(counterSet, counters, `${path}.counterSet`, path),
    ({ counterSet }) => [counterSet, '.counterSet'],
  );
  const names = ['nodeName', 'nodeSelector', 'allNodes'] as const;
  if (spec.perDeviceNodeSelection === true) yield* validateNodeSelection(device, names, field);
  else if (names.some((name) => device[name] !== undefined)) {
    const detail =
      '`nodeName`, `nodeSelector` and `allNodes` can only be set if `perDeviceNodeSelection` is set to true';
    yield fieldInvalid(field, null, `${detail} in the ResourceSlice spec`);
  }
  yield* validateBindingConditions(device, field);
}

const number = '(0|[1-9]\\d*)';
const identifiers = '[0-9A-Za-z-]+(\\.[0-9A-Za-z-]+)*';
const semanticVersion = new RegExp(`^${number}\\.${number}\\.${number}(-${identifiers})?(\\+${identifiers})?$`);

function* validateAttribute(attribute: DeviceAttribute, field: string): FieldErrors {
  const count = Object.values(attribute).filter((value) => value !== undefined).length;
  if (count === 0) yield fieldRequired(field, 'exactly one value must be specified');
  else yield* invalidIf(count > 1, field, attribute, 'exactly one value must be specified');
  for (const name of ['string', 'version'] as const)
    if (byteLength(attribute[name] ?? '') > maxAttributeBytes)
      yield fieldTooLong(`${field}.${name}`, maxAttributeBytes);
  const { version } = attribute;
  const detail = 'must be a string compatible with semver.org spec 2.0.0';
  yield* invalidIf(version !== undefined && !semanticVersion.test(version), `${field}.version`, version, detail);
}

export function* validateDeviceTaint({ key, value = '', effect }: DeviceTaint, field: string): FieldErrors {
  yield* validateQualifiedName(key, `${field}.key`);
  yield* invalidWithMessages(isLabelValue(value), value, `${field}.value`);
  yield* validateRequiredEnum(effect, deviceTaintEffects, `${field}.effect`);
}

function* validateCounters(
  set: string,
  counters: Readonly<Record<string, unknown>>,
  setField: string,
  field: string,
): FieldErrors {
  yield* set === '' ? [fieldRequired(setField)] : validateDns1123Label(set, setField);
  const names = Object.keys(counters);
  if (names.length === 0) yield fieldRequired(`${field}.counters`);
  if (names.length > maxCounters) yield fieldTooMany(`${field}.counters`, names.length, maxCounters);
  for (const name of names) yield* validateDns1123Label(name, `${field}.counters[${name}]`);
}

function* validateRequestPolicy(policy: CapacityRequestPolicy, capacity: string, field: string): FieldErrors {
  const { default: amount, validRange, validValues = [] } = policy;
  if (validRange === undefined && validValues.length === 0) return;
  if (validRange !== undefined && validValues.length > 0) {
    yield fieldForbidden(
      field,
      'exactly one policy can be specified, cannot specify "validValues" and "validRange" at the same time',
    );
  } else if (amount === undefined)
    yield fieldRequired(`${field}.default`, 'required when validValues or validRange is defined');
  else if (validRange !== undefined) yield* validateRange(validRange, amount, capacity, `${field}.validRange`);
  else yield* validateValidValues(validValues, amount, capacity, `${field}.validValues`);
}

function* validateValidValues(values: readonly string[], amount: string, capacity: string, field: string): FieldErrors {
  if (values.length > maxValidValues) yield fieldTooMany(field, values.length, maxValidValues);
  for (const [index, value] of values.entries()) {
    const path = `${field}[${index}]`;
    const order = index === 0 ? 1 : compareQuantities(value, values[index - 1]!);
    if (order === 0) yield fieldDuplicate(path, value);
    yield* invalidIf(order < 0, path, value, 'values must be sorted in ascending order');
    yield* invalidIf(
      compareQuantities(value, capacity) > 0,
      path,
      value,
      `option is larger than capacity value: ${capacity}`,
    );
  }
  const hasDefault = values.some((value) => compareQuantities(value, amount) === 0);
  yield* invalidIf(!hasDefault, field, amount, 'default value is not valid according to the requestPolicy');
}

function* validateRange(
  range: CapacityRequestPolicyRange,
  amount: string,
  capacity: string,
  field: string,
): FieldErrors {
  if ((range.min as string | undefined) === undefined) {
    yield fieldRequired(`${field}.min`, 'required when validRange is defined');
    return;
  }
  const nano = (quantity: string) => parseQuantity(quantity).nano;
  const min = nano(range.min);
  const max = nano(range.max ?? capacity);
  const total = nano(capacity);
  yield* invalidIf(min > total, `${field}.min`, range.min, `min is larger than capacity value: ${capacity}`);
  yield* invalidIf(nano(amount) < min, `${field}.min`, amount, `default is less than min: ${range.min}`);
  if (range.max !== undefined) {
    yield* invalidIf(min > max, `${field}.max`, range.min, `min is larger than max: ${range.max}`);
    yield* invalidIf(max > total, `${field}.max`, range.max, `max is larger than capacity value: ${capacity}`);
    yield* invalidIf(nano(amount) > max, `${field}.max`, amount, `default is more than max: ${range.max}`);
  }
  if (range.step === undefined) return;
  const step = nano(range.step);
  const path = `${field}.step`;
  if (step <= 0n) yield fieldInvalid(path, range.step, 'must be greater than zero');
  else {
    yield* invalidIf(min + step > total, path, range.step, `one step is larger than capacity value: ${capacity}`);
    for (const [name, value = '0'] of Object.entries({ default: amount, ...range })) {
      yield* invalidIf(nano(value) < 0n, `${field}.${name}`, value, 'must be greater than or equal to 0');
    }
    for (const value of [amount, range.max ?? range.min]) {
      const detail = `value is not a multiple of a given step (${range.step}) from (${range.min})`;
      yield* invalidIf((nano(value) - min) % step !== 0n, path, value, detail);
    }
  }
}
