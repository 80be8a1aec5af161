import type { PersistentVolume, Pod, Volume } from '@wherry/api';

const mirror = 'kubernetes.io/config.mirror';

/** The resources that a pod can refer to. */
export type ReferencedResource =
  | 'pods'
  | 'secrets'
  | 'configmaps'
  | 'persistentvolumeclaims'
  | 'serviceaccounts'
  | 'resourceclaims';

export interface ReferencedNames {
  secrets: Set<string>;
  configMaps: Set<string>;
  claims: Set<string>;
}

/** Returns the keys of the pod itself and of all objects that the kubelet reads to run it. */
export function objectsReferencedByPod(pod: Pod): string[] {
  const { namespace = '', name, annotations } = pod.metadata;
  const self = referenceKey('pods', namespace, name);
  // Kubelets create mirror pods themselves, so a mirror pod must not give them access to other objects.
  if (annotations?.[mirror] !== undefined) return [self];
  const { secrets, configMaps, claims } = namesReferencedByPod(pod);
  const all = [self];
  for (const secret of secrets) all.push(referenceKey('secrets', namespace, secret));
  for (const configMap of configMaps) all.push(referenceKey('configmaps', namespace, configMap));
  for (const claim of claims) all.push(referenceKey('persistentvolumeclaims', namespace, claim));
  const account = pod.spec.serviceAccountName ?? '';
  if (account !== '') all.push(referenceKey('serviceaccounts', namespace, account));
  for (const { name: entry, resourceClaimName } of pod.spec.resourceClaims ?? []) {
    const made = pod.status?.resourceClaimStatuses?.find((status) => status.name === entry)?.resourceClaimName;
    const claim = resourceClaimName ?? made ?? '';
    if (claim !== '') all.push(referenceKey('resourceclaims', namespace, claim));
  }
  return all;
}

export function referenceKey(kind: ReferencedResource, namespace: string, name: string): string {
  return `${kind}/${namespace}/${name}`;
}

/** Returns the names of the Secrets, ConfigMaps and PersistentVolumeClaims that a pod refers to. */
export function namesReferencedByPod({ metadata, spec }: Pod): ReferencedNames {
  const names: ReferencedNames = { secrets: new Set(), configMaps: new Set(), claims: new Set() };
  for (const { name } of spec.imagePullSecrets ?? []) add(names.secrets, name);
  const containers = [...(spec.initContainers ?? []), ...spec.containers, ...(spec.ephemeralContainers ?? [])];
  for (const { env = [], envFrom = [] } of containers) {
    for (const { valueFrom } of env) {
      add(names.secrets, valueFrom?.secretKeyRef?.name);
      add(names.configMaps, valueFrom?.configMapKeyRef?.name);
    }
    for (const { secretRef, configMapRef } of envFrom) {
      add(names.secrets, secretRef?.name);
      add(names.configMaps, configMapRef?.name);
    }
  }
  for (const volume of spec.volumes ?? []) addVolume(names, volume, metadata.name);
  return names;
}

function addVolume(names: ReferencedNames, volume: Volume, podName: string): void {
  add(names.secrets, volume.secret?.secretName);
  add(names.secrets, volume.azureFile?.secretName);
  add(names.secrets, volume.csi?.nodePublishSecretRef?.name);
  const { cephfs, cinder, flexVolume, rbd, scaleIO, iscsi, storageos } = volume;
  for (const source of [cephfs, cinder, flexVolume, rbd, scaleIO, iscsi, storageos]) {
    add(names.secrets, source?.secretRef?.name);
  }
  add(names.configMaps, volume.configMap?.name);
  for (const { secret, configMap } of volume.projected?.sources ?? []) {
    add(names.secrets, secret?.name);
    add(names.configMaps, configMap?.name);
  }
  add(names.claims, volume.persistentVolumeClaim?.claimName);
  if (volume.ephemeral !== undefined) add(names.claims, `${podName}-${volume.name}`);
}

/** Returns `namespace/name` of the Secrets that a kubelet needs to mount a volume. */
export function secretsOfPersistentVolume({ spec }: PersistentVolume): string[] {
  if (spec === undefined) return [];
  const fallback = spec.claimRef?.namespace ?? '';
  const found: string[] = [];
  const keep = (reference: { name?: string | undefined; namespace?: string | undefined } | undefined) => {
    if ((reference?.name ?? '') !== '') found.push(`${reference!.namespace || fallback}/${reference!.name}`);
  };
  const { azureFile, cephfs, cinder, csi, flexVolume, rbd, scaleIO, iscsi, storageos } = spec;
  keep(azureFile && { name: azureFile.secretName, namespace: azureFile.secretNamespace });
  for (const source of [cephfs, cinder, flexVolume, rbd, scaleIO, iscsi, storageos]) keep(source?.secretRef);
  keep(csi?.nodePublishSecretRef);
  keep(csi?.nodeStageSecretRef);
  keep(csi?.nodeExpandSecretRef);
  return found;
}

function add(set: Set<string>, name: string | undefined): void {
  if (name !== undefined && name !== '') set.add(name);
}
