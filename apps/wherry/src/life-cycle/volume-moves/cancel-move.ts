import { volumeMoveOf, type PersistentVolume } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import type { Progress } from '../../host/progress.ts';
import { claimArguments, claimKeyOf } from './cluster-objects.ts';
import { runKubeletTask } from './kubelet-task.ts';
import { MoveRecord } from './move-record.ts';

interface CancelOptions {
  readonly client: RestClient;
  readonly progress: Pick<Progress, 'warn'>;
}

/** Takes back unfinished moves. Only the apiserver must answer. */
export async function cancelMoves(options: CancelOptions, volumes: readonly PersistentVolume[]): Promise<void> {
  const records = volumes.flatMap((volume) => {
    const move = volumeMoveOf(volume);
    if (move?.step === 'finishing')
      throw new CliError(
        `the claim ${claimKeyOf(volume)} has already switched, so going back is a new move. First finish this one: wherry volume move ${claimArguments(volumes)} --to ${move.to}`,
      );
    return move === undefined ? [] : [new MoveRecord(options.client, volume, move)];
  });
  if (records.length === 0) throw new CliError(`there is no unfinished move of ${volumes.map(claimKeyOf).join(', ')}`);
  for (const record of records) await record.acquire();
  await takeBack(options, records);
}

export async function takeBack(options: CancelOptions, records: readonly MoveRecord[]): Promise<void> {
  for (const record of records) await record.goBack();
  for (const record of records) {
    await cleanUpNode(options, record, record.move.to);
    if (!record.move.isRestore) await cleanUpNode(options, record, record.move.from);
    await record.close();
  }
}

/**
 * Lets a node remove its temporary files and set outdated data aside, and returns the path of that data. A failure does
 * not hold up the move, because no pod gets these folders.
 */
export async function cleanUpNode(
  { client, progress }: CancelOptions,
  record: MoveRecord,
  node: string,
): Promise<string> {
  try {
    return await runKubeletTask(client, { node, folder: record.name, task: 'clean-up', secret: record.secret });
  } catch (error) {
    progress.warn(`${(error as Error).message}; when the node is back, "wherry volume list" shows what is left there`);
    return '';
  }
}
