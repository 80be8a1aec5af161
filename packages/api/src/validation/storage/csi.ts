import {
  deepEqual,
  fieldDuplicate,
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  fieldTooLong,
  isDns1123Subdomain,
} from '@wherry/apimachinery';
import type { CSIDriver, CSINode, CSINodeDriver, StorageTokenRequest } from '../../types/storage.ts';
import { validateImmutable } from '../metadata.ts';
import {
  invalidWithMessages,
  validateNonNegative,
  validateOptionalEnum,
  validateQualifiedName,
  type FieldErrors,
} from '../rules.ts';
import { findByName } from '../lookups.ts';

const maxDriverNameLength = 63;
const maxNodeIdLength = 256;

/** Validates a reference to a CSI driver. */
export function* validateCsiDriverName(name: string, field: string): FieldErrors {
  if (name === '') yield fieldRequired(field);
  if (name.length > maxDriverNameLength) yield fieldTooLong(field, maxDriverNameLength);
  yield* invalidWithMessages(isDns1123Subdomain(name.toLowerCase()), name, field);
}

/** Validates a CSI driver. Upstream's messages contain the misspelled path `spec.attachedRequired`. */
export function* validateCsiDriver({ spec }: CSIDriver): FieldErrors {
  if (spec.attachRequired === undefined) yield fieldRequired('spec.attachedRequired');
  if (spec.podInfoOnMount === undefined) yield fieldRequired('spec.podInfoOnMount');
  if (spec.storageCapacity === undefined) yield fieldRequired('spec.storageCapacity');
  yield* validateOptionalEnum(spec.fsGroupPolicy, ['File', 'None', 'ReadWriteOnceWithFSType'], 'spec.fsGroupPolicy');
  yield* validateTokenRequests(spec.tokenRequests ?? [], 'spec.tokenRequests');
  for (const mode of spec.volumeLifecycleModes ?? []) {
    if (mode === 'Persistent' || mode === 'Ephemeral') continue;
    yield fieldNotSupported('spec.volumeLifecycleModes', mode, ['Persistent', 'Ephemeral']);
  }
  if (spec.seLinuxMount === undefined) yield fieldRequired('spec.seLinuxMount');
  if (spec.serviceAccountTokenInSecrets !== undefined && (spec.tokenRequests ?? []).length === 0) {
    const detail = 'serviceAccountTokenInSecrets is set but no tokenRequests are specified';
    yield fieldInvalid('spec.serviceAccountTokenInSecrets', spec.serviceAccountTokenInSecrets, detail);
  }
  const period = spec.nodeAllocatableUpdatePeriodSeconds;
  if (period !== undefined && period < 10) {
    const detail = 'must be greater than or equal to 10 seconds';
    yield fieldInvalid('spec.nodeAllocatableUpdatePeriodSeconds', period, detail);
  }
}

export function* validateCsiDriverUpdate(object: CSIDriver, old: CSIDriver): FieldErrors {
  yield* validateCsiDriver(object);
  yield* validateImmutable(object.spec.attachRequired, old.spec.attachRequired, 'spec.attachedRequired');
  const modes = object.spec.volumeLifecycleModes;
  const before = old.spec.volumeLifecycleModes;
  yield* validateImmutable(modes, before, 'spec.volumeLifecycleModes');
}

function* validateTokenRequests(requests: readonly StorageTokenRequest[], field: string): FieldErrors {
  const audiences = new Set<string>();
  for (const [index, { audience, expirationSeconds: seconds }] of requests.entries()) {
    if (audiences.has(audience)) {
      yield fieldDuplicate(`${field}[${index}].audience`, audience);
      continue;
    }
    audiences.add(audience);
    if (seconds === undefined) continue;
    const path = `${field}[${index}].expirationSeconds`;
    if (seconds < 600) yield fieldInvalid(path, seconds, 'may not specify a duration less than 10 minutes');
    if (seconds > 2 ** 32) yield fieldInvalid(path, seconds, 'may not specify a duration larger than 2^32 seconds');
  }
}

export function* validateCsiNode({ spec }: CSINode): FieldErrors {
  const names = new Set<string>();
  for (const [index, driver] of spec.drivers.entries()) {
    const path = `spec.drivers[${index}]`;
    yield* validateCsiNodeDriver(driver, path);
    if (names.has(driver.name)) yield fieldDuplicate(`${path}.name`, driver.name);
    names.add(driver.name);
    const keys = new Set<string>();
    for (const key of driver.topologyKeys ?? []) {
      if (key === '') yield fieldRequired(path);
      if (keys.has(key)) yield fieldDuplicate(path, key);
      keys.add(key);
      yield* validateQualifiedName(key, path);
    }
  }
}

function* validateCsiNodeDriver({ name, nodeID, allocatable }: CSINodeDriver, field: string): FieldErrors {
  yield* validateCsiDriverName(name, `${field}.name`);
  if (nodeID === '') yield fieldRequired(`${field}.nodeID`);
  if (nodeID.length > maxNodeIdLength) {
    yield fieldInvalid(`${field}.nodeID`, nodeID, `must be ${maxNodeIdLength} characters or less`);
  }
  yield* validateNonNegative(allocatable?.count, `${field}.allocatable.count`);
}

/** Validates an update of a CSINode. Only the field `allocatable` of its drivers may change. */
export function* validateCsiNodeUpdate(object: CSINode, old: CSINode): FieldErrors {
  yield* validateCsiNode(object);
  for (const oldDriver of old.spec.drivers) {
    const driver = findByName(object.spec.drivers, oldDriver.name);
    if (driver === undefined) continue;
    const [a, b] = [driver, oldDriver].map((item) => ({ ...item, allocatable: undefined }));
    if (!deepEqual(a, b)) yield fieldInvalid('spec.drivers', driver, 'field is immutable');
  }
}
