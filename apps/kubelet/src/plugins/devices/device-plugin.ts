import type { ContainerAllocation } from '@wherry/grpc/kubelet-plugins/devices';

/** Whether each device is healthy, by id. */
export type DeviceList = ReadonlyMap<string, boolean>;

/** The connection to a device plugin. Every call has a deadline, and its errors have upstream's messages. */
export interface DevicePlugin {
  readonly needsPreStart: boolean;
  /** Reports each list of devices, until the plugin ends the stream or the signal is aborted. Then disconnects. */
  watch(listed: (devices: DeviceList) => void, signal: AbortSignal): Promise<void>;
  /** Returns the devices that the plugin would choose; none if it has no preferences. */
  prefer(available: readonly string[], mustInclude: readonly string[], count: number): Promise<readonly string[]>;
  allocate(ids: readonly string[]): Promise<ContainerAllocation>;
  preStart(ids: readonly string[]): Promise<void>;
}

/** Thrown if a pod cannot get its devices now, but probably later. The pod waits instead of being rejected. */
export class DevicesPendingError extends Error {}
