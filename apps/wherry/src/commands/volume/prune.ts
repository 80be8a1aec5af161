import { basename } from 'node:path/posix';
import { staleNodesOf, volumeMoveOf } from '@wherry/api';
import { readNodeFolders, usedVolumesOf, type NodeFolder } from '@wherry/api/volume-usage';
import { bool, CliError, defineCommand } from '@wherry/command-line';
import { readClusterObjects, type ClusterObjects } from '../../life-cycle/volume-moves/cluster-objects.ts';
import { runKubeletTask } from '../../life-cycle/volume-moves/kubelet-task.ts';
import { printableLine } from '../output.ts';
import { claimKeysOf } from './move.ts';

export const volumePruneCommand = defineCommand({
  name: 'prune',
  summary: 'Delete the folders that moves of a claim have left behind',
  usage: 'CLAIM... [flags]',
  description: `Delete the folders that moves of a claim have left behind, on all nodes.

"wherry volume list" shows them as Old, Incoming or Stale. The folder that the claim uses is never deleted.`,
  examples: `# Free the space on the node that the volume has left
wherry volume prune data-db-0`,
  flags: { force: bool('Delete the folders even if the current data of the claim cannot be found') },
  run: async ({ session, args, flags, out, err }) => {
    const keys = await claimKeysOf(session, args);
    const client = await session.client();
    const { signal } = session;
    const cluster = await readClusterObjects(client);
    const { folders, unread } = await readNodeFolders(cluster.nodes, (path) =>
      client.request({ method: 'GET', path, signal }),
    );
    for (const { node, reason } of unread) err(`Warning: ${node} is left out: ${printableLine(reason)}\n`);
    const left = folders.filter((folder) => keys.includes(folder.claim) && isLeftBehind(cluster, folder));
    if (left.length === 0) return err(`No old folders of ${keys.join(', ')} found\n`);
    for (const folder of left) checkUnneeded(cluster, folders, folder, flags.force);
    for (const { node, path } of left) {
      await runKubeletTask(client, { node, folder: encodeURIComponent(basename(path)), task: 'remove', signal });
      out(`${node}: ${printableLine(path)} deleted\n`);
    }
  },
});

function isLeftBehind({ volumes }: ClusterObjects, { role, volume, node, isMissing }: NodeFolder): boolean {
  if (role !== 'current') return true;
  return !isMissing && volumes.some((one) => one.metadata.name === volume && staleNodesOf(one).includes(node));
}

function checkUnneeded(cluster: ClusterObjects, all: readonly NodeFolder[], folder: NodeFolder, force: boolean): void {
  const volume = cluster.volumes.find(({ metadata }) => metadata.name === folder.volume);
  if (volume === undefined) return;
  if (volumeMoveOf(volume) !== undefined)
    throw new CliError(`the claim ${folder.claim} is being moved; first finish or cancel the move`);
  const [current] = usedVolumesOf([volume], all);
  if (force || current?.folder.isMissing === false) return;
  throw new CliError(
    `the current data of the claim ${folder.claim} was not found, so ${folder.node} may have its last copy; use --force to delete it anyway`,
  );
}
