import {
  isNodeReady,
  persistentVolumeClaims,
  volumeAnnotations,
  volumeMoveOf,
  type PersistentVolume,
} from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import type { Progress } from '../../host/progress.ts';
import { claimArguments, claimKeyOf, ignoreNotFound, nodeNameOf, type ClusterObjects } from './cluster-objects.ts';
import { runKubeletTask } from './kubelet-task.ts';
import { withCompanions } from './move-checks.ts';
import { MoveRecord } from './move-record.ts';

interface EndOptions {
  readonly client: RestClient;
  readonly progress: Pick<Progress, 'warn' | 'note'>;
}

/**
 * Takes back the unfinished moves of some volumes, and of the others of their pods. Only the apiserver must answer.
 * @returns the volumes whose move is cancelled
 */
export async function cancelMoves(
  options: EndOptions,
  cluster: ClusterObjects,
  named: readonly PersistentVolume[],
): Promise<PersistentVolume[]> {
  const all = withCompanions(cluster, named).flatMap((volume) => {
    const move = volumeMoveOf(volume);
    return move === undefined ? [] : [new MoveRecord(options.client, volume, move)];
  });
  if (all[0] === undefined) throw new CliError(`there is no unfinished move of ${named.map(claimKeyOf).join(', ')}`);
  const { from, to, isRestore } = all[0].move;
  const isReady = (name: string): boolean =>
    cluster.nodes.some((node) => node.metadata.name === name && isNodeReady(node));
  const finish = `wherry volume move ${claimArguments(all.map(({ volume }) => volume))} --to ${to}`;
  const records = all.filter(({ move }) => move.step !== 'finishing');
  // The volumes of a pod must stay together, unless the target is lost.
  if (records.length === 0 || (records.length < all.length && isReady(to)))
    throw new CliError(`the move has already switched, so going back is a new move. First finish this one: ${finish}`);
  if (!isRestore && !isReady(from) && isReady(to) && records.every(({ move }) => move.step === 'switching'))
    throw new CliError(`${from} is not ready, and ${to} has a verified copy. Finish the move instead: ${finish}`);
  for (const record of records) await record.acquire();
  await takeBack(options, records, true);
  return records.map(({ volume }) => volume);
}

/** @param hasCopy whether the target may have data, which it keeps if the source does not answer */
export async function takeBack(options: EndOptions, records: readonly MoveRecord[], hasCopy: boolean): Promise<void> {
  for (const record of records) await record.goBack();
  for (const record of records) {
    const { from, to, isRestore } = record.move;
    const isSourceSilent = !isRestore && (await tryTask(options, record, from, 'clean-up')) === undefined;
    const kept = hasCopy && isSourceSilent ? await tryTask(options, record, to, 'keep-copy') : '';
    if (kept) options.progress.note(`${to} keeps its unverified copy at ${kept}`);
    // A folder that the target had at the volume's path before the move may be the newest, and keeps that path.
    if (kept !== undefined && record.move.existingFolder !== record.name)
      await tryTask(options, record, to, 'clean-up');
    await closeMove(options, record);
  }
}

/** Ends a move whose volume is on its final node. */
export async function closeMove({ client, progress }: EndOptions, record: MoveRecord): Promise<void> {
  const { name = '', namespace, uid } = record.volume.spec.claimRef ?? {};
  const claims = client.resource(persistentVolumeClaims);
  const claim = await claims.get(name, { namespace }).catch(ignoreNotFound);
  if (claim !== undefined && claim.metadata.uid === uid && claim.metadata.deletionTimestamp === undefined) {
    const patch = { metadata: { uid, annotations: { [volumeAnnotations.selectedNode]: nodeNameOf(record.volume) } } };
    await claims.patch(name, patch, { type: 'merge', namespace });
    return record.close();
  }
  // The owner may have deleted the claim because the policy was Retain.
  await record.close('Retain');
  const command = `kubectl patch pv ${record.name} -p '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}'`;
  progress.note(`the claim ${namespace}/${name} is deleted, and its data is kept. To delete it too, run: ${command}`);
}

/** Returns undefined if the task fails. That does not hold up the move, because no pod gets the folders that are left. */
export async function tryTask(
  { client, progress }: EndOptions,
  { name, secret }: MoveRecord,
  node: string,
  task: 'clean-up' | 'keep-copy',
): Promise<string | undefined> {
  try {
    return await runKubeletTask(client, { node, folder: name, task, secret });
  } catch (error) {
    progress.warn(`${(error as Error).message}; when the node is back, "wherry volume list" shows what is left there`);
    return undefined;
  }
}
