import type { CSINode, PersistentVolume, StorageClass, VolumeAttributesClass } from '@wherry/api';
import { storageClassOf } from '@wherry/api/pod-logic';
import type { Unstructured } from '../../resources/unstructured.ts';
import { formatAccessModes, formatPhase } from './claims.ts';
import { formatLocalTime, formatSelector, writeMetadata, type DescriptionWriter } from './description-writer.ts';
import { writeSharedSource } from './volumes.ts';

const defaultAnnotations = [
  'storageclass.kubernetes.io/is-default-class',
  'storageclass.beta.kubernetes.io/is-default-class',
];

export function describeStorageClass(writer: DescriptionWriter, object: Unstructured): void {
  const storageClass = object as unknown as StorageClass;
  const { metadata } = storageClass;
  const isDefault = defaultAnnotations.some((key) => metadata.annotations?.[key] === 'true');
  writer.line(0, `Name:\t${metadata.name}`);
  writer.line(0, `IsDefaultClass:\t${isDefault ? 'Yes' : 'No'}`);
  writer.line(0, `Annotations:\t${formatSelector(metadata.annotations)}`);
  writer.line(0, `Provisioner:\t${storageClass.provisioner}`);
  writer.line(0, `Parameters:\t${formatSelector(storageClass.parameters)}`);
  const expansion = storageClass.allowVolumeExpansion;
  if (expansion === undefined) writer.line(0, 'AllowVolumeExpansion:\t<unset>');
  else writer.line(0, `AllowVolumeExpansion:\t${expansion ? 'True' : 'False'}`);
  if (!storageClass.mountOptions?.length) writer.line(0, 'MountOptions:\t<none>');
  else writer.line(0, 'MountOptions:');
  for (const option of storageClass.mountOptions ?? []) writer.line(1, option);
  if (storageClass.reclaimPolicy) writer.line(0, `ReclaimPolicy:\t${storageClass.reclaimPolicy}`);
  if (storageClass.volumeBindingMode) writer.line(0, `VolumeBindingMode:\t${storageClass.volumeBindingMode}`);
  if (!storageClass.allowedTopologies?.length) return;
  writer.line(0, 'AllowedTopologies:\t');
  for (const [index, { matchLabelExpressions = [] }] of storageClass.allowedTopologies.entries())
    writer.list(1, `Term ${index}`, matchLabelExpressions.map(formatRequirement));
}

export function describeVolumeAttributesClass(writer: DescriptionWriter, object: Unstructured): void {
  const { metadata, driverName, parameters } = object as unknown as VolumeAttributesClass;
  writer.line(0, `Name:\t${metadata.name}`);
  writer.line(0, `Annotations:\t${formatSelector(metadata.annotations)}`);
  writer.line(0, `DriverName:\t${driverName}`);
  writer.line(0, `Parameters:\t${formatSelector(parameters)}`);
}

export function describeCsiNode(writer: DescriptionWriter, object: Unstructured): void {
  const { metadata, spec } = object as unknown as CSINode;
  writeMetadata(writer, object);
  writer.line(0, `CreationTimestamp:\t${formatLocalTime(metadata.creationTimestamp)}`);
  writer.line(0, 'Spec:');
  if (!spec.drivers) return;
  writer.line(1, 'Drivers:');
  for (const { name, nodeID, allocatable, topologyKeys } of spec.drivers) {
    writer.line(2, `${name}:`).line(3, `Node ID:\t${nodeID}`);
    if (allocatable?.count !== undefined) writer.line(3, 'Allocatables:').line(4, `Count:\t${allocatable.count}`);
    if (topologyKeys) writer.line(3, `Topology Keys:\t[${topologyKeys.join(' ')}]`);
  }
}

export function describePersistentVolume(writer: DescriptionWriter, object: Unstructured, now: Date): void {
  const { metadata, spec, status } = object as unknown as PersistentVolume;
  writeMetadata(writer, object);
  writer.line(0, `Finalizers:\t[${(metadata.finalizers ?? []).join(' ')}]`);
  writer.line(0, `StorageClass:\t${storageClassOf({ metadata, spec })}`);
  writer.line(0, `Status:\t${formatPhase(status?.phase, metadata.deletionTimestamp, now)}`);
  const claim = spec?.claimRef;
  writer.line(0, `Claim:\t${claim ? `${claim.namespace}/${claim.name}` : ''}`);
  writer.line(0, `Reclaim Policy:\t${spec?.persistentVolumeReclaimPolicy ?? ''}`);
  writer.line(0, `Access Modes:\t${formatAccessModes(spec?.accessModes)}`);
  if (spec?.volumeMode) writer.line(0, `VolumeMode:\t${spec.volumeMode}`);
  writer.line(0, `Capacity:\t${spec?.capacity?.['storage'] ?? ''}`);
  writeNodeAffinity(writer, spec?.nodeAffinity?.required?.nodeSelectorTerms);
  writer.line(0, `Message:\t${status?.message ?? ''}`);
  writer.line(0, 'Source:');
  if (!spec.local) return writeSharedSource(writer, spec);
  writer.line(2, 'Type:\tLocalVolume (a persistent volume backed by local storage on a node)');
  writer.line(2, `Path:\t${spec.local.path}`);
}

type NodeSelectorTerms = NonNullable<
  NonNullable<NonNullable<NonNullable<PersistentVolume['spec']>['nodeAffinity']>['required']>['nodeSelectorTerms']
>;

function writeNodeAffinity(writer: DescriptionWriter, terms: NodeSelectorTerms | undefined): void {
  if (!terms) {
    writer.line(0, 'Node Affinity:\t<none>');
    return;
  }
  writer.line(0, 'Node Affinity:\t');
  writer.line(1, 'Required Terms:\t');
  for (const [index, { matchExpressions = [] }] of terms.entries())
    writer.list(2, `Term ${index}`, matchExpressions.map(formatRequirement));
}

interface Requirement {
  readonly key: string;
  readonly operator?: string;
  readonly values?: readonly string[] | undefined;
}

function formatRequirement({ key, operator = 'In', values = [] }: Requirement): string {
  const list = values.length > 0 ? ` [${values.join(', ')}]` : '';
  return `${key} ${operator.toLowerCase()}${list}`;
}
