import { join } from 'node:path';
import type { KubeletContext } from '../options.ts';
import { DeviceManager } from '../plugins/devices/device-manager.ts';
import { listenForDevicePlugins, listenOnKubeletSocket } from '../plugins/devices/kubelet-socket.ts';
import type { PluginHandler } from '../plugins/plugin-handler.ts';
import type { PodManager } from '../worker/pod-manager.ts';

/**
 * Reads the allocations of devices. Plugins cannot register yet.
 * @param nodeChanged requests an update of the node's status
 */
export function openDevices(
  { flags, log, signal }: Pick<KubeletContext, 'flags' | 'log' | 'signal'>,
  bootId: string,
  manager: () => PodManager,
  nodeChanged: () => void,
): Promise<DeviceManager> {
  return DeviceManager.open({
    file: join(flags.rootDir, 'device-allocations.json'),
    bootId,
    log,
    signal,
    useOf: (podUid) => manager().deviceUseOf(podUid),
    activePods: () => manager().activePods,
    changed(resource) {
      nodeChanged();
      manager().refreshDevices(resource);
    },
  });
}

/** Lets device plugins register through kubelet.sock. They need no apiserver, because static pods can use devices. */
export function acceptDevicePlugins({ flags, log, signal }: KubeletContext, devices: DeviceManager): Promise<void> {
  const dir = join(flags.rootDir, 'device-plugins');
  return listenForDevicePlugins(dir, (plugin) => devices.register(plugin), log, signal);
}

/** Serves the pod resources API. All pods of the node must be known. */
export function acceptMonitoringAgents(
  { flags, log, signal }: KubeletContext,
  devices: DeviceManager,
  manager: PodManager,
): Promise<void> {
  const serve = async () => {
    const { servePodResources } = await import('../plugins/devices/pod-resources-server.ts');
    return servePodResources(devices, () => manager.activePods, signal);
  };
  return listenOnKubeletSocket(join(flags.rootDir, 'pod-resources/kubelet.sock'), serve, log, signal);
}

/** Returns the handlers for the plugins of devices in plugins_registry, by type. */
export function devicePluginHandlers(devices: DeviceManager): [string, PluginHandler][] {
  const refusal = 'Wherry has no dynamic resource allocation; use a device plugin instead of the driver';
  return [
    ['DevicePlugin', (plugin, gone) => devices.register(plugin, gone)],
    ['DRAPlugin', ({ name }) => Promise.reject(new Error(`${refusal} ${name}`))],
  ];
}
