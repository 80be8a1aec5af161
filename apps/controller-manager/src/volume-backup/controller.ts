import {
  backupHooks,
  backupReportPrefix,
  claimKeysOfPod,
  hasBackupHooks,
  nodes,
  persistentVolumes,
  pods,
  type Node,
  type PersistentVolume,
  type Pod,
} from '@wherry/api';
import { keyOf } from '@wherry/client';
import { changeInput, objectInput, type Cache, type Controller } from '../runner/controller.ts';
import { reconcileBackups, savingNodeOf, type NodeBackupsView } from './reconcile.ts';

/**
 * Does the part of volume backups for which a node has no permission. It records the latest backup on each
 * PersistentVolume, and informs a node of hooks that run on other nodes. Queue keys are names of nodes.
 */
export function volumeBackupController(): Controller<NodeBackupsView> {
  return {
    name: 'volume-backup-controller',
    component: 'volume-backup-controller',
    workers: 1,
    inputs: [
      changeInput(nodes, (old, node) => (node && (!old || [old, node].some(isAnnotated)) ? [keyOf(node)] : [])),
      objectInput(persistentVolumes, (volume) => savingNodesOf([volume])),
      objectInput(pods, (pod, cache) => (hasBackupHooks(pod) ? savingNodesOf(volumesOf(pod, cache)) : [])),
    ],
    outputs: { persistentvolumes: ['patch'], nodes: ['patch'] },
    view(name, { cache }) {
      const node = cache.get(nodes, name);
      if (node === undefined) return undefined;
      const volumes = cache.list(persistentVolumes).filter((volume) => savingNodeOf(volume) === name);
      const remoteVolumes = volumes.filter((volume) => hasRemoteHooks(volume, name, cache)).map(keyOf);
      return { node, volumes, remoteVolumes };
    },
    reconcile: reconcileBackups,
  };
}

function isAnnotated({ metadata }: Node): boolean {
  const keys = Object.keys(metadata.annotations ?? {});
  return keys.some((key) => key.startsWith(backupReportPrefix) || key === backupHooks.remoteAnnotation);
}

function savingNodesOf(volumes: readonly PersistentVolume[]): string[] {
  return volumes.flatMap((volume) => savingNodeOf(volume) ?? []);
}

function volumesOf(pod: Pod, cache: Cache): PersistentVolume[] {
  return claimKeysOfPod(pod).flatMap((key) => cache.byIndex(persistentVolumes, 'claim', key));
}

function hasRemoteHooks({ spec, status }: PersistentVolume, nodeName: string, cache: Cache): boolean {
  // The pods of a new claim with the same name do not use a released volume.
  if (status?.phase === 'Released') return false;
  const users = cache.byIndex(pods, 'claim', `${spec.claimRef?.namespace}/${spec.claimRef?.name}`);
  return users.some((pod) => pod.spec.nodeName && pod.spec.nodeName !== nodeName && hasBackupHooks(pod));
}
