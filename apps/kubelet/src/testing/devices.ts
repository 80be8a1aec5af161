import type { ContainerAllocation } from '@wherry/grpc/kubelet-plugins/devices';
import type { DeviceAllocation } from '../plugins/devices/allocation-file.ts';

export const emptyResponse: ContainerAllocation = {
  envs: {},
  mounts: [],
  devices: [],
  annotations: {},
  cdiDevices: [],
};

export function allocationOf(changes: Partial<DeviceAllocation>): DeviceAllocation {
  const request = { container: 'app', resource: 'example.com/gpu' };
  return { ...request, ids: [], response: emptyResponse, bootId: 'boot', needsPreStart: false, ...changes };
}
