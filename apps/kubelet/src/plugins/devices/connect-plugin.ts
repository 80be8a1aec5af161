import { shortenText } from '@wherry/apimachinery';
import { retry } from '@wherry/basics';
import { GrpcClient, GrpcError } from '@wherry/grpc';
import { type ContainerAllocation, type Device, devicePluginService } from '@wherry/grpc/kubelet-plugins/devices';
import type { DeviceList, DevicePlugin } from './device-plugin.ts';

type Client = GrpcClient<typeof devicePluginService.methods>;

/** Upstream's deadline of PreStartContainer. Its other calls have none. */
const callTimeoutMs = 30_000;
const connectTimeoutMs = 10_000;
/** Some plugins list each mebibyte of a GPU as a device. */
const maxDevices = 100_000;
const maxIdLength = 256;
/** The kubelet keeps each response in memory and in a file. */
const maxResponseLength = 256 * 1024;
const maxMessageLength = 1024;
/** A plugin may send this number of devices in each period, because decoding them delays all pods. */
const listBudget = { devices: 2_000_000, minDevicesOfList: 1_000, periodMs: 10_000 };

/** Connects to a plugin. As in upstream, the plugin may begin to serve shortly after it has registered. */
export async function connectPlugin(socket: string, timeoutMs: number = callTimeoutMs): Promise<DevicePlugin> {
  const client = new GrpcClient(`unix://${socket}`, devicePluginService, timeoutMs);
  const options = await retry(() => client.call('GetDevicePluginOptions', {}, connectTimeoutMs), {
    timeoutMs: connectTimeoutMs,
    intervalMs: 100,
    isTemporary: (error) => error instanceof GrpcError && error.status === 'Unavailable',
  }).catch((error: Error) => {
    client[Symbol.dispose]();
    return failWith('failed to get device plugin options: ')(error);
  });
  return {
    needsPreStart: options.preStartRequired,
    watch: (listed, signal) => watchDevices(client, listed, signal).finally(() => client[Symbol.dispose]()),
    async prefer(availableDeviceIDs, mustIncludeDeviceIDs, allocationSize) {
      if (!options.getPreferredAllocationAvailable) return [];
      const containerRequests = [{ availableDeviceIDs, mustIncludeDeviceIDs, allocationSize }];
      const { containerResponses } = await client
        .call('GetPreferredAllocation', { containerRequests })
        .catch(failWith('device plugin GetPreferredAllocation rpc failed with err: '));
      return containerResponses[0]?.deviceIDs ?? [];
    },
    async allocate(devicesIds) {
      const response = await client.call('Allocate', { containerRequests: [{ devicesIds }] }).catch(failWith(''));
      return checkResponse(response.containerResponses[0]);
    },
    async preStart(devicesIds) {
      await client
        .call('PreStartContainer', { devicesIds })
        .catch(failWith('device plugin PreStartContainer rpc failed with err: '));
    },
  };
}

async function watchDevices(client: Client, listed: (devices: DeviceList) => void, signal: AbortSignal): Promise<void> {
  const broken = new AbortController();
  let period = { beganMs: performance.now(), devices: 0 };
  const received = ({ devices }: { readonly devices: readonly Device[] }): void => {
    if (broken.signal.aborted) return;
    const nowMs = performance.now();
    if (nowMs - period.beganMs > listBudget.periodMs) period = { beganMs: nowMs, devices: 0 };
    period.devices += Math.max(devices.length, listBudget.minDevicesOfList);
    const problem = period.devices > listBudget.devices ? 'sends its list too often' : findListProblem(devices);
    if (problem !== undefined) broken.abort(new Error(`the device plugin ${problem}`));
    else listed(new Map(devices.map(({ ID, health }) => [ID, health === 'Healthy'])));
  };
  await client.follow('ListAndWatch', {}, received, AbortSignal.any([signal, broken.signal])).catch(failWith(''));
  broken.signal.throwIfAborted();
}

function findListProblem(devices: readonly Device[]): string | undefined {
  if (devices.length > maxDevices) return `lists ${devices.length} devices, but at most ${maxDevices} are supported`;
  const hasBadId = devices.some(({ ID }) => ID === '' || ID.length > maxIdLength);
  return hasBadId ? `lists a device whose ID is empty or has more than ${maxIdLength} characters` : undefined;
}

function checkResponse(response: ContainerAllocation | undefined): ContainerAllocation {
  if (response === undefined) throw new Error('no containers return in allocation response');
  if (JSON.stringify(response).length > maxResponseLength)
    throw new Error(`the allocation response exceeds ${maxResponseLength / 1024} KiB`);
  // The kubelet reads the state of a container from these annotations.
  const reserved = Object.keys(response.annotations).find((key) => key.startsWith('io.wherry'));
  if (reserved !== undefined) throw new Error(`the annotation ${shortenText(reserved, maxIdLength)} is reserved`);
  return response;
}

function failWith(prefix: string): (error: Error) => never {
  return (error) => {
    throw new Error(`${prefix}${shortenText(error.message, maxMessageLength)}`);
  };
}
