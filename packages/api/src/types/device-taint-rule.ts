import {
  Condition,
  list,
  object,
  objectFields,
  optional,
  pointer,
  required,
  string,
  type Static,
} from '@wherry/apimachinery';
import { DeviceTaint } from './resource-slice.ts';

export const DeviceTaintSelector = object('io.k8s.api.resource.v1.DeviceTaintSelector', {
  device: pointer(4, string, 'Selects only devices with this name.'),
  driver: pointer(2, string, 'Selects only devices of this driver.'),
  pool: pointer(3, string, 'Selects only devices in this pool.'),
});
export type DeviceTaintSelector = Static<typeof DeviceTaintSelector>;

export const DeviceTaintRuleSpec = object('io.k8s.api.resource.v1.DeviceTaintRuleSpec', {
  deviceSelector: optional(
    1,
    DeviceTaintSelector,
    'Devices that get the taint. An empty selector selects all devices, a missing one none.',
  ),
  taint: required(2, DeviceTaint, 'Taint of the selected devices.'),
});
export type DeviceTaintRuleSpec = Static<typeof DeviceTaintRuleSpec>;

export const DeviceTaintRuleStatus = object('io.k8s.api.resource.v1.DeviceTaintRuleStatus', {
  conditions: optional(
    1,
    list(Condition, { listType: 'map', mapKeys: ['type'], patchStrategy: 'merge', patchMergeKey: 'type' }),
    'Conditions of the rule, such as EvictionInProgress.',
  ),
});
export type DeviceTaintRuleStatus = Static<typeof DeviceTaintRuleStatus>;

export const DeviceTaintRule = object(
  'io.k8s.api.resource.v1.DeviceTaintRule',
  {
    ...objectFields,
    spec: required(2, DeviceTaintRuleSpec, 'Desired state of the object.'),
    status: optional(3, DeviceTaintRuleStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'Adds a taint to devices, without a change of their ResourceSlices.' },
);
export type DeviceTaintRule = Static<typeof DeviceTaintRule>;
