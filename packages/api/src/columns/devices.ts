import type { Column } from '../resource.ts';
import type { DeviceTaintRule } from '../types/device-taint-rule.ts';
import type { ResourceSlice } from '../types/resource-slice.ts';
import type { DeviceClass, DynamicResourceClaim, ResourceClaimTemplate } from '../types/resource.ts';
import { ageColumn, ageSince, column, nameColumn } from './column.ts';

export const deviceClassColumns: readonly Column<DeviceClass>[] = [nameColumn, ageColumn];

export const deviceTaintRuleColumns: readonly Column<DeviceTaintRule>[] = [
  nameColumn,
  column('Key', 'Key of the taint.', ({ spec }) => spec.taint.key),
  column('Value', 'Value of the taint.', ({ spec }) => spec.taint.value ?? ''),
  column('Effect', 'Effect of the taint.', ({ spec }) => spec.taint.effect),
  column('TimeAdded', 'Time since the taint got its effect.', ({ spec }, now) => ageSince(spec.taint.timeAdded, now)),
  ageColumn,
];

export const resourceClaimColumns: readonly Column<DynamicResourceClaim>[] = [
  nameColumn,
  column('State', 'State of the allocation.', formatClaimState),
  ageColumn,
];

export const resourceClaimTemplateColumns: readonly Column<ResourceClaimTemplate>[] = [nameColumn, ageColumn];

export const resourceSliceColumns: readonly Column<ResourceSlice>[] = [
  nameColumn,
  column('Node', 'Node that has the devices.', ({ spec }) => {
    if (spec.nodeName !== undefined) return spec.nodeName;
    if (spec.allNodes === true) return '<any>';
    return spec.nodeSelector === undefined ? '<unset>' : '<selector>';
  }),
  column('Driver', 'Driver of the devices.', ({ spec }) => spec.driver),
  column('Pool', 'Pool of the devices.', ({ spec }) => spec.pool.name),
  ageColumn,
];

function formatClaimState({ metadata, status }: DynamicResourceClaim): string {
  const states: string[] = [];
  if (metadata.deletionTimestamp !== undefined) states.push('deleted');
  if (status?.allocation !== undefined) states.push('allocated');
  else if (metadata.deletionTimestamp === undefined) states.push('pending');
  if ((status?.reservedFor ?? []).length > 0) states.push('reserved');
  return states.join(',');
}
