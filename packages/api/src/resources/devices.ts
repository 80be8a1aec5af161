import {
  deviceClassColumns,
  deviceTaintRuleColumns,
  resourceClaimColumns,
  resourceClaimTemplateColumns,
  resourceSliceColumns,
} from '../columns/devices.ts';
import { DeviceTaintRule } from '../types/device-taint-rule.ts';
import { ResourceSlice } from '../types/resource-slice.ts';
import { DeviceClass, DynamicResourceClaim, ResourceClaimTemplate } from '../types/resource.ts';
import { clusterScopedSelectableFields, defineResource } from './defaults.ts';
import type { Resource } from '../resource.ts';

export const deviceClasses: Resource<DeviceClass> = defineResource<DeviceClass>({
  group: 'resource.k8s.io',
  kind: 'DeviceClass',
  plural: 'deviceclasses',
  namespaced: false,
  schema: DeviceClass,
  columns: deviceClassColumns,
});

export const deviceTaintRules: Resource<DeviceTaintRule> = defineResource<DeviceTaintRule>({
  group: 'resource.k8s.io',
  kind: 'DeviceTaintRule',
  plural: 'devicetaintrules',
  namespaced: false,
  schema: DeviceTaintRule,
  subresources: ['status'],
  columns: deviceTaintRuleColumns,
});

export const resourceClaims: Resource<DynamicResourceClaim> = defineResource<DynamicResourceClaim>({
  group: 'resource.k8s.io',
  kind: 'ResourceClaim',
  plural: 'resourceclaims',
  schema: DynamicResourceClaim,
  subresources: ['status'],
  columns: resourceClaimColumns,
});

export const resourceClaimTemplates: Resource<ResourceClaimTemplate> = defineResource<ResourceClaimTemplate>({
  group: 'resource.k8s.io',
  kind: 'ResourceClaimTemplate',
  plural: 'resourceclaimtemplates',
  schema: ResourceClaimTemplate,
  columns: resourceClaimTemplateColumns,
});

export const resourceSlices: Resource<ResourceSlice> = defineResource<ResourceSlice>({
  group: 'resource.k8s.io',
  kind: 'ResourceSlice',
  plural: 'resourceslices',
  namespaced: false,
  schema: ResourceSlice,
  columns: resourceSliceColumns,
  selectableFields: {
    ...clusterScopedSelectableFields,
    'spec.nodeName': ({ spec }) => spec.nodeName ?? '',
    'spec.driver': ({ spec }) => spec.driver,
    'spec.pool.name': ({ spec }) => spec.pool.name,
  },
});
