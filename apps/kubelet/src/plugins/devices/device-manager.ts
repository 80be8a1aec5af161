import type { Container, Pod, PodStatus } from '@wherry/api';
import { isQualifiedName } from '@wherry/apimachinery';
import { writeFileAtomically } from '@wherry/basics';
import type { ContainerAllocation } from '@wherry/grpc/kubelet-plugins/devices';
import type { Logger } from '../../logger.ts';
import type { ObservedContainer } from '../../pod/state/observed-pod.ts';
import type { Plugin } from '../plugin-handler.ts';
import { type DeviceAllocation, formatRecords, readRecords, rebuildAllocations } from './allocation-file.ts';
import {
  chooseDevices,
  containersInOrder,
  type DeviceRequest,
  deviceRequests,
  findCandidates,
  reusableDevices,
} from './choose-devices.ts';
import { withDeviceHealth } from './device-health.ts';
import { type DeviceCounts, DeviceInventory, healthyDevices } from './device-inventory.ts';
import { type DevicePlugin, DevicesPendingError } from './device-plugin.ts';

/** Whether a pod needs its devices, releases them soon, or has released them. */
export type DeviceUse = 'active' | 'ending' | 'ended';

export interface DeviceManagerOptions {
  /** The path of the file with the allocations. */
  readonly file: string;
  readonly bootId: string;
  readonly log: Logger;
  /** Aborted when the kubelet stops. */
  readonly signal: AbortSignal;
  useOf(podUid: string): DeviceUse;
  activePods(): readonly Pod[];
  /** Called when the devices of a resource or their health may have changed. */
  changed(resource: string): void;
}

const maxResources = 256;
/** No resource has this name, because it lacks a domain. */
const fileQueue = 'file';

/**
 * Gives the devices of plugins to containers.
 *
 * - An allocation is on disk before its container starts. It ends with its pod, not with the plugin or the kubelet.
 * - A plugin serves one allocation at a time. A slow plugin delays only the pods that need its resource.
 * - After a reboot, a container keeps its devices, but their plugin must allocate them again.
 *
 * @example
 * await devices.allocate(pod); // on admission
 * const responses = await devices.prepare(pod, container); // before each start
 */
export class DeviceManager {
  readonly #options: DeviceManagerOptions;
  readonly #inventory: DeviceInventory;
  readonly #pods = new Map<string, readonly DeviceAllocation[]>();
  /** The last task of each queue: one for each pod, one for each resource, and one for the file. */
  readonly #queues = new Map<string, Promise<unknown>>();
  #hasReadFile = false;

  private constructor(options: DeviceManagerOptions) {
    this.#options = options;
    this.#inventory = new DeviceInventory(options.changed, options.log);
  }

  static async open(options: DeviceManagerOptions): Promise<DeviceManager> {
    const manager = new DeviceManager(options);
    const records = await readRecords(options.file).catch((err: unknown) =>
      options.log.warn({ err, path: options.file }, 'device allocations not read'),
    );
    for (const resource of records?.resources ?? []) manager.#inventory.expect(resource);
    for (const [uid, allocations] of Object.entries(records?.pods ?? {})) manager.#pods.set(uid, allocations);
    manager.#hasReadFile = records !== undefined;
    return manager;
  }

  /** Returns the ids of a container's devices as a text that is stored with the container. */
  recordOf(pod: Pod, container: Container): string {
    return JSON.stringify(this.idsOf(pod, container));
  }

  /** Returns the ids of a container's devices by resource. */
  idsOf(pod: Pod, { name }: Container): Record<string, readonly string[]> {
    const own = this.#allocationsOf(pod).filter(({ container }) => container === name);
    return Object.fromEntries(own.map(({ resource, ids }) => [resource, ids]));
  }

  healthyIds(): Record<string, readonly string[]> {
    return Object.fromEntries(this.#inventory.names.map((name) => [name, healthyDevices(this.#inventory.get(name)!)]));
  }

  /**
   * Takes the allocations that the file has lost from the containers of a pod, before other pods get their devices.
   * @param status has the ids for the containers of an older kubelet, which lack the text of recordOf()
   */
  recover(
    podUid: string,
    containers: readonly Pick<ObservedContainer, 'name' | 'state' | 'deviceIds'>[],
    status?: PodStatus,
  ): void {
    const { log, file: path } = this.#options;
    // An intact file lacks the pods that have ended.
    for (const { name, deviceIds } of containers.filter(({ state }) => state === 'running' || !this.#hasReadFile)) {
      const known = this.#pods.get(podUid) ?? [];
      if (known.some(({ container }) => container === name)) continue;
      const found = rebuildAllocations(name, deviceIds, status);
      if (found.length === 0) continue;
      for (const { resource } of found) this.#inventory.expect(resource);
      this.#pods.set(podUid, [...known, ...found]);
      log.warn({ path, podUid, container: name }, 'device allocation rebuilt');
      this.#save().catch((err: unknown) => log.warn({ err }, 'device allocations not written'));
    }
  }

  /** Connects to a plugin, and follows its devices until it ends or `gone` is aborted. */
  async register({ name, endpoint, supportedVersions }: Plugin, gone?: AbortSignal): Promise<void> {
    if (!supportedVersions.includes('v1beta1')) {
      const requested = `requested API version ${JSON.stringify(supportedVersions.join())}`;
      throw new Error(`${requested} is not supported by kubelet. Supported version is ["v1beta1"]`);
    }
    if (!isExtendedResource(name)) throw new Error(`the ResourceName ${JSON.stringify(name)} is invalid`);
    const { connectPlugin } = await import('./connect-plugin.ts');
    await this.add(name, await connectPlugin(endpoint), gone);
  }

  /** Uses a connected plugin for a resource. */
  async add(resource: string, plugin: DevicePlugin, gone?: AbortSignal): Promise<void> {
    try {
      if (!this.provides(resource) && this.#inventory.names.length >= maxResources)
        throw new Error(`at most ${maxResources} resources of device plugins are supported`);
      this.#inventory.expect(resource);
      // Otherwise, the next kubelet would take the resource in the Node object for one of an administrator.
      await this.#save();
    } catch (error) {
      await plugin.watch(() => undefined, AbortSignal.abort());
      throw error;
    }
    void this.#inventory.follow(resource, plugin, AbortSignal.any([this.#options.signal, ...(gone ? [gone] : [])]));
  }

  /** Reports whether a resource belongs to a plugin. */
  provides(resource: string): boolean {
    return this.#inventory.get(resource) !== undefined;
  }

  /** Returns the requests of a pod, or of one of its containers, for the resources of plugins. */
  requestsOf(pod: Pod, containers: readonly Container[] = containersInOrder(pod)): DeviceRequest[] {
    return containers.flatMap((container) => deviceRequests(container, (resource) => this.provides(resource)));
  }

  /**
   * Returns the counts for the status of the node. A resource whose plugin has gone is counted until the Node object
   * has the capacity zero and no pod needs it. Then an administrator can remove it or use its name.
   */
  async counts(storedCapacity: Readonly<Record<string, string>> | undefined): Promise<DeviceCounts> {
    const isUnused = (resource: string): boolean =>
      !this.#options.activePods().some((pod) => this.requestsOf(pod).some((one) => one.resource === resource));
    const empty = this.#inventory.names.filter((name) => storedCapacity && (storedCapacity[name] ?? '0') === '0');
    const forgotten = empty.filter((resource) => isUnused(resource) && this.#inventory.forgetIfExpired(resource));
    if (forgotten.length > 0)
      await this.#save().catch((err: unknown) => this.#options.log.warn({ err }, 'device allocations not written'));
    return this.#inventory.counts();
  }

  /**
   * Allocates the devices that the containers of a pod do not have yet.
   * @throws {DevicesPendingError} if the pod must wait. After other errors, it must be rejected.
   */
  allocate(pod: Pod): Promise<void> {
    return this.#inTurn(uidOf(pod), async () => {
      for (const request of this.requestsOf(pod)) {
        if (this.#find(pod, request)?.bootId === this.#options.bootId) continue;
        await this.#inTurn(request.resource, () => this.#serve(pod, request)).catch((error: unknown) => {
          throw this.#options.signal.aborted ? new DevicesPendingError('the kubelet is stopping') : error;
        });
      }
    });
  }

  /** Lets the plugins prepare the allocated devices of a container for its start. Returns the container's settings. */
  async prepare(pod: Pod, container: Container): Promise<ContainerAllocation[]> {
    const allocations = this.#allocationsOf(pod).filter((one) => one.container === container.name);
    for (const { resource, ids, needsPreStart } of allocations) {
      const plugin = this.#inventory.get(resource)?.plugin;
      if (plugin === undefined && needsPreStart) throw pluginMissing(resource);
      if (plugin?.needsPreStart) await plugin.preStart(ids);
    }
    return allocations.map(({ response }) => response);
  }

  withHealth(pod: Pod, status: PodStatus): PodStatus {
    return withDeviceHealth(status, this.#allocationsOf(pod), (resource) => this.#inventory.get(resource));
  }

  async #serve(pod: Pod, request: DeviceRequest): Promise<void> {
    const { container, resource, count } = request;
    const { useOf, bootId } = this.#options;
    if (useOf(uidOf(pod)) !== 'active') throw new DevicesPendingError('the pod is ending');
    const earlier = this.#find(pod, request);
    const state = this.#inventory.get(resource);
    if (state?.devices === undefined || (earlier !== undefined && !state.isCurrent)) throw pluginMissing(resource);
    if (earlier?.ids.some((id) => state.devices?.get(id) !== true))
      throw new Error(
        `previously allocated devices are no longer healthy; cannot allocate unhealthy devices ${resource}`,
      );
    const reusable = reusableDevices(pod, request, this.#allocationsOf(pod));
    const candidates = earlier
      ? { reused: earlier.ids, free: [] }
      : findCandidates(request, healthyDevices(state), reusable, this.#holders(resource));
    const { plugin } = state;
    if (plugin === undefined) throw pluginMissing(resource);
    const { reused, free } = candidates;
    const preferred = reused.length < count ? await plugin.prefer([...reused, ...free], reused, count) : [];
    const ids = chooseDevices(count, candidates, preferred);
    const response = await plugin.allocate(ids);
    const allocation = { container, resource, ids, response, bootId, needsPreStart: plugin.needsPreStart };
    const before = this.#allocationsOf(pod);
    // The records of ended pods must leave the file together with the devices that this pod takes from them.
    for (const uid of this.#pods.keys()) if (useOf(uid) === 'ended') this.#pods.delete(uid);
    this.#pods.set(uidOf(pod), [...before.filter((one) => one !== earlier), allocation]);
    await this.#save().catch((error: Error) => {
      this.#pods.set(uidOf(pod), before);
      throw new DevicesPendingError(`failed to write ${this.#options.file}: ${error.message}`);
    });
  }

  #holders(resource: string): Map<string, 'active' | 'ending'> {
    const holders = new Map<string, 'active' | 'ending'>();
    for (const [uid, allocations] of this.#pods) {
      const use = this.#options.useOf(uid);
      if (use === 'ended') continue;
      for (const one of allocations) if (one.resource === resource) for (const id of one.ids) holders.set(id, use);
    }
    return holders;
  }

  #allocationsOf(pod: Pod): readonly DeviceAllocation[] {
    return this.#pods.get(uidOf(pod)) ?? [];
  }

  #find(pod: Pod, { container, resource }: DeviceRequest): DeviceAllocation | undefined {
    return this.#allocationsOf(pod).find((one) => one.container === container && one.resource === resource);
  }

  #save(): Promise<void> {
    return this.#inTurn(fileQueue, () => {
      const records = { resources: this.#inventory.names, pods: Object.fromEntries(this.#pods) };
      return writeFileAtomically(this.#options.file, formatRecords(records));
    });
  }

  /** Runs a task after the earlier ones of its queue, whether they have succeeded or not. */
  #inTurn(queue: string, task: () => Promise<void>): Promise<void> {
    const result = Promise.allSettled([this.#queues.get(queue)]).then(task);
    this.#queues.set(queue, result);
    return result.finally(() => this.#queues.get(queue) === result && this.#queues.delete(queue));
  }
}

function uidOf(pod: Pod): string {
  return pod.metadata.uid ?? '';
}

function pluginMissing(resource: string): DevicesPendingError {
  return new DevicesPendingError(`waiting for the device plugin of ${resource} to register`);
}

/** Quotas put `requests.` before the name of an extended resource. */
function isExtendedResource(name: string): boolean {
  const hasOwnDomain = name.includes('/') && !name.includes('kubernetes.io/') && !name.startsWith('requests.');
  return hasOwnDomain && isQualifiedName(`requests.${name}`).length === 0;
}
