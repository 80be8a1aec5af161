import type { Node, PersistentVolume, PersistentVolumeClaim } from '@wherry/api';
import { claimKeysOfPod, isPodActive, requestedStorageOf, storageClassOf } from '@wherry/api/pod-logic';
import { formatStorage, localPathNodeOf, type UsedVolume } from '@wherry/api/volume-usage';
import { addQuantities, formatQuantity, quantityValue } from '@wherry/apimachinery';
import type { ClusterView } from '../../cluster-view.ts';
import { noteOn, refOf, type Fault } from '../../finding.ts';
import { note, replaceCommand } from '../../repairs/commands.ts';

/** The threshold of the alert VolumeAlmostFull. */
const minFreeShare = 0.05;
const listCommand = 'wherry volume list -A';

/** Notes volumes that outgrow their request or their disk. */
export function* checkVolumeUsage(view: ClusterView): Iterable<Fault> {
  for (const used of view.snapshot.usedVolumes ?? []) {
    const claim = claimOf(view, used.volume);
    const found = claim && (checkSpace(view, claim, used) ?? checkRequest(claim, used));
    if (claim === undefined || found === undefined) continue;
    const { namespace, name } = claim.metadata;
    const users = view.list('Pod', namespace).filter((pod) => claimKeysOfPod(pod).includes(`${namespace}/${name}`));
    yield { ...found, affects: users.map(refOf) };
  }
}

/** Returns the nodes that can have data of the claims of a snapshot. */
export function nodesWithClaims(view: ClusterView, volumes: readonly PersistentVolume[]): Node[] {
  const users = view.list('Pod').filter((pod) => isPodActive(pod) && claimKeysOfPod(pod).length > 0);
  const claimed = volumes.filter((volume) => claimOf(view, volume) !== undefined);
  // After a restore of the store, any node can have the data of a local-path volume.
  if (claimed.some(localPathNodeOf)) return [...view.list('Node')];
  const names = new Set(users.map(({ spec }) => spec.nodeName));
  return view.list('Node').filter(({ metadata }) => names.has(metadata.name));
}

function checkSpace(
  view: ClusterView,
  claim: PersistentVolumeClaim,
  { volume, folder }: UsedVolume,
): Fault | undefined {
  const { capacityBytes = 0, availableBytes = 0, freeBytes = 0, usedBytes, countTime } = folder;
  if (availableBytes >= minFreeShare * capacityBytes) return undefined;
  const hasOwnSize = volume.spec.csi !== undefined || availableBytes < freeBytes;
  if (hasOwnSize) {
    const text = `has only ${formatStorage(availableBytes)} of ${formatStorage(capacityBytes)} free`;
    return noteOn(claim, 'VolumeAlmostFull', text, growCommands(view, claim));
  }
  const disk = volume.spec.nfs === undefined ? `a disk of ${folder.node}` : 'an NFS export';
  const share = countTime === undefined ? '' : `. Its own files take ${formatStorage(usedBytes ?? 0)}`;
  const text = `is on ${disk} that has only ${formatStorage(freeBytes)} free${share}`;
  const advice = note('Remove files, or enlarge the disk. To compare the volumes:');
  return noteOn(claim, 'VolumeAlmostFull', text, `${advice}\n${listCommand}`);
}

function checkRequest(claim: PersistentVolumeClaim, { folder }: UsedVolume): Fault | undefined {
  const { usedBytes = 0, availableBytes = 0, countTime } = folder;
  const request = requestedStorageOf(claim);
  // The usage of a whole file system can include the files of others.
  if (countTime === undefined || usedBytes <= quantityValue(request)) return undefined;
  const text = `uses ${formatStorage(usedBytes)}, but requests only ${request}. It can grow by another ${formatStorage(availableBytes)}`;
  const advice = note('If this growth is not intended, remove files from the volume. To compare the volumes:');
  return noteOn(claim, 'VolumeOverRequest', text, `${advice}\n${listCommand}`);
}

function growCommands(view: ClusterView, claim: PersistentVolumeClaim): string {
  if (view.get('StorageClass', storageClassOf(claim))?.allowVolumeExpansion !== true)
    return `${note('Remove files, because the StorageClass allows no expansion. To see the result:')}\n${listCommand}`;
  const doubled = formatQuantity(addQuantities(requestedStorageOf(claim), requestedStorageOf(claim)));
  const advice = note('Remove files, or double the size. A volume cannot shrink again.');
  return `${advice}\n${replaceCommand(claim, '/spec/resources/requests/storage', doubled)}`;
}

function claimOf(view: ClusterView, { metadata, spec }: PersistentVolume): PersistentVolumeClaim | undefined {
  const claim = view.get('PersistentVolumeClaim', spec.claimRef?.name ?? '', spec.claimRef?.namespace);
  return claim?.spec.volumeName === metadata.name ? claim : undefined;
}
