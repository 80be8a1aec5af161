import { quantityMilliValue, quantityValue } from '@wherry/apimachinery';
import type { Node, Pod, Taint } from '@wherry/api';
import { HostPorts } from './host-ports.ts';
import type { PodInfo } from './pod-info.ts';

export interface NodeResources {
  cpuMilli: number;
  memoryBytes: number;
  ephemeralStorageBytes: number;
  /** Amounts of extended resources by name, for example 2 for `nvidia.com/gpu`. */
  other: Record<string, number>;
}

/** A node, its pods, and the sums of their requests. Each change of a pod updates the sums. */
export class NodeInfo {
  readonly name: string;
  /** The Node object. Undefined if only its pods are known, for example before the node registers. */
  node: Node | undefined;
  /** Copies of two fields of the Node. Reading hundreds of Node objects for each pod is several times slower. */
  isCordoned = false;
  taints: readonly Taint[] | undefined;
  readonly pods = new Map<string, PodInfo>();
  readonly requested: NodeResources = noResources();
  /** Sums of the requests that Score uses. Containers without requests count with an assumed minimum. */
  readonly nonZero = { cpuMilli: 0, memoryBytes: 0 };
  readonly hostPorts = new HostPorts();
  allocatable: NodeResources = noResources();
  allowedPods = 0;
  /** Sizes of the images on the node, by name. */
  imageBytes: ReadonlyMap<string, number> = new Map();
  /** Increases with every change of the node or its pods. */
  version = 0;

  constructor(name: string) {
    this.name = name;
  }

  setNode(node: Node | undefined): void {
    this.version++;
    this.node = node;
    this.isCordoned = node?.spec?.unschedulable === true;
    this.taints = node?.spec?.taints;
    this.allocatable = noResources();
    this.allowedPods = 0;
    for (const [name, text] of Object.entries(node?.status?.allocatable ?? {})) {
      if (name === 'cpu') this.allocatable.cpuMilli = quantityMilliValue(text);
      else if (name === 'memory') this.allocatable.memoryBytes = quantityValue(text);
      else if (name === 'ephemeral-storage') this.allocatable.ephemeralStorageBytes = quantityValue(text);
      else if (name === 'pods') this.allowedPods = quantityValue(text);
      else this.allocatable.other[name] = quantityValue(text);
    }
    const images = node?.status?.images ?? [];
    this.imageBytes = new Map(
      images.flatMap((image) => (image.names ?? []).map((name) => [name, image.sizeBytes ?? 0])),
    );
  }

  label(key: string): string | undefined {
    return this.node?.metadata.labels?.[key];
  }

  /** Returns a copy, so that plugins can test the node with other pods added or removed. */
  copy(): NodeInfo {
    const copy = new NodeInfo(this.name);
    copy.node = this.node;
    copy.isCordoned = this.isCordoned;
    copy.taints = this.taints;
    copy.allocatable = this.allocatable;
    copy.allowedPods = this.allowedPods;
    copy.imageBytes = this.imageBytes;
    for (const info of this.pods.values()) copy.addPod(info);
    return copy;
  }

  addPod(info: PodInfo): void {
    this.version++;
    this.pods.set(info.key, info);
    this.#count(info, 1);
    for (const port of info.hostPorts) this.hostPorts.add(port);
  }

  /** Replaces the object of a pod of which only the status has changed. */
  setPodStatus(key: string, pod: Pod): void {
    const info = this.pods.get(key);
    if (info === undefined) return;
    this.version++;
    info.pod = pod;
  }

  removePod(key: string): PodInfo | undefined {
    const info = this.pods.get(key);
    if (info === undefined) return undefined;
    this.version++;
    this.pods.delete(key);
    if (this.#hasRoundedSums()) this.#countAgain();
    else this.#count(info, -1);
    for (const port of info.hostPorts) this.hostPorts.remove(port);
    return info;
  }

  /** Whether a pod requests so much that the sums are not exact, so that a subtraction would leave them wrong. */
  #hasRoundedSums(): boolean {
    const { other, ...sums } = this.requested;
    return [sums, other, this.nonZero].some((of) => Object.values(of).some((sum) => sum > Number.MAX_SAFE_INTEGER));
  }

  #countAgain(): void {
    Object.assign(this.requested, noResources());
    Object.assign(this.nonZero, { cpuMilli: 0, memoryBytes: 0 });
    for (const info of this.pods.values()) this.#count(info, 1);
  }

  #count(info: PodInfo, sign: 1 | -1): void {
    const { requests, nonZero } = info;
    this.requested.cpuMilli += sign * requests.cpuMilli;
    this.requested.memoryBytes += sign * requests.memoryBytes;
    this.requested.ephemeralStorageBytes += sign * requests.ephemeralStorageBytes;
    for (const name in requests.other) {
      this.requested.other[name] = (this.requested.other[name] ?? 0) + sign * (requests.other[name] ?? 0);
    }
    this.nonZero.cpuMilli += sign * nonZero.cpuMilli;
    this.nonZero.memoryBytes += sign * nonZero.memoryBytes;
  }
}

function noResources(): NodeResources {
  return { cpuMilli: 0, memoryBytes: 0, ephemeralStorageBytes: 0, other: {} };
}
