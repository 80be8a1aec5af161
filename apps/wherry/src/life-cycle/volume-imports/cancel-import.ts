import { importAnnotations, isBeingImported, persistentVolumes, volumeImportOf } from '@wherry/api';
import { CliError } from '@wherry/command-line';
import { nodeNameOf } from '../volume-moves/cluster-objects.ts';
import { readClaimState } from './claim-state.ts';
import { claimTitle, type ImportContext } from './import-context.ts';
import { ImportFolders } from './import-folders.ts';
import { endReservation } from './reservation.ts';

/** Ends an import whose data the claim has not received. The reservation ends last, so the call can be repeated. */
export async function cancelImport(context: ImportContext): Promise<string> {
  const { client, paths, node, namespace, name, progress } = context;
  const { claim, bound, reserved } = await readClaimState(context);
  const open = bound && isBeingImported(bound) ? [bound] : reserved;
  const volume = open.find((one) => nodeNameOf(one) === node.metadata.name) ?? open[0];
  const record = volume && volumeImportOf(volume);
  if (volume === undefined || record === undefined) throw new CliError(`${claimTitle(context)} waits for no import`);
  if (record.node !== node.metadata.name)
    throw new CliError(
      `the import is on ${record.node}, so run the command there. If that node is lost, run: kubectl delete pv ${volume.metadata.name}`,
    );
  if (record.step === 'reserved') {
    // This update fails if the claim has been bound since, and prevents that from now on.
    const annotations = { ...volume.metadata.annotations, ...importAnnotations({ ...record, step: 'copying' }) };
    await client.resource(persistentVolumes).update({ ...volume, metadata: { ...volume.metadata, annotations } });
  }
  const folders = new ImportFolders(paths, volume);
  await folders.discardCopy();
  const old = volume === bound ? undefined : await folders.setAside();
  await endReservation(context, volume);
  if (old !== undefined)
    progress.note(`${old} stays until you run: wherry volume prune ${name} -n ${namespace} --force`);
  if (claim !== undefined) progress.warn(`the pods of ${claimTitle(context)} can now start without the data`);
  return 'import cancelled';
}
