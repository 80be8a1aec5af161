import { isWithin } from '../../host/files/mounts.ts';
import type { FoundFiles } from './remove-files.ts';
import { isBackup, section, shouldDelete, type VolumeData, volumeLine } from './volume-data.ts';

/**
 * Returns the output of --dry-run for a command that removes hosts or nodes.
 * @param actions the steps of the command, as phrases that follow "would"
 */
export function formatDryRun(actions: readonly string[], hosts: readonly FoundFiles[], deleteVolumes: boolean): string {
  const own = hosts.flatMap((host) => host.own);
  const volumes = hosts.flatMap((host) => host.volumes);
  const backups = hosts.flatMap((host) => host.others).filter(isBackup);
  const fateOf = (volume: VolumeData) => {
    if (shouldDelete(volume, deleteVolumes) || own.some((folder) => isWithin(volume.path, folder))) return 'deleted';
    return volume.isMounted ? 'mounted' : 'kept';
  };
  const { deleted = [], kept = [], mounted = [] } = Object.groupBy(volumes, fateOf);
  return [
    'This is a dry run. Nothing is changed.\n',
    section('The command would:', actions),
    section('These files and folders would be deleted:', own),
    section('The data of these volumes would be deleted:', deleted.map(volumeLine)),
    section('The data of these volumes would be kept:', kept.map(volumeLine)),
    section('These volumes would be kept, because a file system is mounted in them:', mounted.map(volumeLine)),
    section('These backups would be kept:', backups),
  ].join('');
}

/** Returns the actions of `down` that apply with and without --name. */
export function downActions(keepData: boolean): string[] {
  return [
    'remove the cluster from your kubeconfig',
    `${keepData ? 'keep' : 'delete'} the certificates and all API objects`,
  ];
}
