import type { PodStatus, ResourceHealth, ResourceStatus } from '@wherry/api';
import type { DeviceAllocation } from './allocation-file.ts';
import type { DeviceResource } from './device-inventory.ts';

/** The apiserver would reject the status of a pod with very many devices. */
const maxReportedDevices = 2_000;

/** Adds `allocatedResourcesStatus` to the statuses of a pod's app containers. As in upstream, others have none. */
export function withDeviceHealth(
  status: PodStatus,
  allocations: readonly DeviceAllocation[],
  find: (resource: string) => DeviceResource | undefined,
): PodStatus {
  if (allocations.length === 0) return status;
  const limit = Math.ceil(maxReportedDevices / allocations.length);
  const describe = ({ resource, ids }: DeviceAllocation): ResourceStatus => {
    const all = ids.map((id) => healthOf(id, find(resource)));
    if (all.length > limit) all.sort((a, b) => Number(a.health === 'Healthy') - Number(b.health === 'Healthy'));
    return { name: resource, resources: all.slice(0, limit) };
  };
  const byContainer = Map.groupBy(allocations, ({ container }) => container);
  const containerStatuses = status.containerStatuses?.map((container) => {
    const own = byContainer.get(container.name);
    return own === undefined ? container : { ...container, allocatedResourcesStatus: own.map(describe) };
  });
  return { ...status, containerStatuses };
}

function healthOf(resourceID: string, resource: DeviceResource | undefined): ResourceHealth {
  const isHealthy = resource?.isCurrent ? resource.devices?.get(resourceID) : undefined;
  if (isHealthy === undefined) return { resourceID, health: 'Unknown' };
  return { resourceID, health: isHealthy ? 'Healthy' : 'Unhealthy' };
}
