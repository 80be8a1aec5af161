import {
  boolean,
  int64,
  list,
  map,
  object,
  objectFields,
  optional,
  pointer,
  quantity,
  required,
  string,
  time,
  type Static,
} from '@wherry/apimachinery';
import { DeviceTaintEffect, SkipNodeOperation } from './enums.ts';
import { NodeSelector } from './core/scheduling.ts';
import { renumbered } from './numbering.ts';
import { bindingConditionFields } from './resource.ts';

export const DeviceAttribute = object('io.k8s.api.resource.v1.DeviceAttribute', {
  bool: pointer(3, boolean, 'A boolean value.'),
  bools: optional(7, list(boolean, { listType: 'atomic' }), 'A list of boolean values.'),
  int: pointer(2, int64, 'An integer value.'),
  ints: optional(6, list(int64, { listType: 'atomic' }), 'A list of integer values.'),
  string: pointer(4, string, 'A text value.'),
  strings: optional(8, list(string, { listType: 'atomic' }), 'A list of text values.'),
  version: pointer(5, string, 'A version according to semver.org, such as 1.2.3.'),
  versions: optional(9, list(string, { listType: 'atomic' }), 'A list of versions according to semver.org.'),
});
export type DeviceAttribute = Static<typeof DeviceAttribute>;

export const CapacityRequestPolicyRange = object('io.k8s.api.resource.v1.CapacityRequestPolicyRange', {
  max: optional(2, quantity, 'Maximum amount that a request can have.'),
  min: required(1, quantity, 'Minimum amount. Smaller requests are rounded up to it.'),
  step: optional(3, quantity, 'Amounts are rounded up to the minimum plus a multiple of this step.'),
});
export type CapacityRequestPolicyRange = Static<typeof CapacityRequestPolicyRange>;

export const CapacityRequestPolicy = object('io.k8s.api.resource.v1.CapacityRequestPolicy', {
  default: optional(1, quantity, 'Amount for requests that do not name one.'),
  validRange: optional(4, CapacityRequestPolicyRange, 'Range of valid amounts.'),
  validValues: optional(
    3,
    list(quantity, { listType: 'atomic' }),
    'Valid amounts. Requests are rounded up to the next one.',
  ),
});
export type CapacityRequestPolicy = Static<typeof CapacityRequestPolicy>;

export const DeviceCapacity = object('io.k8s.api.resource.v1.DeviceCapacity', {
  requestPolicy: optional(
    2,
    CapacityRequestPolicy,
    'Rules for requests of a part of the capacity, if the device can be allocated several times.',
  ),
  value: required(1, quantity, 'Total amount.'),
});
export type DeviceCapacity = Static<typeof DeviceCapacity>;

export const Counter = object('io.k8s.api.resource.v1.Counter', {
  value: required(1, quantity, 'Available amount.'),
});
export type Counter = Static<typeof Counter>;

export const DeviceCounterConsumption = object('io.k8s.api.resource.v1.DeviceCounterConsumption', {
  compatibilityGroups: optional(
    3,
    list(string, { listType: 'atomic' }),
    'Devices of this set of counters are only allocated together if they share one of these groups.',
  ),
  counterSet: required(1, string, 'Name of the set of counters that the device uses.'),
  counters: required(2, map(Counter), 'Amounts that the device uses, by the name of the counter.'),
});
export type DeviceCounterConsumption = Static<typeof DeviceCounterConsumption>;

export const NodeAllocatableResourceMapping = object('io.k8s.api.resource.v1.NodeAllocatableResourceMapping', {
  allocationMultiplier: optional(
    2,
    quantity,
    'Reserved amount for each device, or factor for the capacity of capacityKey.',
  ),
  capacityKey: pointer(1, string, 'Name of the capacity whose allocated amount is reserved.'),
});
export type NodeAllocatableResourceMapping = Static<typeof NodeAllocatableResourceMapping>;

export const NodeAllocatableMapping = object('io.k8s.api.resource.v1.NodeAllocatableMapping', {
  capacityKey: pointer(1, string, 'Name of the capacity whose allocated amount is reserved.'),
  capacityMultiplier: optional(2, quantity, 'Factor for the capacity of capacityKey.'),
  deviceMultiplier: optional(3, quantity, 'Reserved amount for each device.'),
});
export type NodeAllocatableMapping = Static<typeof NodeAllocatableMapping>;

export const NodeAllocatableOverhead = object('io.k8s.api.resource.v1.NodeAllocatableOverhead', {
  perContainer: optional(2, quantity, 'Amount for each container that uses the claim.'),
  perPod: optional(1, quantity, 'Amount for each pod that uses the claim.'),
});
export type NodeAllocatableOverhead = Static<typeof NodeAllocatableOverhead>;

export const NodeAllocatableResource = object('io.k8s.api.resource.v1.NodeAllocatableResource', {
  mapping: optional(3, NodeAllocatableMapping, 'Amount that the device stands for.'),
  overhead: optional(4, NodeAllocatableOverhead, 'Amount that the use of the device costs.'),
});
export type NodeAllocatableResource = Static<typeof NodeAllocatableResource>;

export const DeviceTaint = object('io.k8s.api.resource.v1.DeviceTaint', {
  effect: required(3, DeviceTaintEffect, 'None, NoSchedule or NoExecute.'),
  key: required(1, string, 'Key of the taint.'),
  timeAdded: optional(4, time, 'Time when the taint was added.'),
  value: optional(2, string, 'Value of the taint.'),
});
export type DeviceTaint = Static<typeof DeviceTaint>;

export const Device = object('io.k8s.api.resource.v1.Device', {
  allNodes: pointer(7, boolean, 'Whether all nodes can use the device.'),
  allowMultipleAllocations: pointer(
    12,
    boolean,
    'Whether the device can be allocated to several claims at the same time.',
  ),
  attributes: optional(2, map(DeviceAttribute), 'Properties of the device, by name.'),
  ...renumbered(bindingConditionFields, { bindingConditions: 10, bindingFailureConditions: 11 }),
  bindsToNode: pointer(
    9,
    boolean,
    'Whether a claim with this device can only be used on the node for which it was allocated.',
  ),
  capacity: optional(3, map(DeviceCapacity), 'Capacities of the device, by name.'),
  consumesCounters: optional(
    4,
    list(DeviceCounterConsumption, { listType: 'atomic' }),
    'Amounts of shared counters that the device uses. Devices with the same resources cannot be allocated together.',
  ),
  name: required(1, string, 'Name of the device, which is unique in the pool.'),
  nodeAllocatableResourceMappings: optional(
    13,
    map(NodeAllocatableResourceMapping),
    'Resources of the node that the device reserves, such as cpu, by name. Upstream has removed it in 1.37.',
  ),
  nodeAllocatableResources: optional(
    14,
    map(NodeAllocatableResource),
    'Resources of the node that the device reserves, such as cpu, by name.',
  ),
  nodeName: pointer(5, string, 'Name of the node that can use the device.'),
  nodeSelector: optional(6, NodeSelector, 'Nodes that can use the device.'),
  taints: optional(
    8,
    list(DeviceTaint, { listType: 'atomic' }),
    'Taints of the device. Only requests that tolerate them get the device.',
  ),
});
export type Device = Static<typeof Device>;

export const ResourcePool = object('io.k8s.api.resource.v1.ResourcePool', {
  generation: required(2, int64, 'Generation of the pool. Only the slices with the highest generation are valid.'),
  name: required(1, string, 'Name of the pool, often the name of the node.'),
  resourceSliceCount: required(3, int64, 'Number of ResourceSlices that make up the pool.'),
});
export type ResourcePool = Static<typeof ResourcePool>;

export const CounterSet = object('io.k8s.api.resource.v1.CounterSet', {
  counters: required(2, map(Counter), 'Counters of the set, by name.'),
  name: required(1, string, 'Name of the set, which is unique in the pool.'),
});
export type CounterSet = Static<typeof CounterSet>;

export const ResourceSliceSpec = object('io.k8s.api.resource.v1.ResourceSliceSpec', {
  allNodes: pointer(5, boolean, 'Whether all nodes can use the devices.'),
  devices: optional(6, list(Device, { listType: 'atomic' }), 'Devices of the slice.'),
  driver: required(1, string, 'Name of the driver that publishes the slice.'),
  nodeName: pointer(3, string, 'Name of the node that can use the devices.'),
  nodeSelector: optional(4, NodeSelector, 'Nodes that can use the devices.'),
  partitionTypeAttribute: pointer(9, string, 'Name of the attribute that contains the type of a partition.'),
  perDeviceNodeSelection: pointer(7, boolean, 'Whether each device defines the nodes that can use it.'),
  pool: required(2, ResourcePool, 'The pool that the slice belongs to.'),
  sharedCounters: optional(
    8,
    list(CounterSet, { listType: 'atomic' }),
    'Sets of counters that devices of the pool share.',
  ),
  skipNodeOperations: optional(
    10,
    list(SkipNodeOperation, { listType: 'set' }),
    'Calls to the driver that the kubelet leaves out.',
  ),
});
export type ResourceSliceSpec = Static<typeof ResourceSliceSpec>;

export const ResourceSlice = object('io.k8s.api.resource.v1.ResourceSlice', {
  ...objectFields,
  spec: required(2, ResourceSliceSpec, 'Desired state of the object.'),
});
export type ResourceSlice = Static<typeof ResourceSlice>;
