import type { PersistentVolumeClaim, Pod, StorageClass } from '@wherry/api';
import {
  claimKeysOfPod,
  findMatchingVolume,
  isPodActive,
  requestedStorageOf,
  storageClassOf,
  volumeAnnotations,
  volumeMismatchReason,
} from '@wherry/api/pod-logic';
import { compareQuantities } from '@wherry/apimachinery';
import { humanDuration } from '@wherry/basics/duration';
import { append, type ClusterView } from '../../cluster-view.ts';
import { faultOf, noteOn, refOf, type Explanation, type Fault } from '../../finding.ts';
import { adviceCommands, commandOn, kubectl, note } from '../../repairs/commands.ts';
import { localClaimOf } from '../../repairs/local-volumes.ts';
import { patchPodsCommands, podSpecOrEmpty } from '../../repairs/pod-templates.ts';
import { recreateCommands } from '../../repairs/recreate.ts';
import { classCommands, sharedClassCommands } from '../../repairs/storage-classes.ts';
import { listNames, namesOf, sentence, suggestion, titleOf } from '../../wording.ts';
import { describeCandidates } from '../scheduling/volume-candidates.ts';
import { explainImport } from './imports.ts';
import { checkUnusedVolume, earlierVolumeOf, explainStaticVolume } from './static-volumes.ts';

/** The cause continues the sentence "... has no volume, because". */
type Cause = Omit<Explanation, 'evidence'>;

/** Time in which the controller binds a claim to a volume that exists. */
const bindMs = 5_000;
const provisionMs = 60_000;

export function* checkClaims(view: ClusterView): Iterable<Fault> {
  for (const claim of view.list('PersistentVolumeClaim')) {
    if (claim.metadata.deletionTimestamp !== undefined) continue;
    const awaited = explainImport(view, claim);
    if (awaited !== undefined) {
      yield faultOf(claim, { ...awaited, affects: usersOf(view, claim).map(refOf) });
      continue;
    }
    if (claim.status?.phase === 'Bound') {
      yield* checkUnusedVolume(view, claim);
      yield* checkResize(view, claim);
      continue;
    }
    yield* checkBypassedScheduler(view, claim);
    if (localClaimOf(view, claim)?.isBeingReplaced) continue;
    const found = explainClaim(view, claim);
    if (found !== undefined) yield faultOf(claim, found);
  }
}

function explainClaim(view: ClusterView, claim: PersistentVolumeClaim): Explanation | undefined {
  const event = ['ProvisioningFailed', 'VolumeMismatch', 'FailedBinding']
    .map((reason) => view.lastEvent(claim, reason))
    .find((found) => found !== undefined);
  const found = findCause(view, claim, event?.message);
  if (found === undefined) return undefined;
  const classes = namesOf(view.list('StorageClass'));
  const evidence = [
    `The claim is ${claim.status?.phase ?? 'Pending'}, and ${humanDuration(view.ageMs(claim.metadata.creationTimestamp))} old.`,
    ...(event ? [`Event: ${event.message}`] : []),
    ...describeCandidates(view, claim),
    ...(view.hasList('StorageClass') ? [`The StorageClasses of the cluster: ${listNames(classes) || 'none'}.`] : []),
  ];
  return { ...found, cause: `${titleOf(claim)} has no volume, because ${found.cause}`, evidence };
}

function findCause(view: ClusterView, claim: PersistentVolumeClaim, event: string | undefined): Cause | undefined {
  const { storageClassName: className, volumeName } = claim.spec;
  if (claim.status?.phase === 'Lost') {
    const advice = note(
      `The data may still exist. Create the PersistentVolume ${volumeName} again. A new claim would be empty.`,
    );
    const repair = `${advice}\n${commandOn('describe', claim)}`;
    return { reason: 'VolumeLost', cause: `its PersistentVolume ${volumeName} was deleted.`, repair };
  }
  // The controller writes this annotation just before the phase Bound.
  if (claim.metadata.annotations?.[volumeAnnotations.bindCompleted]) return undefined;
  const isReported = event?.includes(`"${className}" not found`);
  if (!isReported && view.ageMs(claim.metadata.creationTimestamp) < bindMs) return undefined;
  const isClassMissing = className && (isReported || view.isMissing('StorageClass', className));
  const storageClass = view.get('StorageClass', className ?? '');
  if (className && !volumeName && !isClassMissing && storageClass?.provisioner !== 'kubernetes.io/no-provisioner')
    return explainProvisioning(view, claim, event);
  if (!volumeName && findMatchingVolume(claim, view.snapshot.volumes ?? [])) return undefined;
  const isDelayed = !volumeName && storageClass && waitsForPod(claim, storageClass);
  if (isDelayed && (view.snapshot.volumes === undefined || usersOf(view, claim).length === 0)) return undefined;
  return explainStaticVolume(view, claim) ?? explainNoVolume(view, claim, Boolean(isClassMissing));
}

function explainNoVolume(view: ClusterView, claim: PersistentVolumeClaim, isClassMissing: boolean): Cause {
  const { storageClassName: className, volumeName } = claim.spec;
  const taken = view.snapshot.volumes?.find((volume) => {
    return (
      volume.spec.claimRef && (volumeName ? volume.metadata.name === volumeName : !volumeMismatchReason(volume, claim))
    );
  });
  const { namespace, name } = taken?.spec.claimRef ?? {};
  const hint = taken
    ? ` PersistentVolume ${taken.metadata.name} belongs to the claim ${namespace}/${name}, and a volume serves only one claim.`
    : '';
  if (volumeName) {
    const cause = `the PersistentVolume ${volumeName} that it names is ${taken ? 'taken' : 'missing or does not fit'}.${hint}`;
    const change = recreateCommands(claim, 'name a free volume, and ask for its class, size and access modes');
    return {
      reason: 'NoVolume',
      cause,
      repair: `${note(`Another volume does not have the data of ${volumeName}.`)}\n${change}`,
    };
  }
  const repair = `${emptyVolumeNote(view, claim)}\n${classCommands(view, claim)}`;
  if (className && isClassMissing) {
    const isStatic = view.snapshot.volumes?.some(({ spec }) => spec.storageClassName === className);
    const similar = suggestion(className, namesOf(view.list('StorageClass')));
    const cause = `${isStatic ? 'no free PersistentVolume of its class fits, and ' : ''}the StorageClass ${className} does not exist.${hint || similar}`;
    return { reason: 'MissingStorageClass', cause, repair };
  }
  let why = `the StorageClass ${className} creates no volumes`;
  if (className === '') why = 'it asks for no StorageClass';
  if (className === undefined) why = 'the cluster has no default StorageClass';
  return { reason: 'NoVolume', cause: `no PersistentVolume fits, and ${why}.${hint}`, repair };
}

function explainProvisioning(
  view: ClusterView,
  claim: PersistentVolumeClaim,
  event: string | undefined,
): Cause | undefined {
  const waitedMs = view.ageMs(claim.metadata.creationTimestamp);
  if (event !== undefined && waitedMs >= provisionMs / 4) {
    const cause = `provisioning fails: ${sentence(event)}`;
    const existing = explainStaticVolume(view, claim);
    if (existing) return { ...existing, reason: 'ProvisioningFailed', cause: `${cause} Also, ${existing.cause}` };
    const change = event.includes('only the access modes ReadWriteOnce and ReadWriteOncePod')
      ? sharedClassCommands(view, claim)
      : recreateCommands(claim, 'change the setting in the message');
    return { reason: 'ProvisioningFailed', cause, repair: change };
  }
  const storageClass = view.get('StorageClass', storageClassOf(claim));
  if (storageClass === undefined || waitedMs < provisionMs || waitsForPod(claim, storageClass)) return undefined;
  const cause = `the provisioner ${storageClass.provisioner} has not created one. It may not be installed.`;
  const steps = [
    '# Install the provisioner, or find out why its pod does not run:',
    kubectl(undefined, 'get', 'pods', '-A'),
  ];
  if (view.list('StorageClass').length > 1) steps.push(emptyVolumeNote(view, claim), classCommands(view, claim));
  return { reason: 'NoProvisioner', cause, repair: steps.join('\n') };
}

function emptyVolumeNote(view: ClusterView, claim: PersistentVolumeClaim): string {
  const earlier = earlierVolumeOf(view, claim.metadata);
  const place = earlier ? `the Released PersistentVolume ${earlier.metadata.name}` : 'an existing volume';
  return note(`With another class, the claim gets a new, empty volume. Any data in ${place} stays behind.`);
}

/** With WaitForFirstConsumer, only the scheduler starts the binding of a claim. */
function* checkBypassedScheduler(view: ClusterView, claim: PersistentVolumeClaim): Iterable<Fault> {
  const storageClass = view.get('StorageClass', storageClassOf(claim));
  if (!storageClass || claim.spec.volumeName || !waitsForPod(claim, storageClass)) return;
  for (const pod of usersOf(view, claim)) {
    const top = view.topOf(pod);
    const { nodeName } = podSpecOrEmpty(top);
    if (!nodeName || view.ageMs(pod.metadata.creationTimestamp) < bindMs) continue;
    const key = 'kubernetes.io/hostname';
    yield faultOf(pod, {
      reason: 'SchedulerBypassed',
      cause: `${titleOf(top)} gets no volume for ${titleOf(claim)}, because its nodeName bypasses the scheduler, for which the mode WaitForFirstConsumer waits.`,
      evidence: [`The claim has the ${titleOf(storageClass)}.`],
      affects: [refOf(claim)],
      repair: patchPodsCommands(top, 'replace nodeName with a nodeSelector', (spec) => {
        spec.nodeSelector = {
          ...spec.nodeSelector,
          [key]: view.get('Node', nodeName)?.metadata.labels?.[key] ?? nodeName,
        };
        delete spec.nodeName;
      }),
    });
  }
}

function* checkResize(view: ClusterView, claim: PersistentVolumeClaim): Iterable<Fault> {
  const wanted = requestedStorageOf(claim);
  const size = claim.status?.capacity?.['storage'] ?? wanted;
  if (compareQuantities(size, wanted) >= 0) return;
  const why = view.lastEvent(claim, 'VolumeResizeFailed')?.message ?? 'its driver has not expanded the volume yet';
  const repair = adviceCommands(
    claim,
    'Only the driver of a volume can expand it, and some wait until a pod mounts it',
  );
  yield noteOn(claim, 'VolumeNotExpanded', `requests ${wanted}, but still has ${size}: ${why}`, repair);
}

function usersOf(view: ClusterView, { metadata: { namespace, name } }: PersistentVolumeClaim): Pod[] {
  const users = view.once('users of claims', () => {
    const found = new Map<string, Pod[]>();
    for (const pod of view.list('Pod').filter(isPodActive))
      for (const key of claimKeysOfPod(pod)) append(found, key, pod);
    return found;
  });
  return users.get(`${namespace}/${name}`) ?? [];
}

function waitsForPod({ metadata }: PersistentVolumeClaim, { volumeBindingMode }: StorageClass): boolean {
  return volumeBindingMode === 'WaitForFirstConsumer' && !metadata.annotations?.['volume.kubernetes.io/selected-node'];
}
