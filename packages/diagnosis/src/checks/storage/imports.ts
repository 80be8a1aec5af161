import type { PersistentVolumeClaim } from '@wherry/api';
import { findAwaitedImport, volumeImportOf } from '@wherry/api/pod-logic';
import { shellWord } from '@wherry/basics/shell-word';
import type { ClusterView } from '../../cluster-view.ts';
import type { Explanation } from '../../finding.ts';
import { note } from '../../repairs/commands.ts';
import { mergeArguments, recreateCommands } from '../../repairs/recreate.ts';
import { titleOf } from '../../wording.ts';

/** Explains why a claim does not get the data that `wherry volume import` has reserved for it. */
export function explainImport(view: ClusterView, claim: PersistentVolumeClaim): Explanation | undefined {
  const imported = view.once('imported volumes', () => view.snapshot.volumes?.filter(volumeImportOf) ?? []);
  const volume = findAwaitedImport(claim, imported);
  const record = volume && volumeImportOf(volume);
  if (volume === undefined || record === undefined) return undefined;
  const { name, namespace } = claim.metadata;
  const { volumeName } = claim.spec;
  const evidence = [`The PersistentVolume ${volume.metadata.name} is reserved for the claim.`];
  if (volumeName && volumeName !== volume.metadata.name) {
    if (claim.status?.phase === 'Bound') return undefined;
    const cause = `${titleOf(claim)} does not get its imported data, because it names the volume ${volumeName}.`;
    const repair = recreateCommands(claim, [mergeArguments({ spec: { volumeName: null } })]);
    return { reason: 'NoVolume', cause, evidence, repair };
  }
  if (record.step !== 'copying') return undefined;
  const advice = note(
    `If the command is still running, wait for it. Otherwise run it again, as root on ${record.node}:`,
  );
  return {
    reason: 'VolumeImportUnfinished',
    cause: `No pod can start with ${titleOf(claim)}, because the import of its data is not finished.`,
    evidence,
    repair: `${advice}\nwherry volume import ${shellWord(record.source)} ${name} -n ${namespace}`,
  };
}
