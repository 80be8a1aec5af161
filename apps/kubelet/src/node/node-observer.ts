import type { ContainerImage, Node } from '@wherry/api';
import { readEngineFeatures, type EngineFeatures } from '../runtime/docker/engine/engine-features.ts';
import type { EvictionManager } from '../eviction/eviction-manager.ts';
import type { PressureCondition } from '../eviction/signals.ts';
import { parseThresholds, absoluteAmount, type EvictionThreshold } from '../eviction/thresholds.ts';
import type { NodeNetwork } from '../network/bridge/between-nodes/node-network.ts';
import type { BridgeNetwork } from '../network/bridge/bridge.ts';
import type { KubeletOptions } from '../options.ts';
import type { EngineAvailability } from '../runtime/runtime-availability.ts';
import { nodeImages } from './node-images.ts';
import type { HostInfo } from './host-info.ts';
import type { LocalNode } from './local-node.ts';
import type { NodeStatusInput } from './node-object.ts';

const networkNotReady =
  'container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady message:the node has no podCIDR yet';

/** Collects the data from which the status of the Node object is computed. */
export class NodeObserver {
  readonly #options: KubeletOptions;
  readonly #local: LocalNode;
  readonly #link: EngineAvailability;
  #images: readonly ContainerImage[] = [];
  #engine: EngineFeatures;
  readonly #reserved: NodeStatusInput['reserved'];
  /** The Node object of this node in the apiserver; undefined until it is registered. */
  node: Node | undefined;
  /** The network of the pods on this node; undefined until the node has a podCIDR. */
  network: BridgeNetwork | undefined;
  /** The routes to pods on other nodes; undefined until the node has a podCIDR. */
  nodeNetwork: NodeNetwork | undefined;
  /** The eviction manager; undefined until all pods of the node are listed. */
  evictions: EvictionManager | undefined;

  constructor(options: KubeletOptions, local: LocalNode, link: EngineAvailability) {
    this.#options = options;
    this.#local = local;
    this.#link = link;
    this.#engine = local.engine;
    this.#reserved = reservedFor(parseThresholds(options), local.host);
  }

  /** Pressure conditions of the node that are True, such as DiskPressure. */
  get pressure(): readonly PressureCondition[] {
    return this.evictions?.conditions ?? [];
  }

  get engine(): EngineFeatures {
    return this.#engine;
  }

  /** Reads the features of the Docker engine again, because it may have been restarted with another configuration. */
  async readEngine(): Promise<void> {
    this.#engine = await readEngineFeatures(this.#local.docker);
  }

  async observe(): Promise<NodeStatusInput> {
    const { name, address, host, docker } = this.#local;
    const { maxPods, port, podNetworkBackend } = this.#options;
    if (this.#link.isUp) this.#images = await nodeImages(docker);
    return {
      name,
      address,
      host,
      engine: this.#engine,
      maxPods,
      port,
      images: this.#images,
      pressure: this.pressure,
      reserved: this.#reserved,
      notReady: [
        ...(this.#link.isDown ? ['container runtime is down'] : []),
        ...(this.network === undefined ? [networkNotReady] : []),
      ],
      network: podNetworkBackend === 'none' ? 'none' : this.nodeNetwork?.condition,
    };
  }
}

/**
 * Returns the memory and disk space below the hard eviction thresholds. Pods cannot use them, so they are not
 * allocatable.
 */
function reservedFor(
  thresholds: readonly EvictionThreshold[],
  { memoryBytes, diskBytes }: HostInfo,
): NodeStatusInput['reserved'] {
  const reserved = (signal: EvictionThreshold['signal'], capacity: number): number => {
    const hard = thresholds.find((threshold) => threshold.signal === signal && threshold.graceMs === 0);
    return hard === undefined ? 0 : absoluteAmount(hard.amount, { capacity });
  };
  return {
    memoryBytes: reserved('memory.available', memoryBytes),
    diskBytes: reserved('nodefs.available', diskBytes),
  };
}
