import type { PersistentVolumeClaim, StorageClass } from '@wherry/api';
import { sharedVolumes } from '@wherry/api/pod-logic';
import { compareQuantities, formatLabelSelector, matchesLabelSelector } from '@wherry/apimachinery';
import { humanDuration } from '@wherry/basics/duration';
import type { ClusterView } from '../cluster-view.ts';
import { faultOf, type Explanation, type Fault } from '../finding.ts';
import { commandOn, kubectl, note } from '../repairs/commands.ts';
import { localClaimOf } from '../repairs/local-volumes.ts';
import { mergeArguments, recreateCommands, stepsBeforeDeletion } from '../repairs/recreate.ts';
import { listNames, namesOf, sentence, similarName, suggestion, titleOf } from '../wording.ts';

/** Time in which the controller binds a claim to a volume that exists. */
const bindMs = 5_000;
const provisionMs = 60_000;

export function* checkClaims(view: ClusterView): Iterable<Fault> {
  for (const claim of view.list('PersistentVolumeClaim')) {
    if (claim.status?.phase === 'Bound' || claim.metadata.deletionTimestamp !== undefined) continue;
    if (localClaimOf(view, claim)?.isBeingReplaced) continue;
    const found = explainClaim(view, claim);
    if (found !== undefined) yield faultOf(claim, found);
  }
}

/** Describes how the volumes that are nearest to a claim differ from it. */
export function describeCandidates(view: ClusterView, { metadata, spec: wanted }: PersistentVolumeClaim): string[] {
  const candidates = (view.snapshot.volumes ?? []).filter((volume) =>
    wanted.volumeName
      ? volume.metadata.name === wanted.volumeName
      : !volume.metadata.annotations?.['pv.kubernetes.io/provisioned-by'],
  );
  const described = candidates.map(({ metadata: { name, labels }, spec, status }) => {
    const { storageClassName = '', accessModes = [], claimRef, capacity, volumeMode, nodeAffinity } = spec;
    const size = capacity?.['storage'] ?? '0';
    const request = wanted.resources?.requests?.['storage'] ?? '0';
    const [nodes] = nodeAffinity?.required?.nodeSelectorTerms ?? [];
    const differences = [
      storageClassName !== (wanted.storageClassName ?? '') && `has the class "${storageClassName}"`,
      compareQuantities(size, request) < 0 && `has only ${size} of the requested ${request}`,
      wanted.accessModes?.some((mode) => !accessModes.includes(mode)) && `offers only ${listNames(accessModes)}`,
      volumeMode !== wanted.volumeMode && `has the volumeMode ${volumeMode}`,
      wanted.selector &&
        !matchesLabelSelector(wanted.selector, labels) &&
        `lacks the labels ${formatLabelSelector(wanted.selector)}`,
      claimRef &&
        claimRef.uid !== metadata.uid &&
        `is ${status?.phase}, with a claimRef to ${claimRef.namespace}/${claimRef.name}`,
      nodes &&
        `needs a node with ${listNames((nodes.matchExpressions ?? []).map(({ key, operator, values = [] }) => `${key} ${operator} (${values.join()})`))}`,
    ].filter((one) => typeof one === 'string');
    return { name, differences };
  });
  return described
    .filter(({ differences }) => differences.length > 0)
    .toSorted((a, b) => a.differences.length - b.differences.length)
    .slice(0, 3)
    .map(({ name, differences }) => `PersistentVolume ${name} ${listNames(differences)}.`);
}

function explainClaim(view: ClusterView, claim: PersistentVolumeClaim): Explanation | undefined {
  const { storageClassName: className, volumeName } = claim.spec;
  const subject = `${titleOf(claim)} has no volume, because`;
  const event = ['ProvisioningFailed', 'VolumeMismatch', 'FailedBinding']
    .map((reason) => view.lastEvent(claim, reason))
    .find((found) => found !== undefined);
  const waitedMs = view.ageMs(claim.metadata.creationTimestamp);
  const classes = namesOf(view.list('StorageClass'));
  const evidence = [
    `The claim is ${claim.status?.phase ?? 'Pending'}, and ${humanDuration(waitedMs)} old.`,
    ...(event ? [`Event: ${event.message}`] : []),
    ...describeCandidates(view, claim),
    ...(view.hasList('StorageClass') ? [`The StorageClasses of the cluster: ${listNames(classes) || 'none'}.`] : []),
  ];
  const withClass = classCommands(view, claim);
  if (claim.status?.phase === 'Lost') {
    const cause = `${subject} its PersistentVolume ${volumeName} was deleted.`;
    const advice = note(
      `The data may still exist. Create the PersistentVolume ${volumeName} again, or use a new claim.`,
    );
    return { reason: 'VolumeLost', cause, evidence, repair: `${advice}\n${commandOn('describe', claim)}` };
  }
  const isClassMissing = className && view.isMissing('StorageClass', className);
  if (className && (event?.message?.includes(`"${className}" not found`) || (isClassMissing && waitedMs >= bindMs))) {
    const isStatic = view.snapshot.volumes?.some(({ spec }) => spec.storageClassName === className);
    const cause = `${subject} ${isStatic ? 'no free PersistentVolume of its class fits, and ' : ''}the StorageClass ${className} does not exist.${suggestion(className, classes)}`;
    return { reason: 'MissingStorageClass', cause, evidence, repair: withClass };
  }
  // The controller writes this annotation just before the phase Bound.
  if (waitedMs < bindMs || claim.metadata.annotations?.['pv.kubernetes.io/bind-completed']) return undefined;
  if (volumeName) {
    const cause = `${subject} the PersistentVolume ${volumeName} that it names is missing, taken or does not fit.`;
    const repair = recreateCommands(claim, 'name a free volume, and ask for its class, size and access modes');
    return { reason: 'NoVolume', cause, evidence, repair };
  }
  if (!className) {
    const why = className === '' ? 'it asks for no StorageClass' : 'the cluster has no default StorageClass';
    return {
      reason: 'NoVolume',
      cause: `${subject} no PersistentVolume fits, and ${why}.`,
      evidence,
      repair: withClass,
    };
  }
  const storageClass = view.get('StorageClass', className);
  if (event !== undefined && waitedMs >= provisionMs / 4) {
    const cause = `${subject} provisioning fails: ${sentence(event.message)}`;
    const repair = event.message?.includes('only the access modes ReadWriteOnce and ReadWriteOncePod')
      ? sharedClassCommands(view, claim)
      : recreateCommands(claim, 'change the setting in the message');
    return { reason: 'ProvisioningFailed', cause, evidence, repair };
  }
  if (storageClass === undefined || waitedMs < provisionMs || waitsForPod(claim, storageClass)) return undefined;
  const cause = `${subject} the provisioner ${storageClass.provisioner} has not created one. It may not be installed.`;
  return {
    reason: 'NoProvisioner',
    cause,
    evidence,
    repair: [
      '# Install the provisioner, or find out why its pod does not run:',
      kubectl(undefined, 'get', 'pods', '-A'),
      ...(classes.length > 1
        ? ['# Or use another class:', recreateCommands(claim, 'set another storageClassName')]
        : []),
    ].join('\n'),
  };
}

/** Chooses the class with a similar name, or else the default one. */
function classCommands(view: ClusterView, claim: PersistentVolumeClaim): string {
  const classes = view.list('StorageClass');
  const isDefault = ({ metadata }: StorageClass): boolean =>
    metadata.annotations?.['storageclass.kubernetes.io/is-default-class'] === 'true';
  const storageClassName =
    similarName(claim.spec.storageClassName ?? '', namesOf(classes)) ??
    (classes.find(isDefault) ?? classes[0])?.metadata.name;
  if (storageClassName === undefined) return recreateCommands(claim, 'set storageClassName to a class that exists');
  const patch = { spec: { storageClassName } };
  // Only a claim without a class can get one by an update.
  if (claim.spec.storageClassName === undefined) return commandOn('patch', claim, '-p', JSON.stringify(patch));
  return templateCommands(view, claim, storageClassName) ?? recreateCommands(claim, [mergeArguments(patch)]);
}

/** Moves a claim that asks local-path for access from several nodes to a class of shared volumes. */
function sharedClassCommands(view: ClusterView, claim: PersistentVolumeClaim): string {
  const existing = view.list('StorageClass').find(({ provisioner }) => provisioner === sharedVolumes.provisioner);
  const storageClassName = existing?.metadata.name ?? 'shared';
  const enable = [
    '# Access from several nodes needs the add-on shared. Enable it with a folder of one node, or with your NFS server:',
    '# wherry addon enable shared --node=NODE',
    '# wherry addon enable shared --nfs-server=ADDRESS --path=PATH',
  ];
  const change =
    templateCommands(view, claim, storageClassName) ??
    recreateCommands(claim, [mergeArguments({ spec: { storageClassName } })]);
  return [...(existing ? [] : enable), change].join('\n');
}

/** Corrects the template of a claim, from which its StatefulSet would create the claim again with the same class. */
function templateCommands(view: ClusterView, claim: PersistentVolumeClaim, value: string): string | undefined {
  const { name, namespace } = claim.metadata;
  for (const set of view.list('StatefulSet', namespace)) {
    // An operator would restore the template, and claims that the StatefulSet owns must not be put at risk.
    if (set.metadata.ownerReferences || set.spec.persistentVolumeClaimRetentionPolicy?.whenDeleted === 'Delete')
      continue;
    for (const [index, { metadata, spec }] of (set.spec.volumeClaimTemplates ?? []).entries()) {
      const pod = view.ownedBy(set, 'Pod').find((one) => `${metadata?.name}-${one.metadata.name}` === name);
      if (pod === undefined || spec.storageClassName !== claim.spec.storageClassName) continue;
      const patch = [{ op: 'replace', path: `/spec/volumeClaimTemplates/${index}/spec/storageClassName`, value }];
      return [
        recreateCommands(set, [['patch', '--type=json', '-p', JSON.stringify(patch)]]),
        note('The next line deletes the empty claim and its waiting pod. The StatefulSet creates both again.'),
        [...stepsBeforeDeletion(claim), commandOn('delete', claim), commandOn('delete', pod)].join(' && '),
      ].join('\n');
    }
  }
  return undefined;
}

function waitsForPod({ metadata }: PersistentVolumeClaim, { volumeBindingMode }: StorageClass): boolean {
  return volumeBindingMode === 'WaitForFirstConsumer' && !metadata.annotations?.['volume.kubernetes.io/selected-node'];
}
