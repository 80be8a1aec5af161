import type { ContainerAllocation } from '@wherry/grpc/kubelet-plugins/devices';
import type { ContainerConfig } from '../../runtime/container-config.ts';
import { firstOfEachPath } from '../../runtime/container-paths.ts';

export type DeviceSettings = Pick<ContainerConfig, 'env' | 'mounts' | 'devices' | 'annotations' | 'cdiDevices'>;

/**
 * Adds the responses of device plugins to the settings of a container. As in upstream, the container's own variables
 * and paths have priority, and then those of the first plugin.
 */
export function withDeviceSettings<T extends DeviceSettings>(config: T, responses: readonly ContainerAllocation[]): T {
  if (responses.length === 0) return config;
  const mounts = responses
    .flatMap((response) => response.mounts)
    .map(({ hostPath, containerPath, readOnly }) => ({ source: hostPath, target: containerPath, readOnly }));
  const devices = responses
    .flatMap((response) => response.devices)
    .map((device) => ({ ...device, permissions: device.permissions || 'rwm' }));
  const firstLast = responses.toReversed();
  return {
    ...config,
    env: new Map([...firstLast.flatMap(({ envs }) => Object.entries(envs)), ...config.env]),
    mounts: firstOfEachPath([...config.mounts, ...mounts], ({ target }) => target),
    devices: firstOfEachPath([...(config.devices ?? []), ...devices], ({ containerPath }) => containerPath),
    annotations: Object.fromEntries(firstLast.flatMap(({ annotations }) => Object.entries(annotations))),
    cdiDevices: [...new Set(responses.flatMap(({ cdiDevices }) => cdiDevices.map(({ name }) => name)))],
  };
}
