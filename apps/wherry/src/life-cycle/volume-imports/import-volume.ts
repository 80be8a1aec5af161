import { isBeingImported, volumeImportOf, type PersistentVolume, type VolumeImport } from '@wherry/api';
import { formatStorage } from '@wherry/api/volume-usage';
import { shellWord } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { inspectFolder } from '@wherry/folder-copy';
import { describeCopyProgress } from '../volume-moves/kubelet-task.ts';
import { readClaimState, requireEmptyClaim } from './claim-state.ts';
import { cancelCommand, claimTitle, type ImportContext } from './import-context.ts';
import { ImportFolders } from './import-folders.ts';
import { chooseClass, draftVolume, endReservation, handOver, reserve } from './reservation.ts';
import { requireApart, requireUnused, sourceWarnings } from './source-folder.ts';

/**
 * Copies a folder into a local-path volume for a claim: check, reserve, copy and verify, hand over. A repeated call
 * continues an interrupted one. Returns the result, which continues a sentence about the claim.
 */
export async function importVolume(context: ImportContext, source: string, className: string): Promise<string> {
  const { paths, node } = context;
  const state = await readClaimState(context);
  const existing = state.bound ?? state.reserved[0];
  if (existing !== undefined && (await finishEarlierRun(context, existing, source))) return 'is already imported';
  await requireEmptyClaim(context, state, source);
  const target = existing ?? draftVolume(context, await chooseClass(context, state.claim, className));
  if (className !== '' && className !== target.spec.storageClassName)
    throw new CliError(`${claimTitle(context)} already has a volume of the class ${target.spec.storageClassName}`);
  const folders = new ImportFolders(paths, target);
  const record: VolumeImport = {
    version: 1,
    step: 'copying',
    source,
    node: node.metadata.name,
    fingerprint: await checkSource(context, source, target),
    reclaimPolicy: volumeImportOf(target)?.reclaimPolicy ?? target.spec.persistentVolumeReclaimPolicy ?? 'Delete',
  };

  const volume = await reserve(context, target, record);
  await requireOwnClaim(context, volume, source).catch(async (error: unknown) => {
    if (!isBeingImported(target)) await endReservation(context, volume);
    throw error;
  });
  try {
    await copy(context, folders, record);
    await requireOwnClaim(context, volume, source);
    await folders.activate();
    await handOver(context, volume, record);
  } catch (error) {
    const cause = context.signal.aborted ? 'the import was interrupted' : (error as Error).message;
    throw new CliError(`${cause}
To continue, run the same command again. The pods of ${claimTitle(context)} wait until then.
To give up and delete the incomplete copy, run: ${cancelCommand(context)}`);
  }
  if (state.claim === undefined) context.progress.note(`the volume waits until you create ${claimTitle(context)}`);
  return `imported on ${node.metadata.name}`;
}

/**
 * Returns true if an earlier run has copied the source as it is now.
 * @throws {CliError} if the claim waits for other data
 */
async function finishEarlierRun(context: ImportContext, volume: PersistentVolume, source: string): Promise<boolean> {
  const record = volumeImportOf(volume);
  if (record === undefined) return false;
  const isSameFolder = record.node === context.node.metadata.name && record.source === source;
  const isUnchanged = async (): Promise<boolean> =>
    isSameFolder && (await inspectFolder(source, context.signal)).fingerprint === record.fingerprint;
  const folders = new ImportFolders(context.paths, volume);
  if (record.step === 'done') return folders.hasData() && isUnchanged();

  const remedy = `To replace it, first run on ${record.node}: ${cancelCommand(context)}`;
  if (!isSameFolder)
    throw new CliError(`${claimTitle(context)} already has an import of ${shellWord(record.source)}. ${remedy}`);
  // A folder at the volume's path is never written to. After a restore of the store, it can be newer than the source.
  if (!folders.isActive()) {
    if (record.step === 'copying') return false;
    throw new CliError(`the copy ${folders.current} is missing; its disk may not be mounted. ${remedy}`);
  }
  if (!(await isUnchanged())) throw new CliError(`${source} has changed since its copy was made. ${remedy}`);
  if (record.step === 'copying') {
    await folders.activate();
    await handOver(context, volume, record);
  }
  return true;
}

/** Checks all that can be known before the claim is reserved. Returns the fingerprint of the source. */
async function checkSource(context: ImportContext, source: string, volume: PersistentVolume): Promise<string> {
  const { paths, progress, signal, namespace, name } = context;
  const folders = new ImportFolders(paths, volume);
  let fingerprint = '';
  await progress.step('check the folder', async () => {
    requireApart(source, folders.incoming);
    requireUnused(source);
    const inspection = await inspectFolder(source, signal);
    // A continued copy needs less room, and checks that itself.
    if (!isBeingImported(volume)) await folders.checkRoomFor(inspection);
    for (const warning of sourceWarnings(source, `${namespace}/${name}`, inspection)) progress.warn(warning);
    fingerprint = inspection.fingerprint;
    return formatStorage(inspection.diskBytes);
  });
  return fingerprint;
}

function copy({ progress, signal }: ImportContext, folders: ImportFolders, record: VolumeImport): Promise<void> {
  const { source, fingerprint } = record;
  return progress.step('copy and verify', async () => {
    try {
      await folders.copy(source, signal, (latest) => progress.update(describeCopyProgress(latest)));
    } finally {
      // A change of the source also explains a failure better than rsync does.
      await requireUnchanged(source, fingerprint, signal);
    }
    return folders.current;
  });
}

/** Equal checksums are not enough: files of different moments can be a damaged database. */
async function requireUnchanged(source: string, fingerprint: string, signal: AbortSignal): Promise<void> {
  requireUnused(source);
  if ((await inspectFolder(source, signal)).fingerprint !== fingerprint)
    throw new CliError(`${source} has changed during the import; stop the program that writes to it`);
}

/** A provisioner, a pod or an import on another node may have been faster than the reservation. */
async function requireOwnClaim(context: ImportContext, volume: PersistentVolume, source: string): Promise<void> {
  const state = await readClaimState(context);
  const { name } = volume.metadata;
  const names = [state.bound, ...state.reserved].flatMap((one) => one?.metadata.name ?? []);
  const other = names.find((one) => one !== name);
  if (other !== undefined) throw new CliError(`${claimTitle(context)} also has the volume ${other}`);
  if (names.length === 0) throw new CliError(`the volume ${name} or its claim was deleted during the import`);
  // A volume that was bound during the copy has no folder that a pod could have used.
  if (volume.spec.claimRef?.uid || state.bound === undefined) await requireEmptyClaim(context, state, source);
}
