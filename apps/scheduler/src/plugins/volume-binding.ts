import {
  bindVolumeToClaim,
  findMatchingVolume,
  matchesNodeSelectorTerm,
  storageClassOf,
  volumeAnnotations,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type StorageClass,
  type TopologySelectorTerm,
} from '@wherry/api';
import { keyOf } from '@wherry/client';
import { createStateKey } from '../framework/cycle-state.ts';
import type { Plugin, PodRejection } from '../framework/plugin.ts';
import type { PodInfo } from '../state/pod-info.ts';
import { claimKeysOfPod, podClaimsOf, type ClaimLister, type PodClaims } from './pod-claims.ts';

export interface VolumeStorage extends ClaimLister {
  volume(name: string): PersistentVolume | undefined;
  volumesOf(className: string): readonly PersistentVolume[];
  /**
   * Writes the assignments to the apiserver, and waits until all claims are bound.
   * @throws {Error} after `timeoutMs`
   */
  bind(wanted: VolumeAssignments, nodeName: string, timeoutMs: number, signal: AbortSignal): Promise<void>;
}

/** The volumes that the claims of a pod get on a node. They must be bound before the pod. */
export interface VolumeAssignments {
  /** Claims, each with the existing volume for it. The `claimRef` of the volume is already set. */
  readonly bind: readonly { readonly claim: PersistentVolumeClaim; readonly volume: PersistentVolume }[];
  /** Claims for which a provisioner creates a new volume on the node. */
  readonly provision: readonly PersistentVolumeClaim[];
}

const podClaims = createStateKey<PodClaims>('VolumeBinding');
const noVolumes = reject("node(s) didn't find available persistent volumes to bind");
const otherNode = reject("node(s) didn't match PersistentVolume's node affinity");
const volumeGone = reject('node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)');

export interface VolumeBindingOptions {
  /** Time limit for the binding of the volumes of a pod. */
  readonly bindTimeoutMs: number;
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
 * WaitForFirstConsumer.
 */
export function volumeBinding(
  storage: VolumeStorage,
  { volumes: assumedVolumes, nodes: assumedNodes }: AssumedVolumes,
  { bindTimeoutMs }: VolumeBindingOptions,
): Plugin {
  /** The volumes that the last run of Filter found for each node, by pod. */
  const wanted = new WeakMap<PodInfo, Map<string, VolumeAssignments>>();

  const find = (claims: PodClaims, node: Node): VolumeAssignments | PodRejection => {
    for (const claim of claims.bound) {
      const volume = storage.volume(claim.spec.volumeName ?? '');
      if (volume === undefined) return volumeGone;
      if (!reaches(node, volume)) return otherNode;
    }
    const bind: { claim: PersistentVolumeClaim; volume: PersistentVolume }[] = [];
    const provision: PersistentVolumeClaim[] = [];
    for (const claim of claims.delayed) {
      const selected = assumedNodes.get(keyOf(claim)) ?? claim.metadata.annotations?.[volumeAnnotations.selectedNode];
      if (selected !== undefined && selected !== node.metadata.name) return noVolumes;
      const free = storage
        .volumesOf(storageClassOf(claim))
        .map((volume) => assumedVolumes.get(volume.metadata.name) ?? volume)
        .filter((volume) => !bind.some((other) => other.volume.metadata.name === volume.metadata.name));
      const volume = selected === undefined ? findMatchingVolume(claim, free, (one) => reaches(node, one)) : undefined;
      if (volume !== undefined) bind.push({ claim, volume: bindVolumeToClaim(volume, claim) });
      else if (canProvision(storage.storageClass(storageClassOf(claim)), node)) provision.push(claim);
      else return noVolumes;
    }
    return { bind, provision };
  };

  return {
    name: 'VolumeBinding',
    needsPreFilter: true,
    preFilter(cycle, info) {
      const claims = podClaimsOf(info.pod, storage);
      if (typeof claims === 'string') return { rejection: reject(claims) };
      if (claims.bound.length + claims.delayed.length === 0) return 'skip';
      cycle.write(podClaims, claims);
      wanted.set(info, new Map());
      return undefined;
    },
    filter(cycle, info, { node }) {
      const claims = cycle.read(podClaims);
      if (node === undefined || claims === undefined) return undefined;
      const found = find(claims, node);
      if ('reasons' in found) return found;
      wanted.get(info)?.set(node.metadata.name, found);
      return undefined;
    },
    reserve(info, nodeName) {
      const { bind = [], provision = [] } = wanted.get(info)?.get(nodeName) ?? {};
      for (const { volume } of bind) assumedVolumes.set(volume.metadata.name, volume);
      for (const claim of provision) assumedNodes.set(keyOf(claim), nodeName);
    },
    preBind(info, nodeName, signal) {
      const own = wanted.get(info)?.get(nodeName);
      if (own === undefined || own.bind.length + own.provision.length === 0) return undefined;
      return storage.bind(own, nodeName, bindTimeoutMs, signal);
    },
    unreserve: forget,
    postBind: forget,
    mayHelp(event, info) {
      if (event.type === 'storage-changed') {
        return event.claim === undefined || claimKeysOfPod(info.pod).some(({ key }) => key === event.claim);
      }
      return event.type === 'node-added' || (event.type === 'node-updated' && event.changes.has('labels'));
    },
  };

  function forget(info: PodInfo, nodeName: string): void {
    const { bind = [], provision = [] } = wanted.get(info)?.get(nodeName) ?? {};
    for (const { volume } of bind) assumedVolumes.delete(volume.metadata.name);
    for (const claim of provision) assumedNodes.delete(keyOf(claim));
  }
}

function reaches(node: Node, { spec }: PersistentVolume): boolean {
  const required = spec.nodeAffinity?.required;
  return required === undefined || required.nodeSelectorTerms.some((term) => matchesNodeSelectorTerm(term, node));
}

/** Whether a provisioner can create volumes of the class for the node. */
function canProvision(storageClass: StorageClass | undefined, { metadata }: Node): boolean {
  if (storageClass === undefined || storageClass.provisioner === 'kubernetes.io/no-provisioner') return false;
  const terms = storageClass.allowedTopologies ?? [];
  const holds = ({ matchLabelExpressions = [] }: TopologySelectorTerm): boolean =>
    matchLabelExpressions.every(({ key, values }) => values.includes(metadata.labels?.[key] ?? ''));
  return terms.length === 0 || terms.some(holds);
}

function reject(...reasons: readonly string[]): PodRejection {
  return { unresolvable: true, reasons };
}
