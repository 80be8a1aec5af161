import type { CSIDriver, CSINode, CsiVolumeId, VolumeAttachment } from '@wherry/api';
import { storageClassOf, uniqueVolumeName } from '@wherry/api/pod-logic';
import { createStateKey } from '../framework/cycle-state.ts';
import type { Plugin, PodRejection } from '../framework/plugin.ts';
import type { NodeInfo } from '../state/node-info.ts';
import type { PodInfo } from '../state/pod-info.ts';
import { concernsClaims, type ClaimLister } from './pod-claims.ts';

/** Reads the objects of CSI drivers from the cache. */
export interface DriverLister {
  csiDriver(name: string): CSIDriver | undefined;
  csiNode(name: string): CSINode | undefined;
  attachmentsOn(nodeName: string): readonly VolumeAttachment[];
}

type Storage = ClaimLister & DriverLister;

/** The volumes of the pod, by the name of their driver. */
const podVolumes = createStateKey<ReadonlyMap<string, readonly CsiVolumeId[]>>('NodeVolumeLimits');
const tooMany: PodRejection = { unresolvable: false, reasons: ['node(s) exceed max volume count'] };

/** Rejects nodes on which a CSI driver cannot attach the volumes of the pod in addition to those that it has. */
export function nodeVolumeLimits(storage: Storage): Plugin {
  return {
    name: 'NodeVolumeLimits',
    needsPreFilter: true,
    preFilter(cycle, info) {
      const volumes = volumesOfPod(info, storage);
      if (volumes.length === 0) return 'skip';
      cycle.write(
        podVolumes,
        Map.groupBy(volumes, ({ driver }) => driver),
      );
      return undefined;
    },
    filter(cycle, _info, node) {
      const installed = storage.csiNode(node.name)?.spec.drivers;
      for (const [driver, wanted] of cycle.read(podVolumes) ?? []) {
        const entry = installed?.find(({ name }) => name === driver);
        if (entry === undefined && storage.csiDriver(driver)?.spec.preventPodSchedulingIfMissing === true)
          return { unresolvable: false, reasons: [`${driver} CSI driver is not installed on the node`] };
        const limit = entry?.allocatable?.count;
        if (limit === undefined) continue;
        const present = new Set(
          volumesOn(node, storage)
            .filter((one) => one.driver === driver)
            .map(uniqueVolumeName),
        );
        const total = present.union(new Set(wanted.map(uniqueVolumeName))).size;
        // A pod that adds no volume also fits on a node that is above its limit.
        if (total > limit && total > present.size) return tooMany;
      }
      return undefined;
    },
    mayHelp(event, info) {
      if (event.type === 'pod-freed') return event.freed.claimKeys.length > 0;
      // A claim that gets its volume may turn out to be one that the node already has.
      return event.type === 'node-added' || concernsClaims(event, info);
    },
  };
}

/** A volume stays attached for some time after its last pod has left, so attachments count too. */
function volumesOn(node: NodeInfo, storage: Storage): CsiVolumeId[] {
  const attached = storage
    .attachmentsOn(node.name)
    .flatMap(({ spec }) => storage.volume(spec.source.persistentVolumeName ?? '')?.spec.csi ?? []);
  return [...attached, ...node.pods.values().flatMap((info) => volumesOfPod(info, storage))];
}

function volumesOfPod({ claimKeys }: PodInfo, storage: Storage): CsiVolumeId[] {
  return claimKeys.flatMap((key) => {
    const claim = storage.claim(key);
    if (claim === undefined) return [];
    const volume = storage.volume(claim.spec.volumeName ?? '');
    if (volume !== undefined) return volume.spec.csi ?? [];
    // The claim stands for the volume that the provisioner of its class will create.
    const driver = storage.storageClass(storageClassOf(claim))?.provisioner;
    return driver === undefined ? [] : { driver, volumeHandle: `claim:${key}` };
  });
}
