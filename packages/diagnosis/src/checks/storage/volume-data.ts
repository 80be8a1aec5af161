// Explains local-path volumes whose data is not where the store has recorded it.
import { isNodeOutOfService, lastBackupOf, pathOnNode } from '@wherry/api/pod-logic';
import { copiesOf, isUnknownToStore, type VolumeCopies, type VolumeCopy } from '@wherry/api/volume-copies';
import { humanDuration } from '@wherry/basics/duration';
import { shellWord } from '@wherry/basics/shell-word';
import type { ClusterView } from '../../cluster-view.ts';
import type { Explanation } from '../../finding.ts';
import { irreversible, note, onlyIf } from '../../repairs/commands.ts';
import { volumeCommand, type LocalClaim } from '../../repairs/local-volumes.ts';
import { listNames, titleOf } from '../../wording.ts';
import { isNodeLost, releaseVolumesCommands } from '../nodes.ts';

const olderStore = 'This happens when the store is restored to a time before a move.';

/** Returns undefined if the disks agree with the store, or have not been read. */
export function explainVolumeData(view: ClusterView, local: LocalClaim): Explanation | undefined {
  const { isMissing, others } = findCopies(view, local);
  const unknown = others.find(isUnknownToStore);
  if (unknown?.status === 'Newest') return explainNewest(view, local, unknown);
  if (unknown !== undefined) return explainDiverged(local, unknown);
  return isMissing ? explainMissing(view, local) : undefined;
}

/** Offers the latest old folder of a volume whose data is lost. */
export function oldFolderCommands(view: ClusterView, local: LocalClaim): string[] {
  const old = findCopies(view, local).others.find(({ status }) => status === 'Old' || status === 'Stale');
  if (old === undefined) return [];
  const condition = `Or look at ${old.path} on ${old.node}, which may be outdated or incomplete. To use it`;
  if (old.node !== local.nodeName)
    return [onlyIf(condition, volumeCommand('move', [local], '--to', old.node, '--use-existing'))];
  const paths = [old.path, pathOnNode(local.volume) ?? ''].map((path) => shellWord(path));
  return [onlyIf(`${condition}, on that node`, `mv -T -- ${paths.join(' ')}`)];
}

export function describeBackup(view: ClusterView, { claim, volume }: LocalClaim): string {
  const backup = lastBackupOf(volume);
  if (backup === undefined) return `No backup of ${claim.metadata.name} is known.`;
  const age = humanDuration(view.ageMs(backup.time));
  return `The latest backup of ${claim.metadata.name} is ${age} old. The node ${backup.node} saved it as ${backup.file}.`;
}

function findCopies(view: ClusterView, { volume }: LocalClaim): VolumeCopies {
  const { disks = { folders: [], read: [], unread: [] } } = view.snapshot;
  return view.once(`copies of ${volume.metadata.name}`, () => copiesOf(volume, disks));
}

function explainNewest(view: ClusterView, local: LocalClaim, newest: VolumeCopy): Explanation {
  const { claim, nodeName } = local;
  const node = view.get('Node', nodeName);
  const steps = [
    note(`Give the volume to ${newest.node}. Nothing is copied or deleted:`),
    volumeCommand('move', [local], '--to', newest.node),
  ];
  if (node !== undefined && isNodeLost(view, node) && !isNodeOutOfService(node))
    steps.unshift(releaseVolumesCommands(nodeName));
  return {
    reason: 'VolumeDataElsewhere',
    cause: `The newest data of ${titleOf(claim)} is on the node ${newest.node}, but its volume belongs to the node ${nodeName}.`,
    evidence: [`${newest.node} has the folder ${newest.path}.`, olderStore, ...describeUnread(view)],
    repair: steps.join('\n'),
  };
}

function explainDiverged(local: LocalClaim, other: VolumeCopy): Explanation {
  const { claim, nodeName } = local;
  return {
    reason: 'VolumeDataDiverged',
    cause: `${titleOf(claim)} uses the node ${nodeName}, but the node ${other.node} also has its data, which may be newer.`,
    evidence: [`${other.node} has the folder ${other.path}.`, olderStore],
    repair: [
      onlyIf(
        `Compare the folders. To use that of ${other.node} and keep the other as an old folder`,
        volumeCommand('move', [local], '--to', other.node, '--use-existing'),
      ),
      irreversible(`To stay on ${nodeName}, delete all other folders.`, volumeCommand('prune', [local], '--force')),
    ].join('\n'),
  };
}

function explainMissing(view: ClusterView, local: LocalClaim): Explanation {
  const { claim, volume, nodeName } = local;
  const { namespace, name } = claim.metadata;
  return {
    reason: 'VolumeDataMissing',
    cause: `The folder of ${titleOf(claim)} is missing on the node ${nodeName}.`,
    evidence: [`Its path is ${pathOnNode(volume)}.`, describeBackup(view, local), ...describeUnread(view)],
    repair: [
      note(`If the folder is on a disk of its own, mount that disk. Otherwise restore a backup on ${nodeName}:`),
      `wherry restore --volumes ${shellWord(`--claim=${namespace}/${name}`)} FILE`,
      ...oldFolderCommands(view, local),
    ].join('\n'),
  };
}

function describeUnread({ snapshot }: ClusterView): string[] {
  const nodes = listNames(snapshot.disks?.unread.map(({ node }) => node) ?? []);
  return nodes ? [`The folders on ${nodes} are unknown, and may have newer data.`] : [];
}
