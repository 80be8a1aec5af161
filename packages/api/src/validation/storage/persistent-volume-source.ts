import { fieldRequired } from '@wherry/apimachinery';
import type { PersistentVolumeSpec } from '../../types/core/persistent-volume.ts';
import { validateDns1123Label, validateDns1123Subdomain, validateRequired, type FieldErrors } from '../rules.ts';
import { validateCsiDriverName } from './csi.ts';
import { validateLegacyVolumeSource } from './legacy-volume-sources.ts';
import { validateHostPath, validateNfs, validatePathNoBacksteps } from './volume-paths.ts';

/** The sources of a PersistentVolume, in the order in which upstream looks for them. */
export const persistentVolumeSourceTypes = [
  'hostPath',
  'gcePersistentDisk',
  'awsElasticBlockStore',
  'glusterfs',
  'flocker',
  'nfs',
  'rbd',
  'quobyte',
  'cephfs',
  'iscsi',
  'cinder',
  'fc',
  'flexVolume',
  'azureFile',
  'vsphereVolume',
  'photonPersistentDisk',
  'portworxVolume',
  'azureDisk',
  'scaleIO',
  'local',
  'storageos',
  'csi',
] as const;
type PersistentVolumeSourceType = (typeof persistentVolumeSourceTypes)[number];

export function* validatePersistentVolumeSource(
  spec: PersistentVolumeSpec,
  type: PersistentVolumeSourceType,
  name: string,
): FieldErrors {
  const field = `spec.${type}`;
  yield* validateLegacyVolumeSource(spec, type, name, 'spec');
  switch (type) {
    case 'hostPath':
      return yield* validateHostPath(spec.hostPath?.path ?? '', spec.hostPath?.type, field);
    case 'nfs':
      return yield* validateNfs(spec.nfs?.server ?? '', spec.nfs?.path ?? '', field);
    case 'local':
      return yield* validateLocalVolume(spec, field);
    case 'csi':
      return yield* validateCsiVolume(spec, field);
    default:
      return yield* validateReferences(spec, type, field);
  }
}

/** Validates the references to Secrets and Endpoints, which need a namespace in a PersistentVolume. */
function* validateReferences(spec: PersistentVolumeSpec, type: PersistentVolumeSourceType, field: string): FieldErrors {
  if ((type === 'cinder' || type === 'storageos') && spec[type]?.secretRef !== undefined) {
    yield* validateRequired(spec[type].secretRef.namespace, `${field}.secretRef.namespace`);
  } else if (type === 'iscsi' && spec.iscsi?.secretRef !== undefined) {
    yield* validateRequired(spec.iscsi.secretRef.name, `${field}.secretRef.name`);
  } else if (type === 'azureFile' && spec.azureFile?.secretNamespace === '') {
    yield fieldRequired(`${field}.secretNamespace`);
  } else if (type === 'glusterfs' && spec.glusterfs?.endpointsNamespace !== undefined) {
    yield* validateDns1123Label(spec.glusterfs.endpointsNamespace, `${field}.endpointsNamespace`);
  }
}

function* validateLocalVolume({ local: source, nodeAffinity }: PersistentVolumeSpec, field: string): FieldErrors {
  const path = source?.path ?? '';
  if (path === '') yield fieldRequired(`${field}.path`);
  else yield* validatePathNoBacksteps(path, `${field}.path`);
  if (nodeAffinity === undefined) yield fieldRequired('spec.nodeAffinity', 'Local volume requires node affinity');
}

const csiSecretRefs = [
  'controllerPublishSecretRef',
  'controllerExpandSecretRef',
  'nodePublishSecretRef',
  'nodeExpandSecretRef',
] as const;

function* validateCsiVolume({ csi: source }: PersistentVolumeSpec, field: string): FieldErrors {
  if (source === undefined) return;
  yield* validateCsiDriverName(source.driver, `${field}.driver`);
  if (source.volumeHandle === '') yield fieldRequired(`${field}.volumeHandle`);
  for (const name of csiSecretRefs) {
    const reference = source[name];
    if (reference === undefined) continue;
    if (!reference.name) yield fieldRequired(`${field}.${name}.name`);
    else yield* validateDns1123Subdomain(reference.name, `${field}.${name}.name`);
    if (!reference.namespace) yield fieldRequired(`${field}.${name}.namespace`);
    else yield* validateDns1123Label(reference.namespace, `${field}.${name}.namespace`);
  }
}
