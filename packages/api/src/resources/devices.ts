import {
  deviceClassColumns,
  resourceClaimColumns,
  resourceClaimTemplateColumns,
  resourceSliceColumns,
} from '../columns/devices.ts';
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
  },
});
