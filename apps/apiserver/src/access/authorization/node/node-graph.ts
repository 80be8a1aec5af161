import {
  staleNodesOf,
  volumeMoveOf,
  volumeTaskPath,
  type PersistentVolume,
  type Pod,
  type PodCertificateRequest,
  type VolumeAttachment,
  type VolumeMove,
} from '@wherry/api';
import { objectsReferencedByPod, referenceKey, secretsOfPersistentVolume } from './pod-references.ts';

/** Estimated memory of one reference of a pod, with a long namespace. */
const referenceBytes = 250;

interface BoundVolume {
  /** The key of the bound PersistentVolumeClaim (see referenceKey). */
  readonly claim: string;
  readonly secrets: readonly string[];
  readonly move: VolumeMove | undefined;
  readonly staleNodes: readonly string[];
}

/**
 * An index of the objects that the pods of each node use. It is updated with every change of a Pod, PersistentVolume,
 * VolumeAttachment or PodCertificateRequest.
 */
export class NodeGraph {
  /** The node and the references of each pod, as JSON. One string costs the garbage collector less than a list. */
  readonly #pods = new Map<string, string>();
  /** Number of pods that use an object, by node name and by object key (see referenceKey). */
  readonly #byNode = new Map<string, Map<string, number>>();
  readonly #volumes = new Map<string, BoundVolume>();
  readonly #volumesOfSecret = new Map<string, Set<string>>();
  readonly #attachments = new Map<string, string>();
  /** The node of each PodCertificateRequest, by `namespace/name`. */
  readonly #certificateRequests = new Map<string, string>();
  #podBytes = 0;

  /** Estimated memory of the references of all pods. */
  get podBytes(): number {
    return this.#podBytes;
  }

  setPod(key: string, pod: Pod | undefined): void {
    const old = this.#pods.get(key);
    const record = pod?.spec.nodeName ? JSON.stringify([pod.spec.nodeName, ...objectsReferencedByPod(pod)]) : undefined;
    if (record === old) return;
    if (old !== undefined) {
      this.#countPod(old, -1);
      this.#pods.delete(key);
    }
    if (record === undefined) return;
    this.#pods.set(key, record);
    this.#countPod(record, 1);
  }

  setVolume(name: string, volume: PersistentVolume | undefined): void {
    for (const secret of this.#volumes.get(name)?.secrets ?? []) {
      const users = this.#volumesOfSecret.get(secret);
      users?.delete(name);
      if (users?.size === 0) this.#volumesOfSecret.delete(secret);
    }
    this.#volumes.delete(name);
    const claimRef = volume?.spec?.claimRef;
    if (volume === undefined || claimRef === undefined) return;
    const claim = referenceKey('persistentvolumeclaims', claimRef.namespace ?? '', claimRef.name ?? '');
    const secrets = secretsOfPersistentVolume(volume);
    this.#volumes.set(name, { claim, secrets, move: volumeMoveOf(volume), staleNodes: staleNodesOf(volume) });
    for (const secret of secrets) {
      const users = this.#volumesOfSecret.get(secret);
      if (users === undefined) this.#volumesOfSecret.set(secret, new Set([name]));
      else users.add(name);
    }
  }

  setAttachment(name: string, attachment: VolumeAttachment | undefined): void {
    const node = attachment?.spec?.nodeName ?? '';
    if (node === '') this.#attachments.delete(name);
    else this.#attachments.set(name, node);
  }

  setCertificateRequest(key: string, request: PodCertificateRequest | undefined): void {
    if (request === undefined) this.#certificateRequests.delete(key);
    else this.#certificateRequests.set(key, request.spec.nodeName);
  }

  clearPods(): void {
    this.#pods.clear();
    this.#byNode.clear();
    this.#podBytes = 0;
  }

  clearVolumes(): void {
    this.#volumes.clear();
    this.#volumesOfSecret.clear();
  }

  clearAttachments(): void {
    this.#attachments.clear();
  }

  clearCertificateRequests(): void {
    this.#certificateRequests.clear();
  }

  /** Returns true if a pod on the node uses the object, directly or through a volume. */
  relates(node: string, resource: string, namespace: string, name: string): boolean {
    if (resource === 'volumeattachments') return this.#attachments.get(name) === node;
    if (resource === 'podcertificaterequests') return this.#certificateRequests.get(`${namespace}/${name}`) === node;
    if (resource === 'persistentvolumes' && this.#hasCopy(node, name)) return true;
    const references = this.#byNode.get(node);
    if (references === undefined) return false;
    if (resource === 'persistentvolumes') return this.#usesVolume(references, name);
    if (references.has(`${resource}/${namespace}/${name}`)) return true;
    if (resource !== 'secrets') return false;
    for (const volume of this.#volumesOfSecret.get(`${namespace}/${name}`) ?? []) {
      if (this.#usesVolume(references, volume)) return true;
    }
    return false;
  }

  /** Returns true if a volume moves to the node, and the path leads to the task that sends its data. */
  receivesVolumeAt(node: string, path: string): boolean {
    const name = path.split('/').at(-2) ?? '';
    const move = this.#volumes.get(name)?.move;
    return move?.to === node && path === volumeTaskPath(move.from, name, 'send');
  }

  /** The nodes of a move must read its record, also if they have no pod with the volume. */
  #hasCopy(node: string, name: string): boolean {
    const { move, staleNodes = [] } = this.#volumes.get(name) ?? {};
    return move?.from === node || move?.to === node || staleNodes.includes(node);
  }

  #usesVolume(references: ReadonlyMap<string, number>, name: string): boolean {
    const volume = this.#volumes.get(name);
    return volume !== undefined && references.has(volume.claim);
  }

  #countPod(record: string, change: number): void {
    const [node, ...references] = JSON.parse(record) as [string, ...string[]];
    // Very long names need more: they are in the record, and again in the entries of `#byNode`.
    this.#podBytes += change * Math.max(references.length * referenceBytes, 3 * record.length);
    for (const reference of references) this.#count(node, reference, change);
  }

  #count(node: string, reference: string, change: number): void {
    let references = this.#byNode.get(node);
    if (references === undefined) this.#byNode.set(node, (references = new Map<string, number>()));
    const count = (references.get(reference) ?? 0) + change;
    if (count > 0) references.set(reference, count);
    else references.delete(reference);
    if (references.size === 0) this.#byNode.delete(node);
  }
}
