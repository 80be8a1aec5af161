import { compareQuantities } from '@wherry/apimachinery';
import type { CSIStorageCapacity, Node, PersistentVolume, PersistentVolumeClaim, StorageClass } from '@wherry/api';
import {
  allowsTopologyOf,
  bindVolumeToClaim,
  findMatchingVolume,
  nodeReachesVolume,
  requestedStorageOf,
  storageClassOf,
  volumeAnnotations,
} from '@wherry/api/pod-logic';
import { keyOf } from '@wherry/apimachinery/metadata-fields';
import { createStateKey } from '../framework/cycle-state.ts';
import type { Plugin, PodRejection } from '../framework/plugin.ts';
import type { PodInfo } from '../state/pod-info.ts';
import type { DriverLister } from './node-volume-limits.ts';
import { concernsClaims, podClaimsOf, type ClaimLister, type PodClaims } from './pod-claims.ts';
import type { ShapePoint } from './scoring-strategy.ts';
import { scoreStorage, type StorageUse } from './storage-score.ts';

export interface VolumeStorage extends ClaimLister, DriverLister {
  /** Returns the capacities of a class that are available to a node. */
  capacitiesOf(className: string, node: Node): readonly CSIStorageCapacity[];
  /**
   * Writes the assignments to the apiserver, and waits until all claims are bound.
   * @throws {Error} after `timeoutMs`
   */
  bind(wanted: VolumeAssignments, timeoutMs: number, signal: AbortSignal): Promise<void>;
}

/** The volumes that the claims of a pod get on a node. They must be bound before the pod. */
export interface VolumeAssignments {
  readonly node: Node;
  /** Claims, each with the existing volume for it. The `claimRef` of the volume is already set. */
  readonly bind: readonly { readonly claim: PersistentVolumeClaim; readonly volume: PersistentVolume }[];
  /** Claims for which a provisioner creates a new volume on the node. */
  readonly provision: readonly PersistentVolumeClaim[];
  /** The storage by which the node is scored: the existing volumes, or without any, the published capacities. */
  readonly uses: readonly StorageUse[];
}

const podClaims = createStateKey<PodClaims>('VolumeBinding');
const noVolumes = reject("node(s) didn't find available persistent volumes to bind");
const otherNode = reject("node(s) didn't match PersistentVolume's node affinity");
const noSpace = reject('node(s) did not have enough free storage');
const volumeGone = reject('node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)');

export interface VolumeBindingOptions {
  /** Time limit for the binding of the volumes of a pod. */
  readonly bindTimeoutMs: number;
  /** The score of a node by the percentage of its storage that the claims would take. */
  readonly shape: readonly ShapePoint[];
}

/**
 * The volumes and nodes that were selected for the claims of scheduled pods, until the caches show them. This prevents
 * that two claims get the same volume, or that a claim gets a second node. All profiles share this object.
 */
export class AssumedVolumes {
  readonly volumes = new Map<string, PersistentVolume>();
  /** The selected node of each claim, by the key of the claim (`namespace/name`). */
  readonly nodes = new Map<string, string>();
}

/**
 * Rejects nodes from which the volumes of the pod cannot be reached. Selects volumes for claims with
 * WaitForFirstConsumer, and scores nodes by their room for these claims.
 */
export function volumeBinding(
  storage: VolumeStorage,
  assumed: AssumedVolumes,
  { bindTimeoutMs, shape }: VolumeBindingOptions,
): Plugin {
  /** The volumes that the last run of Filter found for each node, by pod. */
  const wanted = new WeakMap<PodInfo, Map<string, VolumeAssignments>>();

  return {
    name: 'VolumeBinding',
    needsPreFilter: true,
    preFilter(cycle, info) {
      if (info.claimKeys.length === 0) return 'skip';
      const claims = podClaimsOf(info.pod, storage);
      if (typeof claims === 'string') return { rejection: reject(claims) };
      cycle.write(podClaims, claims);
      wanted.set(info, new Map());
      return undefined;
    },
    filter(cycle, info, { node }) {
      const claims = cycle.read(podClaims);
      if (node === undefined || claims === undefined) return undefined;
      const found = assignVolumes(storage, assumed, claims, node);
      if ('reasons' in found) return found;
      wanted.get(info)?.set(node.metadata.name, found);
      return undefined;
    },
    preScore: (cycle) => (cycle.read(podClaims)?.delayed.length ? undefined : 'skip'),
    score: (_cycle, info, { name }) => scoreStorage(wanted.get(info)?.get(name)?.uses ?? [], shape),
    reserve(info, nodeName) {
      const { bind = [], provision = [] } = wanted.get(info)?.get(nodeName) ?? {};
      for (const { volume } of bind) assumed.volumes.set(volume.metadata.name, volume);
      for (const claim of provision) assumed.nodes.set(keyOf(claim), nodeName);
    },
    preBind(info, nodeName, signal) {
      const own = wanted.get(info)?.get(nodeName);
      if (own === undefined || own.bind.length + own.provision.length === 0) return undefined;
      return storage.bind(own, bindTimeoutMs, signal);
    },
    unreserve: forget,
    postBind: forget,
    mayHelp(event, info) {
      if (concernsClaims(event, info)) return true;
      return event.type === 'node-added' || (event.type === 'node-updated' && event.changes.has('labels'));
    },
  };

  function forget(info: PodInfo, nodeName: string): void {
    const { bind = [], provision = [] } = wanted.get(info)?.get(nodeName) ?? {};
    for (const { volume } of bind) assumed.volumes.delete(volume.metadata.name);
    for (const claim of provision) assumed.nodes.delete(keyOf(claim));
  }
}

/** Returns the volumes that the claims of a pod would get on a node, or the reason why there are none. */
function assignVolumes(
  storage: VolumeStorage,
  assumed: AssumedVolumes,
  claims: PodClaims,
  node: Node,
): VolumeAssignments | PodRejection {
  for (const claim of claims.bound) {
    const volume = storage.volume(claim.spec.volumeName ?? '');
    if (volume === undefined) return volumeGone;
    if (!nodeReachesVolume(node, volume)) return otherNode;
  }
  const bind: { claim: PersistentVolumeClaim; volume: PersistentVolume }[] = [];
  const provision: PersistentVolumeClaim[] = [];
  const pools: StorageUse[] = [];
  for (const claim of claims.delayed) {
    const selected = assumed.nodes.get(keyOf(claim)) ?? claim.metadata.annotations?.[volumeAnnotations.selectedNode];
    if (selected !== undefined && selected !== node.metadata.name) return noVolumes;
    const free = storage
      .volumesOf(storageClassOf(claim))
      .map((volume) => assumed.volumes.get(volume.metadata.name) ?? volume)
      .filter((volume) => !bind.some((other) => other.volume.metadata.name === volume.metadata.name));
    const volume =
      selected === undefined ? findMatchingVolume(claim, free, (one) => nodeReachesVolume(node, one)) : undefined;
    if (volume !== undefined) {
      bind.push({ claim, volume: bindVolumeToClaim(volume, claim) });
      continue;
    }
    const storageClass = storage.storageClass(storageClassOf(claim));
    if (storageClass === undefined || !canProvision(storageClass, node)) return noVolumes;
    provision.push(claim);
    if (storage.csiDriver(storageClass.provisioner)?.spec.storageCapacity !== true) continue;
    const published = findCapacity(storage, claim, node);
    if (published === undefined) return noSpace;
    pools.push({ claim, source: keyOf(published), capacity: published.capacity });
  }
  const volumes = bind.map(({ claim, volume }) => ({
    claim,
    source: keyOf(volume),
    capacity: volume.spec.capacity?.['storage'],
  }));
  return { node, bind, provision, uses: volumes.length > 0 ? volumes : pools };
}

/** Returns a published capacity near the node that has room for the claim. */
function findCapacity(
  storage: VolumeStorage,
  claim: PersistentVolumeClaim,
  node: Node,
): CSIStorageCapacity | undefined {
  return storage
    .capacitiesOf(storageClassOf(claim), node)
    .find(
      ({ maximumVolumeSize, capacity }) =>
        compareQuantities(maximumVolumeSize ?? capacity ?? '0', requestedStorageOf(claim)) >= 0,
    );
}

/** Whether a provisioner can create volumes of the class for the node. */
function canProvision(storageClass: StorageClass, node: Node): boolean {
  return storageClass.provisioner !== 'kubernetes.io/no-provisioner' && allowsTopologyOf(storageClass, node);
}

function reject(...reasons: readonly string[]): PodRejection {
  return { unresolvable: true, reasons };
}
