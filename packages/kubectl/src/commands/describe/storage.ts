import type { PersistentVolume, PersistentVolumeClaim, Pod, StorageClass } from '@wherry/api';
import type { Unstructured } from '../../resources/unstructured.ts';
import { writeAnnotations, formatSelector, writeLabels, type DescriptionWriter } from './description-writer.ts';

export function describeStorageClass(writer: DescriptionWriter, object: Unstructured): void {
  const storageClass = object as unknown as StorageClass;
  const { metadata } = storageClass;
  const isDefault = metadata.annotations?.['storageclass.kubernetes.io/is-default-class'] === 'true';
  writer.line(0, `Name:\t${metadata.name}`);
  writer.line(0, `IsDefaultClass:\t${isDefault ? 'Yes' : 'No'}`);
  writeAnnotations(writer, 'Annotations', metadata.annotations);
  writer.line(0, `Provisioner:\t${storageClass.provisioner}`);
  writer.line(0, `Parameters:\t${formatSelector(storageClass.parameters)}`);
  const expansion = storageClass.allowVolumeExpansion;
  writer.line(0, `AllowVolumeExpansion:\t${expansion === undefined ? '<unset>' : expansion ? 'True' : 'False'}`);
  if (!storageClass.mountOptions?.length) writer.line(0, 'MountOptions:\t<none>');
  else writer.line(0, 'MountOptions:');
  for (const option of storageClass.mountOptions ?? []) writer.line(1, option);
  if (storageClass.reclaimPolicy) writer.line(0, `ReclaimPolicy:\t${storageClass.reclaimPolicy}`);
  if (storageClass.volumeBindingMode) writer.line(0, `VolumeBindingMode:\t${storageClass.volumeBindingMode}`);
}

const shortModes: Readonly<Record<string, string>> = {
  ReadWriteOnce: 'RWO',
  ReadOnlyMany: 'ROX',
  ReadWriteMany: 'RWX',
  ReadWriteOncePod: 'RWOP',
};

function formatModes(modes: readonly string[] | undefined): string {
  return (modes ?? []).map((mode) => shortModes[mode] ?? mode).join(',');
}

export function describePersistentVolumeClaim(
  writer: DescriptionWriter,
  object: Unstructured,
  pods: readonly Pod[],
): void {
  const { metadata, spec, status } = object as unknown as PersistentVolumeClaim;
  writer.line(0, `Name:\t${metadata.name}`);
  writer.line(0, `Namespace:\t${metadata.namespace ?? ''}`);
  writer.line(0, `StorageClass:\t${spec.storageClassName ?? ''}`);
  writer.line(0, `Status:\t${metadata.deletionTimestamp ? 'Terminating' : (status?.phase ?? '')}`);
  writer.line(0, `Volume:\t${spec.volumeName ?? ''}`);
  writeLabels(writer, 'Labels', metadata.labels);
  writeAnnotations(writer, 'Annotations', metadata.annotations);
  writer.line(0, `Finalizers:\t[${(metadata.finalizers ?? []).join(' ')}]`);
  const bound = Boolean(spec.volumeName);
  writer.line(0, `Capacity:\t${bound ? (status?.capacity?.['storage'] ?? '') : ''}`);
  writer.line(0, `Access Modes:\t${bound ? formatModes(status?.accessModes) : ''}`);
  if (spec.volumeMode) writer.line(0, `VolumeMode:\t${spec.volumeMode}`);
  const users = pods.filter((pod) =>
    pod.spec.volumes?.some((volume) => volume.persistentVolumeClaim?.claimName === metadata.name),
  );
  writer.add('Used By:\t');
  if (users.length === 0) writer.add('<none>\n');
  users.forEach((pod, i) => writer.add(`${i === 0 ? '' : '\t'}${pod.metadata.name}\n`));
}

export function describePersistentVolume(writer: DescriptionWriter, object: Unstructured): void {
  const { metadata, spec, status } = object as unknown as PersistentVolume;
  writer.line(0, `Name:\t${metadata.name}`);
  writeLabels(writer, 'Labels', metadata.labels);
  writeAnnotations(writer, 'Annotations', metadata.annotations);
  writer.line(0, `Finalizers:\t[${(metadata.finalizers ?? []).join(' ')}]`);
  writer.line(0, `StorageClass:\t${spec?.storageClassName ?? ''}`);
  writer.line(0, `Status:\t${metadata.deletionTimestamp ? 'Terminating' : (status?.phase ?? '')}`);
  const claim = spec?.claimRef;
  writer.line(0, `Claim:\t${claim ? `${claim.namespace}/${claim.name}` : ''}`);
  writer.line(0, `Reclaim Policy:\t${spec?.persistentVolumeReclaimPolicy ?? ''}`);
  writer.line(0, `Access Modes:\t${formatModes(spec?.accessModes)}`);
  if (spec?.volumeMode) writer.line(0, `VolumeMode:\t${spec.volumeMode}`);
  writer.line(0, `Capacity:\t${spec?.capacity?.['storage'] ?? ''}`);
  writeNodeAffinity(writer, spec?.nodeAffinity?.required?.nodeSelectorTerms);
  writer.line(0, `Message:\t${status?.message ?? ''}`);
  writer.line(0, 'Source:');
  const { hostPath, nfs, local, csi } = spec ?? {};
  if (hostPath) {
    writer.line(2, 'Type:\tHostPath (bare host directory volume)');
    writer.line(2, `Path:\t${hostPath.path}`);
    writer.line(2, `HostPathType:\t${hostPath.type ?? ''}`);
  } else if (nfs) {
    writer.line(2, 'Type:\tNFS (an NFS mount that lasts the lifetime of a pod)');
    writer.line(2, `Server:\t${nfs.server}`);
    writer.line(2, `Path:\t${nfs.path}`);
    writer.line(2, `ReadOnly:\t${nfs.readOnly ?? false}`);
  } else if (local) {
    writer.line(2, 'Type:\tLocalVolume (a persistent volume backed by local storage on a node)');
    writer.line(2, `Path:\t${local.path}`);
  } else if (csi) {
    writer.line(2, 'Type:\tCSI (a Container Storage Interface (CSI) volume source)');
    writer.line(2, `Driver:\t${csi.driver}`);
    writer.line(2, `FSType:\t${csi.fsType ?? ''}`);
    writer.line(2, `VolumeHandle:\t${csi.volumeHandle}`);
    writer.line(2, `ReadOnly:\t${csi.readOnly ?? false}`);
    const attributes = Object.entries(csi.volumeAttributes ?? {}).map((pair) => `    ${pair.join('=')}`);
    writer.line(2, `VolumeAttributes:\t${attributes.sort().join('\n    \t') || '<none>'}`);
  } else {
    writer.line(2, '<unknown>');
  }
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
  terms.forEach(({ matchExpressions = [] }, i) => {
    writer.add(`    Term ${i}:\t`);
    matchExpressions.forEach(({ key, operator, values = [] }, j) => {
      const list = values.length > 0 ? ` [${values.join(', ')}]` : '';
      writer.add(`${j === 0 ? '' : '\t'}${key} ${operator.toLowerCase()}${list}\n`);
    });
  });
}
