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
import type { ClusterView } from '../../cluster-view.ts';
import { faultOf, refOf, type Explanation, type Fault } from '../../finding.ts';
import { laterPodsOf, type Workload } from '../../later-pods.ts';
import { commandOn, irreversible, note } from '../../repairs/commands.ts';
import { localClaimOf, localClaimsOf, volumeCommand, type LocalClaim } from '../../repairs/local-volumes.ts';
import { listNames } from '../../wording.ts';
import { isNodeLost, releaseVolumesCommands } from '../nodes.ts';
import { describeBackup, explainVolumeData, oldFolderCommands } from './volume-data.ts';
import { explainVolumeNode, findTargetNode } from '../scheduling/volume-placement.ts';

/** Claims that one command repairs, and the pods that need them. */
interface Group {
  readonly claims: readonly [LocalClaim, ...LocalClaim[]];
  readonly pods: Pod[];
}

const kindsWithLaterPods = [
  'CronJob',
  'Deployment',
  'Job',
  'ReplicaSet',
  'ReplicationController',
  'StatefulSet',
] as const;

/** Reports the local-path volumes whose node is lost, whose data is elsewhere, or whose move is unfinished. */
export function* checkLocalVolumes(view: ClusterView): Iterable<Fault> {
  if (view.snapshot.volumes === undefined) return;
  const laterPods = laterPodsOf({
    workloads: kindsWithLaterPods.flatMap((kind): readonly Workload[] => view.list(kind)),
    pods: view.list('Pod'),
    claims: view.list('PersistentVolumeClaim'),
  });
  for (const group of findGroups(view, laterPods)) {
    const [first, ...others] = group.claims;
    const move = blockingMoveOf(first);
    const explanation =
      explainVolumeData(view, first) ?? (move ? explainMove(view, group, move) : explainLoss(view, group));
    const users = group.pods.map((pod) => (laterPods.includes(pod) ? view.topOf(pod) : pod));
    const affects = [...others.map(({ claim }) => claim), ...users].map(refOf);
    yield faultOf(first.claim, { ...explanation, part: first.claim.metadata.name, affects });
  }
  yield* laterPods.flatMap((pod) => checkSameNode(view, pod) ?? []);
}

/** Whether `checkLocalVolumes` explains why a pod has no node. */
export function waitsForLocalVolume(view: ClusterView, pod: Pod): boolean {
  return localClaimsOf(view, pod).some((local) => isUnavailable(view, local));
}

function findGroups(view: ClusterView, laterPods: readonly Pod[]): Set<Group> {
  const groups = new Map<object, Group>();
  const add = (claims: readonly LocalClaim[]): void => {
    const added = claims.filter((local) => !groups.has(local.claim) && isUnavailable(view, local));
    for (const alike of Map.groupBy(added, (local) => repairKeyOf(view, local)).values()) {
      const group: Group = { claims: alike as [LocalClaim, ...LocalClaim[]], pods: [] };
      for (const { claim } of alike) groups.set(claim, group);
    }
  };
  for (const pod of [...view.list('Pod').filter((one) => !isPodTerminal(one)), ...laterPods]) {
    const claims = localClaimsOf(view, pod);
    add(claims);
    for (const { claim } of claims) groups.get(claim)?.pods.push(pod);
  }
  for (const local of view.list('PersistentVolumeClaim').flatMap((claim) => localClaimOf(view, claim) ?? []))
    add([local]);
  return new Set(groups.values());
}

/** Reports a workload whose next pod will find its volumes on different nodes. */
function checkSameNode(view: ClusterView, pod: Pod): Fault | undefined {
  const claims = localClaimsOf(view, pod);
  if (new Set(claims.map(({ nodeName }) => nodeName)).size < 2 || waitsForLocalVolume(view, pod)) return undefined;
  const workload = view.topOf(pod);
  const fault = explainVolumeNode(view, pod, '');
  return fault && { ...fault, object: refOf(workload) };
}

function repairKeyOf(view: ClusterView, local: LocalClaim): string {
  if (explainVolumeData(view, local) !== undefined) return local.volume.metadata.name;
  const move = blockingMoveOf(local);
  return move ? `${move.from} ${move.to} ${move.isRestore}` : `${local.nodeName} ${lastBackupOf(local.volume)?.file}`;
}

function isUnavailable(view: ClusterView, local: LocalClaim): boolean {
  if (local.claim.metadata.deletionTimestamp !== undefined) return false;
  return (
    blockingMoveOf(local) !== undefined || isLost(view, local.nodeName) || explainVolumeData(view, local) !== undefined
  );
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
  steps.push(...claims.flatMap((local) => oldFolderCommands(view, local)));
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
