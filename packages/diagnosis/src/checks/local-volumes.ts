import type { Pod, VolumeMove } from '@wherry/api';
import {
  isHeldByMove,
  isNodeOutOfService,
  isPodTerminal,
  lastBackupOf,
  staleNodesOf,
  volumeMoveOf,
} from '@wherry/api/pod-logic';
import { humanDuration } from '@wherry/basics/duration';
import type { ClusterView } from '../cluster-view.ts';
import { faultOf, refOf, type Explanation, type Fault } from '../finding.ts';
import { commandOn, irreversible, note } from '../repairs/commands.ts';
import { localClaimOf, localClaimsOf, volumeCommand, type LocalClaim } from '../repairs/local-volumes.ts';
import { listNames } from '../wording.ts';
import { isNodeLost, releaseVolumesCommands } from './nodes.ts';
import { findTargetNode } from './volume-placement.ts';

/** Claims that one command repairs, and the pods that need them. */
interface Group {
  readonly claims: readonly [LocalClaim, ...LocalClaim[]];
  readonly pods: Pod[];
}

/** Reports the local-path volumes that no pod can use, because their node is lost or their move is unfinished. */
export function* checkLocalVolumes(view: ClusterView): Iterable<Fault> {
  if (view.snapshot.volumes === undefined) return;
  for (const group of findGroups(view)) {
    const [first, ...others] = group.claims;
    const move = blockingMoveOf(first);
    const explanation = move ? explainMove(view, group, move) : explainLoss(view, group);
    const affects = [...others.map(({ claim }) => claim), ...group.pods].map(refOf);
    yield faultOf(first.claim, { ...explanation, part: first.claim.metadata.name, affects });
  }
}

/** Whether `checkLocalVolumes` explains why a pod has no node. */
export function waitsForLocalVolume(view: ClusterView, pod: Pod): boolean {
  return localClaimsOf(view, pod).some((local) => isUnavailable(view, local));
}

function findGroups(view: ClusterView): Set<Group> {
  const groups = new Map<object, Group>();
  const add = (claims: readonly LocalClaim[]): void => {
    const added = claims.filter((local) => !groups.has(local.claim) && isUnavailable(view, local));
    for (const alike of Map.groupBy(added, repairKeyOf).values()) {
      const group: Group = { claims: alike as [LocalClaim, ...LocalClaim[]], pods: [] };
      for (const { claim } of alike) groups.set(claim, group);
    }
  };
  for (const pod of view.list('Pod').filter((one) => !isPodTerminal(one))) {
    const claims = localClaimsOf(view, pod);
    add(claims);
    for (const { claim } of claims) groups.get(claim)?.pods.push(pod);
  }
  for (const local of view.list('PersistentVolumeClaim').flatMap((claim) => localClaimOf(view, claim) ?? []))
    add([local]);
  return new Set(groups.values());
}

function repairKeyOf(local: LocalClaim): string {
  const move = blockingMoveOf(local);
  return move ? `${move.from} ${move.to} ${move.isRestore}` : `${local.nodeName} ${lastBackupOf(local.volume)?.file}`;
}

function isUnavailable(view: ClusterView, local: LocalClaim): boolean {
  if (local.claim.metadata.deletionTimestamp !== undefined) return false;
  return blockingMoveOf(local) !== undefined || isLost(view, local.nodeName);
}

function blockingMoveOf({ volume, isBeingReplaced }: LocalClaim): VolumeMove | undefined {
  const move = volumeMoveOf(volume);
  const isRestoring = move?.isRestore && move.step !== 'finishing';
  return isBeingReplaced || isHeldByMove(volume) || isRestoring ? move : undefined;
}

/** A node that is ready is not lost, even with the taint out-of-service: its current data can still move. */
function isLost(view: ClusterView, nodeName: string): boolean {
  const node = view.get('Node', nodeName);
  return node === undefined ? view.hasList('Node') : isNodeLost(view, node);
}

function explainLoss(view: ClusterView, { claims, pods: [pod] }: Group): Explanation {
  const [{ nodeName, claim }] = claims;
  const node = view.get('Node', nodeName);
  const steps = [];
  let state = 'was deleted';
  if (node !== undefined && isNodeOutOfService(node)) {
    state = 'is out of service';
    steps.push(note('If the host can be repaired, start it and remove the taint. Then no data is lost.'));
  } else if (node !== undefined) {
    state = 'is not ready';
    steps.push(note('If the host can be repaired, do that. Then no data is lost.'), releaseVolumesCommands(nodeName));
  }
  steps.push(...endMovesCommands(claims, nodeName));
  const agesMs = claims.flatMap(({ volume }) => lastBackupOf(volume) ?? []).map(({ time }) => view.ageMs(time));
  const advice =
    agesMs.length < claims.length
      ? 'No backup is known. If you have one, restore it:'
      : `Restore a copy of the backup. Its data is ${humanDuration(Math.max(...agesMs))} old, and later changes are lost:`;
  const target = pod && findTargetNode(view, pod, [nodeName]);
  steps.push(note(advice), volumeCommand('restore', claims, '--from', 'FILE', '--to', target ?? 'NODE'));
  if (pod === undefined)
    steps.push(irreversible('If you no longer need the data, delete the claim.', commandOn('delete', claim)));
  return {
    reason: 'VolumeOnLostNode',
    cause: `The data of ${titleOfClaims(claims)} is on the node ${nodeName}, which ${state}.`,
    evidence: claims.flatMap((local) => [describeBackup(view, local), ...describeOldFolders(local)]),
    repair: steps.join('\n'),
  };
}

/** A restore refuses volumes whose move is unfinished. */
function endMovesCommands(claims: readonly LocalClaim[], nodeName: string): string[] {
  const atStep = Object.groupBy(claims, ({ volume }) => volumeMoveOf(volume)?.step ?? 'none');
  const commands = [];
  if (atStep.copying) commands.push(volumeCommand('move', atStep.copying, '--cancel'));
  if (atStep.finishing) commands.push(volumeCommand('move', atStep.finishing, '--to', nodeName));
  return commands.length === 0 ? [] : [note('End the unfinished move first:'), ...commands];
}

function describeBackup(view: ClusterView, { claim, volume }: LocalClaim): string {
  const backup = lastBackupOf(volume);
  if (backup === undefined) return `No backup of ${claim.metadata.name} is known.`;
  const age = humanDuration(view.ageMs(backup.time));
  return `The latest backup of ${claim.metadata.name} is ${age} old. The node ${backup.node} saved it as ${backup.file}.`;
}

function describeOldFolders({ claim, volume }: LocalClaim): string[] {
  const nodes = listNames(staleNodesOf(volume));
  return nodes
    ? [`A move may have left an old folder of ${claim.metadata.name} on ${nodes}; see wherry volume list.`]
    : [];
}

function explainMove(view: ClusterView, { claims }: Group, { from, to, isRestore }: VolumeMove): Explanation {
  const verb = isRestore ? 'restore' : 'move';
  const again = volumeCommand(verb, claims, ...(isRestore ? ['--from', 'FILE'] : []), '--to', to);
  const cancel = volumeCommand('move', claims, '--cancel');
  const isBeforeSwitch = claims.every(
    ({ volume }) => volumeMoveOf(volume)?.step !== 'finishing' && !volume.metadata.deletionTimestamp,
  );
  const needsSource = !isRestore && claims.some(({ volume }) => volumeMoveOf(volume)?.step === 'stopping');
  const lost = (needsSource ? [from, to] : [to]).find((name) => isLost(view, name));
  let steps = [note('If the command is still running, wait for it. Otherwise run it again:'), again];
  if (isBeforeSwitch && lost !== undefined)
    steps = [note(`If the node ${lost} does not return, cancel the ${verb}, and run wherry why again:`), cancel];
  else if (isBeforeSwitch && (isRestore || !isLost(view, from)))
    steps.push(note(`Or cancel the ${verb}:`), `# ${cancel}`);
  return {
    reason: 'VolumeMoveUnfinished',
    cause: `No pod can start with ${titleOfClaims(claims)}, because the ${verb} to the node ${to} is not finished.`,
    evidence: [
      isBeforeSwitch
        ? `The volume still belongs to the node ${from}.`
        : 'The copy is complete, and the switch has begun.',
      ...(lost === undefined ? [] : [`The node ${lost} is not available.`]),
    ],
    repair: steps.join('\n'),
  };
}

function titleOfClaims(claims: readonly LocalClaim[]): string {
  return `PersistentVolumeClaim ${listNames(claims.map(({ claim }) => claim.metadata.name))}`;
}
