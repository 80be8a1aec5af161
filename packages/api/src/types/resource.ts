import {
  alwaysWritten,
  boolean,
  Condition,
  int64,
  list,
  map,
  object,
  objectFields,
  optional,
  pointer,
  quantity,
  rawExtension,
  required,
  string,
  templateMetadata,
  time,
  type Static,
} from '@wherry/apimachinery';
import {
  AllocationConfigSource,
  DeviceAllocationMode,
  DeviceTaintEffect,
  DeviceTolerationOperator,
  SkipNodeOperation,
} from './enums.ts';
import { NodeSelector } from './core/scheduling.ts';
import { inlineMessage } from './numbering.ts';

export const OpaqueDeviceConfiguration = object('io.k8s.api.resource.v1.OpaqueDeviceConfiguration', {
  driver: required(1, string, 'Name of the driver that the parameters are for.'),
  parameters: required(2, rawExtension, 'Parameters in a format that only the driver knows.'),
});
export type OpaqueDeviceConfiguration = Static<typeof OpaqueDeviceConfiguration>;

const inClassConfiguration = inlineMessage(1, 'DeviceConfiguration');

export const DeviceClassConfiguration = object('io.k8s.api.resource.v1.DeviceClassConfiguration', {
  opaque: optional(inClassConfiguration(1), OpaqueDeviceConfiguration, 'Parameters for a driver.'),
});
export type DeviceClassConfiguration = Static<typeof DeviceClassConfiguration>;

export const CELDeviceSelector = object('io.k8s.api.resource.v1.CELDeviceSelector', {
  expression: required(
    1,
    string,
    'CEL expression that is true for suitable devices, such as `device.driver == "gpu.example.com"`.',
  ),
});
export type CELDeviceSelector = Static<typeof CELDeviceSelector>;

export const DeviceSelector = object('io.k8s.api.resource.v1.DeviceSelector', {
  cel: optional(1, CELDeviceSelector, 'Selects devices with a CEL expression.'),
});
export type DeviceSelector = Static<typeof DeviceSelector>;

export const DeviceClassSpec = object('io.k8s.api.resource.v1.DeviceClassSpec', {
  config: optional(
    2,
    list(DeviceClassConfiguration, { listType: 'atomic' }),
    'Parameters for the drivers of the devices.',
  ),
  extendedResourceName: pointer(
    4,
    string,
    'Name of an extended resource. Pods that request it get devices of this class.',
  ),
  selectors: optional(
    1,
    list(DeviceSelector, { listType: 'atomic' }),
    'Conditions that a device must meet. All of them must be true.',
  ),
});
export type DeviceClassSpec = Static<typeof DeviceClassSpec>;

export const DeviceClass = object('io.k8s.api.resource.v1.DeviceClass', {
  ...objectFields,
  spec: required(2, DeviceClassSpec, 'Desired state of the object.'),
});
export type DeviceClass = Static<typeof DeviceClass>;

const inClaimConfiguration = inlineMessage(2, 'DeviceConfiguration');

export const DeviceClaimConfiguration = object('io.k8s.api.resource.v1.DeviceClaimConfiguration', {
  opaque: optional(inClaimConfiguration(1), OpaqueDeviceConfiguration, 'Parameters for a driver.'),
  requests: optional(
    1,
    list(string, { listType: 'atomic' }),
    'Names of the requests that it applies to. By default, all requests.',
  ),
});
export type DeviceClaimConfiguration = Static<typeof DeviceClaimConfiguration>;

export const DeviceConstraint = object('io.k8s.api.resource.v1.DeviceConstraint', {
  distinctAttribute: pointer(3, string, 'Name of an attribute that must differ between all devices.'),
  matchAttribute: pointer(2, string, 'Name of an attribute that must be equal for all devices.'),
  requests: optional(
    1,
    list(string, { listType: 'atomic' }),
    'Names of the requests that it applies to. By default, all requests.',
  ),
});
export type DeviceConstraint = Static<typeof DeviceConstraint>;

export const CapacityRequirements = object('io.k8s.api.resource.v1.CapacityRequirements', {
  requests: optional(1, map(quantity), 'Requested amounts by the name of the capacity.'),
});
export type CapacityRequirements = Static<typeof CapacityRequirements>;

export const DeviceToleration = object('io.k8s.api.resource.v1.DeviceToleration', {
  effect: optional(4, DeviceTaintEffect, 'Effect of the tolerated taints. If it is empty, all effects are tolerated.'),
  key: optional(
    1,
    string,
    'Key of the tolerated taints. If it is empty, all keys are tolerated, and the operator must be Exists.',
  ),
  operator: optional(2, DeviceTolerationOperator, 'Equal (default) or Exists, which tolerates every value.'),
  tolerationSeconds: pointer(
    5,
    int64,
    'Seconds for which a taint with the effect NoExecute is tolerated. The default is forever.',
  ),
  value: optional(3, string, 'Value of the tolerated taints, for the operator Equal.'),
});
export type DeviceToleration = Static<typeof DeviceToleration>;

export const DeviceDerivedAttribute = object('io.k8s.api.resource.v1.DeviceDerivedAttribute', {
  expression: required(2, string, 'CEL expression that computes the value for a device.'),
  name: required(1, string, 'Name of the attribute, with a domain as its prefix.'),
});
export type DeviceDerivedAttribute = Static<typeof DeviceDerivedAttribute>;

export const ExactDeviceRequest = object('io.k8s.api.resource.v1.ExactDeviceRequest', {
  adminAccess: pointer(
    5,
    boolean,
    'Whether the request is for administrative access, which is also possible for devices in use.',
  ),
  allocationMode: optional(
    3,
    DeviceAllocationMode,
    'ExactCount (default) or All, which requests all suitable devices of a pool.',
  ),
  capacity: optional(7, CapacityRequirements, 'Capacity that each device must have.'),
  count: optional(4, int64, 'Number of devices for the mode ExactCount. The default is 1.'),
  derivedAttributes: optional(
    8,
    list(DeviceDerivedAttribute, { listType: 'atomic' }),
    'Computed attributes that constraints can use.',
  ),
  deviceClassName: required(1, string, 'Name of the DeviceClass.'),
  selectors: optional(
    2,
    list(DeviceSelector, { listType: 'atomic' }),
    'Conditions that a device must meet. All of them must be true.',
  ),
  tolerations: optional(6, list(DeviceToleration, { listType: 'atomic' }), 'Taints of devices that are accepted.'),
});
export type ExactDeviceRequest = Static<typeof ExactDeviceRequest>;

export const DeviceSubRequest = object('io.k8s.api.resource.v1.DeviceSubRequest', {
  allocationMode: optional(
    4,
    DeviceAllocationMode,
    'ExactCount (default) or All, which requests all suitable devices of a pool.',
  ),
  capacity: optional(7, CapacityRequirements, 'Capacity that each device must have.'),
  count: optional(5, int64, 'Number of devices for the mode ExactCount. The default is 1.'),
  derivedAttributes: optional(
    8,
    list(DeviceDerivedAttribute, { listType: 'atomic' }),
    'Computed attributes that constraints can use.',
  ),
  deviceClassName: required(2, string, 'Name of the DeviceClass.'),
  name: required(1, string, 'Name of this alternative, which is unique in the request.'),
  selectors: optional(
    3,
    list(DeviceSelector, { listType: 'atomic' }),
    'Conditions that a device must meet. All of them must be true.',
  ),
  tolerations: optional(6, list(DeviceToleration, { listType: 'atomic' }), 'Taints of devices that are accepted.'),
});
export type DeviceSubRequest = Static<typeof DeviceSubRequest>;

export const DeviceRequest = object('io.k8s.api.resource.v1.DeviceRequest', {
  exactly: optional(2, ExactDeviceRequest, 'Describes the requested devices. It excludes firstAvailable.'),
  firstAvailable: optional(
    3,
    list(DeviceSubRequest, { listType: 'atomic' }),
    'Alternatives in the order of preference. The first one that is possible is used. It excludes exactly.',
  ),
  name: required(1, string, 'Name of the request, which is unique in the claim.'),
});
export type DeviceRequest = Static<typeof DeviceRequest>;

export const DeviceClaim = object('io.k8s.api.resource.v1.DeviceClaim', {
  config: optional(
    3,
    list(DeviceClaimConfiguration, { listType: 'atomic' }),
    'Parameters for the drivers of the devices.',
  ),
  constraints: optional(
    2,
    list(DeviceConstraint, { listType: 'atomic' }),
    'Constraints on the devices that are allocated together.',
  ),
  requests: optional(1, list(DeviceRequest, { listType: 'atomic' }), 'Requests for devices. All of them must be met.'),
});
export type DeviceClaim = Static<typeof DeviceClaim>;

export const ResourceClaimSpec = object('io.k8s.api.resource.v1.ResourceClaimSpec', {
  devices: alwaysWritten(1, DeviceClaim, 'Requested devices.'),
});
export type ResourceClaimSpec = Static<typeof ResourceClaimSpec>;

const inAllocationConfiguration = inlineMessage(3, 'DeviceConfiguration');

export const DeviceAllocationConfiguration = object('io.k8s.api.resource.v1.DeviceAllocationConfiguration', {
  opaque: optional(inAllocationConfiguration(1), OpaqueDeviceConfiguration, 'Parameters for a driver.'),
  requests: optional(
    2,
    list(string, { listType: 'atomic' }),
    'Names of the requests that it applies to. By default, all requests.',
  ),
  source: required(1, AllocationConfigSource, 'Where the configuration comes from: FromClass or FromClaim.'),
});
export type DeviceAllocationConfiguration = Static<typeof DeviceAllocationConfiguration>;

/** Conditions of a device that delay or prevent the start of a pod. */
export const bindingConditionFields = {
  bindingConditions: optional(
    7,
    list(string, { listType: 'atomic' }),
    'Conditions that the driver must set before the pod is bound to its node.',
  ),
  bindingFailureConditions: optional(
    8,
    list(string, { listType: 'atomic' }),
    'Conditions with which the driver reports that the device cannot be used. The scheduler then tries again.',
  ),
};

export const DeviceRequestAllocationResult = object('io.k8s.api.resource.v1.DeviceRequestAllocationResult', {
  adminAccess: pointer(5, boolean, 'Whether the device was allocated for administrative access.'),
  ...bindingConditionFields,
  consumedCapacity: optional(10, map(quantity), "Amounts of the device's capacity that the claim uses."),
  device: required(4, string, 'Name of the device in the pool.'),
  driver: required(2, string, 'Name of the driver of the device.'),
  pool: required(3, string, 'Name of the pool that contains the device.'),
  request: required(1, string, 'Name of the request, or `request/subrequest`.'),
  shareID: pointer(9, string, 'ID of this allocation, if the device can be allocated several times.'),
  skipNodeOperations: optional(
    11,
    list(SkipNodeOperation, { listType: 'set' }),
    'Calls to the driver that the kubelet leaves out.',
  ),
  tolerations: optional(
    6,
    list(DeviceToleration, { listType: 'atomic' }),
    'Tolerations of the request at the time of the allocation.',
  ),
});
export type DeviceRequestAllocationResult = Static<typeof DeviceRequestAllocationResult>;

export const DeviceAllocationResult = object('io.k8s.api.resource.v1.DeviceAllocationResult', {
  config: optional(
    2,
    list(DeviceAllocationConfiguration, { listType: 'atomic' }),
    'Parameters for the drivers, from the class and the claim.',
  ),
  results: optional(1, list(DeviceRequestAllocationResult, { listType: 'atomic' }), 'The allocated devices.'),
});
export type DeviceAllocationResult = Static<typeof DeviceAllocationResult>;

export const AllocationResult = object('io.k8s.api.resource.v1.AllocationResult', {
  allocationTimestamp: optional(5, time, 'Time of the allocation.'),
  devices: alwaysWritten(1, DeviceAllocationResult, 'Allocated devices.'),
  nodeSelector: optional(3, NodeSelector, 'Nodes on which the devices are available. The default is all nodes.'),
});
export type AllocationResult = Static<typeof AllocationResult>;

export const NetworkDeviceData = object('io.k8s.api.resource.v1.NetworkDeviceData', {
  hardwareAddress: optional(3, string, 'Hardware address of the interface, such as its MAC address.'),
  interfaceName: optional(1, string, 'Name of the network interface in the pod.'),
  ips: optional(
    2,
    list(string, { listType: 'atomic' }),
    'IP addresses of the interface with the lengths of their prefixes, such as 192.0.2.5/24.',
  ),
});
export type NetworkDeviceData = Static<typeof NetworkDeviceData>;

export const AllocatedDeviceStatus = object('io.k8s.api.resource.v1.AllocatedDeviceStatus', {
  conditions: optional(4, list(Condition, { listType: 'map', mapKeys: ['type'] }), 'Conditions of the device.'),
  data: optional(5, rawExtension, 'Data in a format that only the driver knows.'),
  device: required(3, string, 'Name of the device in the pool.'),
  driver: required(1, string, 'Name of the driver of the device.'),
  networkData: optional(6, NetworkDeviceData, 'Network interface that the device provides.'),
  pool: required(2, string, 'Name of the pool that contains the device.'),
  shareID: pointer(7, string, 'ID of the allocation, if the device can be allocated several times.'),
});
export type AllocatedDeviceStatus = Static<typeof AllocatedDeviceStatus>;

export const ResourceClaimConsumerReference = object('io.k8s.api.resource.v1.ResourceClaimConsumerReference', {
  apiGroup: optional(1, string, 'API group of the object. It is empty for the core group.'),
  name: required(4, string, 'Name of the object.'),
  resource: required(3, string, 'Plural name of the resource, such as pods.'),
  uid: required(5, string, 'UID of the object.'),
});
export type ResourceClaimConsumerReference = Static<typeof ResourceClaimConsumerReference>;

export const ResourceClaimStatus = object('io.k8s.api.resource.v1.ResourceClaimStatus', {
  allocation: optional(1, AllocationResult, 'Devices that are allocated for the claim.'),
  devices: optional(
    4,
    list(AllocatedDeviceStatus, { listType: 'map', mapKeys: ['driver', 'device', 'pool', 'shareID'] }),
    'Status of each device, as reported by its driver.',
  ),
  reservedFor: optional(
    2,
    list(ResourceClaimConsumerReference, {
      listType: 'map',
      mapKeys: ['uid'],
      patchStrategy: 'merge',
      patchMergeKey: 'uid',
    }),
    'Objects that may use the claim, usually pods.',
  ),
});
export type ResourceClaimStatus = Static<typeof ResourceClaimStatus>;

export const DynamicResourceClaim = object('io.k8s.api.resource.v1.ResourceClaim', {
  ...objectFields,
  spec: required(2, ResourceClaimSpec, 'Desired state of the object.'),
  status: optional(3, ResourceClaimStatus, 'Most recently observed state of the object.'),
});
export type DynamicResourceClaim = Static<typeof DynamicResourceClaim>;

export const ResourceClaimTemplateSpec = object('io.k8s.api.resource.v1.ResourceClaimTemplateSpec', {
  metadata: templateMetadata('Labels and annotations of the created claims.'),
  spec: required(2, ResourceClaimSpec, 'Spec of the created claims.'),
});
export type ResourceClaimTemplateSpec = Static<typeof ResourceClaimTemplateSpec>;

export const ResourceClaimTemplate = object('io.k8s.api.resource.v1.ResourceClaimTemplate', {
  ...objectFields,
  spec: required(2, ResourceClaimTemplateSpec, 'Desired state of the object.'),
});
export type ResourceClaimTemplate = Static<typeof ResourceClaimTemplate>;
