import { volumeMoveOf, type PersistentVolume } from '@wherry/api';
import { CliError } from '@wherry/command-line';
import { claimArguments, claimKeyOf, nodeNameOf, type ClusterObjects } from './cluster-objects.ts';
import { takeBack } from './end-move.ts';
import { existingFolderOf } from './existing-data.ts';
import { moveProblem, type MovePlan } from './move-checks.ts';
import { MoveRecord, TakenOverError } from './move-record.ts';
import { ClaimDeletedError, MoveSteps, type MoveOptions } from './move-steps.ts';

/**
 * Returns the volumes of a plan that have not arrived yet.
 * @throws {CliError} if they cannot move
 */
export function checkPlan(cluster: ClusterObjects, plan: MovePlan): PersistentVolume[] {
  const volumes = plan.volumes.filter((volume) => volumeMoveOf(volume) !== undefined || nodeNameOf(volume) !== plan.to);
  const steps = volumes.map((volume) => volumeMoveOf(volume)?.step);
  const hasSwitched = steps.includes('finishing');
  for (const volume of volumes) checkSameMove(volume, plan, hasSwitched);
  // With verified copies, the source no longer matters.
  const isVerified = steps.every((step) => step === 'switching' || step === 'finishing');
  if (volumes.length === 0 || (isVerified && (hasSwitched || !plan.isRestore))) return volumes;
  const problem = moveProblem(cluster, { ...plan, volumes });
  if (problem === undefined) return volumes;
  throw new CliError(steps.some((step) => step !== undefined) ? `${problem}\n${cancelAdvice(volumes)}` : problem);
}

/** Moves the volumes that `checkPlan` has returned, or continues their move. */
export async function moveVolumes(cluster: ClusterObjects, options: MoveOptions): Promise<void> {
  const records = options.volumes.map((volume) => {
    const existingFolder = existingFolderOf(cluster, volume, options);
    return new MoveRecord(options.client, volume, { ...options, existingFolder });
  });
  const steps = new MoveSteps(cluster, options, records);
  for (const record of records) await record.acquire();
  try {
    await steps.run();
  } catch (error) {
    if (error instanceof TakenOverError) throw error;
    const isUseless = error instanceof ClaimDeletedError || (!steps.hasCopied && records.every(({ isNew }) => isNew));
    const advice = await recover(options, records, isUseless);
    throw new CliError(`${describeFailure(error as Error, options.signal)}\n${advice}`);
  }
  await steps.waitForPods().catch((error: unknown) => {
    if (!options.signal.aborted) throw error;
    throw new CliError(
      `the move to ${options.to} is complete, but its pods are not ready yet; see: wherry why -n ${options.volumes[0]?.spec.claimRef?.namespace}`,
    );
  });
}

function checkSameMove(volume: PersistentVolume, plan: MovePlan, hasSwitched: boolean): void {
  const move = volumeMoveOf(volume);
  if (move === undefined) return;
  const isOnlySwitchLeft = move.step === 'finishing' || (hasSwitched && move.step === 'switching');
  if (move.to === plan.to && (isOnlySwitchLeft || move.isRestore === plan.isRestore)) return;
  const finish = `First finish that move: wherry volume move ${claimArguments([volume])} --to ${move.to}`;
  const state = `the claim ${claimKeyOf(volume)} is being ${move.isRestore ? 'restored' : 'moved'} to ${move.to}`;
  throw new CliError(`${state}\n${hasSwitched ? finish : cancelAdvice([volume])}`);
}

/** After a failure, lets the pods start on the source again if that is possible. Returns advice for the user. */
async function recover(options: MoveOptions, records: readonly MoveRecord[], isUseless: boolean): Promise<string> {
  const again = 'To continue, run the same command again.';
  if (records.some(({ move }) => move.step === 'finishing')) return `The data is on ${options.to}. ${again}`;
  const choices = `${again} ${cancelAdvice(options.volumes)}`;
  if (records.some(({ move }) => move.step === 'switching')) return `The pods wait for the end of the move. ${choices}`;
  try {
    if (isUseless) {
      // A node that does not answer is usually the cause of the failure, which is reported already.
      const progress = { warn: () => undefined, note: (text: string) => options.progress.note(text) };
      await takeBack({ client: options.client, progress }, records, false);
      return 'The move was cancelled.';
    }
    for (const record of records) await record.goBack();
    return `The volume stays on ${records[0]?.move.from} for now. ${choices}`;
  } catch (error) {
    if (error instanceof TakenOverError) throw error;
    return `The pods may wait for the end of the move. ${choices}`;
  }
}

function describeFailure(error: Error, signal: AbortSignal): string {
  if (!signal.aborted) return error.message;
  return (signal.reason as Error).name === 'TimeoutError'
    ? 'the time of --timeout is over'
    : 'the move was interrupted';
}

function cancelAdvice(volumes: readonly PersistentVolume[]): string {
  return `To cancel the move, run: wherry volume move ${claimArguments(volumes)} --cancel`;
}
