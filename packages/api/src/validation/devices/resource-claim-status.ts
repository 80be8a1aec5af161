import { fieldForbidden, fieldInvalid, fieldTooLong, fieldTooMany } from '@wherry/apimachinery';
import type {
  AllocatedDeviceStatus,
  AllocationResult,
  DynamicResourceClaim,
  NetworkDeviceData,
  ResourceClaimConsumerReference,
} from '../../types/resource.ts';
import { validateInterfaceAddress } from '../ip.ts';
import { byteLength, validateConditions, validateImmutable } from '../metadata.ts';
import { validateNodeSelector } from '../node-selector.ts';
import { invalidIf, validateDns1123Label, validateRequired, validateRequiredEnum, type FieldErrors } from '../rules.ts';
import { validateCsiDriverName } from '../storage/csi.ts';
import {
  byValue,
  maxDeviceListItems,
  validateBindingConditions,
  validateDeviceConfiguration,
  validateItems,
  validateJsonObject,
  validatePoolName,
} from './device-rules.ts';
import { deviceRequestNames, validateRequestReference, validateRequestReferences } from './resource-claim.ts';

const maxClaimConsumers = 256;
const maxDeviceConditions = 8;
const maxDeviceAddresses = 16;
const maxNetworkDataBytes = { interfaceName: 256, hardwareAddress: 128 } as const;

type DeviceId = Pick<AllocatedDeviceStatus, 'driver' | 'pool' | 'device' | 'shareID'>;
const formatDeviceId = ({ driver, pool, device, shareID }: DeviceId): string =>
  [driver, pool, device, shareID].join('/');

export function* validateResourceClaimStatus(object: DynamicResourceClaim, old: DynamicResourceClaim): FieldErrors {
  const { allocation, reservedFor = [], devices } = object.status ?? {};
  const field = 'status.reservedFor';
  yield* validateItems(reservedFor, maxClaimConsumers, field, validateConsumer, ({ uid }) => [uid, '.uid']);
  const before = new Set(old.status?.reservedFor?.map(({ uid }) => uid));
  if (reservedFor.length > 0 && allocation === undefined) {
    yield fieldForbidden(field, 'may not be specified when `allocated` is not set');
  } else if (object.metadata.deletionTimestamp !== undefined && reservedFor.some(({ uid }) => !before.has(uid))) {
    yield fieldForbidden(
      field,
      'new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set',
    );
  }
  const allocated = new Set(allocation?.devices?.results?.map(formatDeviceId));
  const validateDevice = (device: AllocatedDeviceStatus, path: string) => validateDeviceStatus(device, allocated, path);
  yield* validateItems(devices, Infinity, 'status.devices', validateDevice, (device) => [formatDeviceId(device), '']);
  if (allocation === undefined) return;
  // An allocation is immutable until it is removed.
  if (old.status?.allocation !== undefined)
    yield* validateImmutable(allocation, old.status.allocation, 'status.allocation');
  else yield* validateAllocation(allocation, deviceRequestNames(object.spec), 'status.allocation');
}

function* validateConsumer(consumer: ResourceClaimConsumerReference, field: string): FieldErrors {
  for (const name of ['resource', 'name', 'uid'] as const) yield* validateRequired(consumer[name], `${field}.${name}`);
}

function* validateAllocation(
  { devices, nodeSelector }: AllocationResult,
  requests: ReadonlySet<string>,
  field: string,
): FieldErrors {
  yield* validateItems(devices?.results, maxDeviceListItems, `${field}.devices.results`, function* (result, path) {
    yield* validateRequestReference(result.request, requests, `${path}.request`);
    yield* validateDeviceId(result, path);
    yield* validateBindingConditions(result, path);
  });
  // Both the class and the claim can have configurations.
  yield* validateItems(devices?.config, 2 * maxDeviceListItems, `${field}.devices.config`, function* (config, path) {
    yield* validateRequiredEnum(config.source, ['FromClaim', 'FromClass'], `${path}.source`);
    yield* validateRequestReferences(config.requests, requests, `${path}.requests`);
    yield* validateDeviceConfiguration(config, path);
  });
  if (nodeSelector !== undefined) yield* validateNodeSelector(nodeSelector, `${field}.nodeSelector`);
}

function* validateDeviceId({ driver, pool, device, shareID }: DeviceId, field: string): FieldErrors {
  yield* validateCsiDriverName(driver, `${field}.driver`);
  yield* validatePoolName(pool, `${field}.pool`);
  yield* validateDns1123Label(device, `${field}.device`);
  if (shareID !== undefined && !/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(shareID)) {
    const form = '`xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx` with lowercase hexadecimal characters';
    yield fieldInvalid(`${field}.shareID`, shareID, `uid must be in RFC 4122 normalized form, ${form}`);
  }
}

function* validateDeviceStatus(
  device: AllocatedDeviceStatus,
  allocated: ReadonlySet<string>,
  field: string,
): FieldErrors {
  const { conditions = [], data, networkData } = device;
  const id = formatDeviceId(device);
  yield* validateDeviceId(device, field);
  yield* invalidIf(!allocated.has(id), field, id, 'must be an allocated device in the claim');
  if (conditions.length > maxDeviceConditions)
    yield fieldTooMany(`${field}.conditions`, conditions.length, maxDeviceConditions);
  yield* validateConditions(conditions, `${field}.conditions`);
  if (data !== undefined) yield* validateJsonObject(data, `${field}.data`);
  if (networkData !== undefined) yield* validateNetworkData(networkData, `${field}.networkData`);
}

function* validateNetworkData(data: NetworkDeviceData, field: string): FieldErrors {
  for (const name of ['interfaceName', 'hardwareAddress'] as const) {
    if (byteLength(data[name] ?? '') > maxNetworkDataBytes[name])
      yield fieldTooLong(`${field}.${name}`, maxNetworkDataBytes[name]);
  }
  yield* validateItems(data.ips, maxDeviceAddresses, `${field}.ips`, validateInterfaceAddress, byValue);
}
