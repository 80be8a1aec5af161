import type { ContainerImage, Node } from '@wherry/api';
import { parseReserved } from '../cgroups/reserved-resources.ts';
import type { EvictionManager } from '../eviction/eviction-manager.ts';
import type { PressureCondition } from '../eviction/signals.ts';
import { parseThresholds, absoluteAmount, type EvictionThreshold } from '../eviction/thresholds.ts';
import type { NodeNetwork } from '../network/bridge/between-nodes/node-network.ts';
import { networkNotReadyMessage, type PodNetwork } from '../network/network.ts';
import type { KubeletOptions } from '../options.ts';
import type { DeviceManager } from '../plugins/devices/device-manager.ts';
import type { ContainerRuntime } from '../runtime/container-runtime.ts';
import type { ImageService } from '../runtime/image-service.ts';
import type { RuntimeAvailability } from '../runtime/runtime-availability.ts';
import type { HostInfo } from './host-info.ts';
import { nodeImages } from './node-images.ts';
import type { NodeStatusInput } from './node-object.ts';

/** This host and its container runtime, which are known without the apiserver. */
export interface LocalNode {
  readonly name: string;
  /** The node's InternalIPs, the primary one first. */
  readonly addresses: readonly string[];
  readonly host: HostInfo;
  readonly runtime: ContainerRuntime;
  readonly imageService: ImageService;
}

/** The age at which the list of images is read again. With the default checks, that is every 30 seconds, as in upstream. */
const maxImagesAgeMs = 25_000;

/** Collects the data from which the status of the Node object is computed. */
export class NodeObserver {
  readonly #options: KubeletOptions;
  readonly #local: LocalNode;
  readonly #availability: RuntimeAvailability;
  #images: readonly ContainerImage[] = [];
  #imagesExpireAtMs = 0;
  readonly #reserved: NodeStatusInput['reserved'];
  /** The Node object of this node in the apiserver; undefined until it is registered. */
  node: Node | undefined;
  /** The network of the pods on this node; undefined until the node has a podCIDR. */
  network: PodNetwork | undefined;
  /** The routes to pods on other nodes; undefined until the node has a podCIDR. */
  nodeNetwork: NodeNetwork | undefined;
  /** The eviction manager; undefined until all pods of the node are listed. */
  evictions: EvictionManager | undefined;
  /** The devices of plugins; undefined until the pod manager is created. */
  devices: DeviceManager | undefined;
  /** Whether the host has begun to shut down. */
  isShuttingDown = false;

  constructor(options: KubeletOptions, local: LocalNode, availability: RuntimeAvailability) {
    this.#options = options;
    this.#local = local;
    this.#availability = availability;
    this.#reserved = reservedFor(options, local.host);
  }

  /** Pressure conditions of the node that are True, such as DiskPressure. */
  get pressure(): readonly PressureCondition[] {
    return this.evictions?.conditions ?? [];
  }

  async observe(): Promise<NodeStatusInput> {
    const { name, addresses, host, runtime, imageService } = this.#local;
    const { maxPods, port, podNetworkBackend } = this.#options;
    const hasRoutes = this.nodeNetwork !== undefined || podNetworkBackend === 'cni';
    const isNetworkReady = this.network !== undefined && this.network.problem === undefined && hasRoutes;
    if (this.#availability.isUp && performance.now() >= this.#imagesExpireAtMs) {
      this.#images = await nodeImages(imageService);
      this.#imagesExpireAtMs = performance.now() + maxImagesAgeMs;
    }
    return {
      name,
      addresses,
      host,
      runtime: runtime.info,
      maxPods,
      port,
      images: this.#images,
      pressure: this.pressure,
      reserved: this.#reserved,
      devices: await this.devices?.counts(this.node?.status?.capacity),
      notReady: [
        ...(this.#availability.isDown ? ['container runtime is down'] : []),
        ...(isNetworkReady ? [] : [networkNotReadyMessage(this.network?.problem)]),
        ...(this.isShuttingDown ? ['node is shutting down'] : []),
      ],
      network: podNetworkBackend === 'none' || podNetworkBackend === 'cni' ? 'none' : this.nodeNetwork?.condition,
    };
  }
}

/**
 * Returns the resources that pods cannot use, so that they are not allocatable: the reserved ones, and the memory and
 * disk space below the hard eviction thresholds.
 */
function reservedFor(options: KubeletOptions, { memoryBytes, diskBytes }: HostInfo): NodeStatusInput['reserved'] {
  const thresholds = parseThresholds(options);
  const reserved = parseReserved(options);
  const below = (signal: EvictionThreshold['signal'], capacity: number): number => {
    const hard = thresholds.find((threshold) => threshold.signal === signal && threshold.graceMs === 0);
    return hard === undefined ? 0 : absoluteAmount(hard.amount, { capacity });
  };
  return {
    cpuMilli: reserved.cpuMilli,
    memoryBytes: reserved.memoryBytes + below('memory.available', memoryBytes),
    diskBytes: reserved.diskBytes + below('nodefs.available', diskBytes),
  };
}
