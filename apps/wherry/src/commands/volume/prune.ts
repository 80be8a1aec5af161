import { basename } from 'node:path/posix';
import { isBeingImported, persistentVolumes, staleNodesOf, volumeMove, volumeMoveOf } from '@wherry/api';
import { isUnknownToStore } from '@wherry/api/volume-copies';
import type { RestClient } from '@wherry/client';
import { bool, CliError } from '@wherry/command-line';
import {
  ignoreNotFound,
  liveClaimOf,
  readClusterObjects,
  type ClusterObjects,
} from '../../life-cycle/volume-moves/cluster-objects.ts';
import { runKubeletTask } from '../../life-cycle/volume-moves/kubelet-task.ts';
import { withStaleNodes } from '../../life-cycle/volume-moves/move-record.ts';
import { defineClusterCommand } from '../needs/define.ts';
import { printableLine } from '../output.ts';
import { claimKeysOf } from './move.ts';
import { unusedFolderRows, type FolderRow } from './volume-rows.ts';

export const volumePruneCommand = defineClusterCommand({
  name: 'prune',
  summary: 'Delete the folders that moves and restores of a claim have left behind',
  usage: 'CLAIM... [flags]',
  description: `Delete the folders that moves and restores of a claim have left behind, on all nodes.

"wherry volume list" shows them as Old, Incoming, Stale or Diverged. A folder that may be the last copy of its data needs
--force. The folder that the claim uses is never deleted, and neither is one that the list shows as Newest.`,
  examples: `# Show the folders that would be deleted
wherry volume prune data-db-0 --dry-run

# Free the space on the node that the volume has left
wherry volume prune data-db-0`,
  flags: {
    force: bool('Delete the folders even if they may be the last copy of their data'),
    'dry-run': bool('Only show the folders that would be deleted'),
  },
  needs: ['api'],
  run: async ({ session, args, flags, out, err }) => {
    const keys = await claimKeysOf(session, args);
    const client = await session.client();
    const cluster = await readClusterObjects(client);
    for (const { node, reason } of cluster.disks.unread)
      err(`Warning: ${node} is left out: ${printableLine(reason)}\n`);
    // An old folder that its owner has deleted still has a record, which keeps a backup.
    const folders = cluster.disks.folders.map((one) => (one.role === 'current' ? one : { ...one, isMissing: false }));
    const left = unusedFolderRows(cluster.claims, cluster.volumes, { ...cluster.disks, folders }).filter(
      (row) => keys.includes(`${row.namespace}/${row.claim}`) && row.status !== 'Orphaned',
    );
    if (left.length === 0) return err(`No old folders of ${keys.join(', ')} found\n`);
    for (const row of [...left.filter(isUnknownToStore), ...left]) checkUnneeded(cluster, row, flags.force);
    for (const row of left) {
      if (!flags['dry-run']) await removeFolder(client, cluster, row, session.signal);
      out(`${row.node}: ${printableLine(row.path)} deleted${flags['dry-run'] ? ' (dry run)' : ''}\n`);
    }
  },
});

function checkUnneeded(cluster: ClusterObjects, row: FolderRow, force: boolean): void {
  const volume = cluster.volumes.find(({ metadata }) => metadata.name === row.volume);
  const claim = `the claim ${row.namespace}/${row.claim}`;
  if (volume !== undefined && volumeMoveOf(volume) !== undefined)
    throw new CliError(`${claim} is being moved; first finish or cancel the move`);
  if (volume !== undefined && isBeingImported(volume))
    throw new CliError(`${claim} is being imported; first finish or cancel the import`);
  if (row.status === 'Newest')
    throw new CliError(
      `${row.node} has the newest data of ${claim}. First run: wherry volume move ${row.claim} -n ${row.namespace} --to ${row.node}`,
    );
  if (force || !row.mayBeLastCopy) return;
  const anyway = 'use --force to delete it anyway';
  if (row.status === 'Diverged')
    throw new CliError(`the folder on ${row.node} may have newer data than ${claim}; ${anyway}`);
  const isDeleted = volume === undefined || liveClaimOf(cluster, volume) === undefined;
  const cause = isDeleted
    ? `${claim} was deleted since it used this data`
    : `the current data of ${claim} was not found`;
  throw new CliError(`${cause}, so ${row.node} may have its last copy; ${anyway}`);
}

async function removeFolder(
  client: RestClient,
  cluster: ClusterObjects,
  row: FolderRow,
  signal: AbortSignal,
): Promise<void> {
  const { node, path, status } = row;
  const api = client.resource(persistentVolumes);
  const seen = cluster.volumes.find(({ metadata }) => metadata.name === row.volume)?.metadata;
  // A kubelet deletes a folder at the volume's path only if the PersistentVolume calls it stale.
  if (status === 'Diverged') {
    const volume = await api.get(row.volume);
    if (volume.metadata.uid !== seen?.uid || volumeMoveOf(volume) !== undefined)
      throw new CliError(`another command is moving the volume ${row.volume}`);
    await api.update(withStaleNodes(volume, [...staleNodesOf(volume), node]));
  }
  await runKubeletTask(client, { node, folder: encodeURIComponent(basename(path)), task: 'remove', signal });
  if (seen?.annotations?.[volumeMove.uncopiedNodeAnnotation] !== node) return;
  const annotations = { [volumeMove.uncopiedNodeAnnotation]: null };
  await api.patch(row.volume, { metadata: { annotations } }, { type: 'merge' }).catch(ignoreNotFound);
}
