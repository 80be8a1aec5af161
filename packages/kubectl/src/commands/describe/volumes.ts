import type { PersistentVolume, Volume } from '@wherry/api';
import { writeClaimTemplate } from './claims.ts';
import { shorten, type DescriptionWriter } from './description-writer.ts';

export function writeVolumes(writer: DescriptionWriter, volumes: readonly Volume[] | undefined, space: string): void {
  if (!volumes?.length) {
    writer.line(0, `${space}Volumes:\t<none>`);
    return;
  }
  writer.line(0, `${space}Volumes:`);
  for (const volume of volumes) {
    writer.line(1, `${space ? ' ' : ''}${volume.name}:`);
    writeVolumeSource(writer, volume);
  }
}

function writeVolumeSource(writer: DescriptionWriter, volume: Volume): void {
  const type = (text: string): DescriptionWriter => writer.line(2, `Type:\t${text}`);
  if (volume.emptyDir) {
    type("EmptyDir (a temporary directory that shares a pod's lifetime)");
    writer.line(2, `Medium:\t${volume.emptyDir.medium ?? ''}`);
    const { sizeLimit = '0' } = volume.emptyDir;
    writer.line(2, `SizeLimit:\t${sizeLimit === '0' ? '<unset>' : sizeLimit}`);
  } else if (volume.configMap) {
    type('ConfigMap (a volume populated by a ConfigMap)');
    writer.line(2, `Name:\t${volume.configMap.name}`);
    writer.line(2, `Optional:\t${volume.configMap.optional ?? false}`);
  } else if (volume.secret) {
    type('Secret (a volume populated by a Secret)');
    writer.line(2, `SecretName:\t${volume.secret.secretName ?? ''}`);
    writer.line(2, `Optional:\t${volume.secret.optional ?? false}`);
  } else if (volume.downwardAPI) {
    type('DownwardAPI (a volume populated by information about the pod)');
    writer.line(2, 'Items:');
    for (const { fieldRef, resourceFieldRef, path } of volume.downwardAPI.items ?? []) {
      writer.line(3, `${fieldRef?.fieldPath ?? resourceFieldRef?.resource ?? ''} -> ${path}`);
    }
  } else if (volume.projected) {
    type('Projected (a volume that contains injected data from multiple sources)');
    for (const source of volume.projected.sources ?? []) {
      if (source.secret) {
        writer.line(2, `SecretName:\t${source.secret.name}`);
        writer.line(2, `Optional:\t${source.secret.optional ?? false}`);
      } else if (source.downwardAPI) {
        writer.line(2, 'DownwardAPI:\ttrue');
      } else if (source.configMap) {
        writer.line(2, `ConfigMapName:\t${source.configMap.name}`);
        writer.line(2, `Optional:\t${source.configMap.optional ?? false}`);
      } else if (source.serviceAccountToken) {
        writer.line(2, `TokenExpirationSeconds:\t${source.serviceAccountToken.expirationSeconds ?? 3600}`);
      }
    }
  } else if (volume.persistentVolumeClaim) {
    type('PersistentVolumeClaim (a reference to a PersistentVolumeClaim in the same namespace)');
    writer.line(2, `ClaimName:\t${volume.persistentVolumeClaim.claimName}`);
    writer.line(2, `ReadOnly:\t${volume.persistentVolumeClaim.readOnly ?? false}`);
  } else if (volume.ephemeral?.volumeClaimTemplate) {
    type('EphemeralVolume (an inline specification for a volume that gets created and deleted with the pod)');
    const { metadata, spec } = volume.ephemeral.volumeClaimTemplate;
    writeClaimTemplate(writer, { metadata: { ...metadata, name: '' }, spec });
  } else if (volume.image) {
    type('Image (a container image or OCI artifact)');
    writer.line(2, `Reference:\t${volume.image.reference ?? ''}`);
    writer.line(2, `PullPolicy:\t${volume.image.pullPolicy ?? ''}`);
  } else {
    writeSharedSource(writer, volume);
  }
}

/** Adds a source that both pods and PersistentVolumes can have. */
export function writeSharedSource(
  writer: DescriptionWriter,
  { hostPath, nfs, csi }: Volume | PersistentVolume['spec'],
): void {
  if (hostPath) {
    writer.line(2, 'Type:\tHostPath (bare host directory volume)');
    writer.line(2, `Path:\t${hostPath.path}`);
    writer.line(2, `HostPathType:\t${hostPath.type ?? '<none>'}`);
  } else if (nfs) {
    writer.line(2, 'Type:\tNFS (an NFS mount that lasts the lifetime of a pod)');
    writer.line(2, `Server:\t${nfs.server}`);
    writer.line(2, `Path:\t${nfs.path}`);
    writer.line(2, `ReadOnly:\t${nfs.readOnly ?? false}`);
  } else if (csi) {
    writer.line(2, 'Type:\tCSI (a Container Storage Interface (CSI) volume source)');
    writer.line(2, `Driver:\t${csi.driver}`);
    writer.line(2, `FSType:\t${csi.fsType ?? ''}`);
    if ('volumeHandle' in csi) writer.line(2, `VolumeHandle:\t${csi.volumeHandle}`);
    writer.line(2, `ReadOnly:\t${csi.readOnly ?? false}`);
    const attributes = Object.entries(csi.volumeAttributes ?? {}).map((pair) => `    ${shorten(pair.join('='))}`);
    writer.list(2, 'VolumeAttributes', attributes.sort());
  } else {
    writer.line(2, 'Type:\t<unknown>');
  }
}
