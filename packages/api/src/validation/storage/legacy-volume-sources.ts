/** Rules for the volume sources of cloud providers and storage systems, which pods and PersistentVolumes share. */
import { fieldInvalid, fieldNotSupported, fieldRequired } from '@wherry/apimachinery';
import type { PersistentVolumeSpec } from '../../types/core/persistent-volume.ts';
import type { Volume } from '../../types/core/volume.ts';
import {
  inclusiveRangeMessage,
  invalidIf,
  validateDns1123Label,
  validateOptionalEnum,
  validateRequired,
  type FieldErrors,
} from '../rules.ts';
import { asNewerRule } from '../stored-errors.ts';

type Sources = Volume | PersistentVolumeSpec;

const requiredFields: Readonly<Record<string, readonly string[]>> = {
  gcePersistentDisk: ['pdName'],
  awsElasticBlockStore: ['volumeID'],
  glusterfs: ['endpoints', 'path'],
  rbd: ['monitors', 'image'],
  cephfs: ['monitors'],
  cinder: ['volumeID'],
  flexVolume: ['driver'],
  azureFile: ['secretName', 'shareName'],
  vsphereVolume: ['volumePath'],
  photonPersistentDisk: ['pdID'],
  portworxVolume: ['volumeID'],
  azureDisk: ['diskName', 'diskURI'],
  scaleIO: ['gateway', 'system', 'volumeName'],
};

/**
 * Validates one source of a volume. Upstream's field path of gcePersistentDisk is `persistentDisk`.
 * @param name the name of the volume or PersistentVolume
 */
export function* validateLegacyVolumeSource(sources: Sources, type: string, name: string, parent: string): FieldErrors {
  const field = `${parent}.${type === 'gcePersistentDisk' ? 'persistentDisk' : type}`;
  const source = (sources as Record<string, Record<string, string | undefined>>)[type];
  for (const required of requiredFields[type] ?? [])
    yield* validateRequired(source?.[required], `${field}.${required}`);
  yield* asNewerRule(validateSourceValues(sources, type, field));
  if (
    type === 'iscsi' &&
    sources.iscsi?.initiatorName !== undefined &&
    `${name}:${sources.iscsi.targetPortal}`.length > 64
  ) {
    const detail =
      'Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if iscsi.initiatorName is specified.';
    yield* asNewerRule([fieldInvalid(parent === 'spec' ? 'metadata.name' : `${parent}.name`, name, detail)]);
  }
}

function validateSourceValues(sources: Sources, type: string, field: string): FieldErrors {
  switch (type) {
    case 'awsElasticBlockStore':
    case 'gcePersistentDisk':
      return validateByte(sources[type]?.partition, 1, `${field}.partition`);
    case 'azureDisk':
      return validateAzureDisk(sources.azureDisk!, field);
    case 'cinder':
      return sources.cinder?.secretRef
        ? validateRequired(sources.cinder.secretRef.name, `${field}.secretRef.name`)
        : [];
    case 'fc':
      return validateFibreChannel(sources.fc!, field);
    case 'flexVolume':
      return validateFlexOptions(sources.flexVolume?.options ?? {}, `${field}.options`);
    case 'flocker':
      return validateFlocker(sources.flocker!, field);
    case 'iscsi':
      return validateIscsi(sources.iscsi!, field);
    case 'quobyte':
      return validateQuobyte(sources.quobyte!, field);
    case 'storageos':
      return validateStorageOs(sources.storageos!, field);
    default:
      return [];
  }
}

/** Zero is valid even if the message names 1 as the minimum, because it stands for an absent value. */
function validateByte(value: number | undefined, min: number, field: string): FieldErrors {
  return invalidIf(value !== undefined && (value < 0 || value > 255), field, value, inclusiveRangeMessage(min, 255));
}

function* validateAzureDisk(
  { cachingMode, kind, diskURI }: NonNullable<Sources['azureDisk']>,
  field: string,
): FieldErrors {
  yield* validateOptionalEnum(cachingMode, ['None', 'ReadOnly', 'ReadWrite'], `${field}.cachingMode`);
  yield* validateOptionalEnum(kind, ['Dedicated', 'Managed', 'Shared'], `${field}.kind`);
  const [start, form] =
    kind === 'Managed'
      ? ['/subscriptions/', '{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}']
      : ['https://', '{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd'];
  if (diskURI !== '' && !diskURI.startsWith(start))
    yield fieldNotSupported(`${field}.diskURI`, diskURI, [start + form]);
}

function* validateFibreChannel(
  { targetWWNs = [], wwids = [], lun }: NonNullable<Sources['fc']>,
  field: string,
): FieldErrors {
  if (targetWWNs.length === 0 && wwids.length === 0) {
    yield fieldRequired(`${field}.targetWWNs`, 'must specify either targetWWNs or wwids, but not both');
  }
  if (targetWWNs.length === 0) return;
  if (wwids.length > 0) {
    yield fieldInvalid(`${field}.targetWWNs`, targetWWNs, 'targetWWNs and wwids can not be specified simultaneously');
  }
  if (lun === undefined) yield fieldRequired(`${field}.lun`, 'lun is required if targetWWNs is specified');
  yield* validateByte(lun, 0, `${field}.lun`);
}

function* validateFlexOptions(options: Readonly<Record<string, string>>, field: string): FieldErrors {
  for (const key of Object.keys(options)) {
    const domain = `.${key.split('/', 1)[0]?.toLowerCase()}`;
    const isReserved = domain.endsWith('.kubernetes.io') || domain.endsWith('.k8s.io');
    yield* invalidIf(isReserved, `${field}[${key}]`, key, 'kubernetes.io and k8s.io namespaces are reserved');
  }
}

function* validateFlocker({ datasetName, datasetUUID }: NonNullable<Sources['flocker']>, field: string): FieldErrors {
  if (!datasetName && !datasetUUID) yield fieldRequired(field, 'one of datasetName and datasetUUID is required');
  if (datasetName && datasetUUID) {
    yield fieldInvalid(field, 'resource', 'datasetName and datasetUUID can not be specified simultaneously');
  }
  if (datasetName?.includes('/')) yield fieldInvalid(`${field}.datasetName`, datasetName, "must not contain '/'");
}

const iscsiNamePattern = /^(iqn\.\d{4}-\d{2}\.[A-Za-z0-9.-]+:[^,;*&$|\s]+|eui.[A-Za-z0-9]{16}|naa.[A-Za-z0-9]{32})$/;

function* validateIscsi(source: NonNullable<Sources['iscsi']>, field: string): FieldErrors {
  const { targetPortal, iqn, lun, initiatorName, secretRef } = source;
  const validateName = (name: string, path: string) =>
    invalidIf(!iscsiNamePattern.test(name), path, name, 'must be valid format');
  yield* validateRequired(targetPortal, `${field}.targetPortal`);
  yield* iqn === '' ? [fieldRequired(`${field}.iqn`)] : validateName(iqn, `${field}.iqn`);
  yield* validateByte(lun, 0, `${field}.lun`);
  const usesChap = source.chapAuthDiscovery === true || source.chapAuthSession === true;
  if (usesChap && secretRef === undefined) yield fieldRequired(`${field}.secretRef`);
  if (initiatorName !== undefined) yield* validateName(initiatorName, `${field}.initiatorname`);
}

function* validateQuobyte(
  { registry, tenant = '', volume }: NonNullable<Sources['quobyte']>,
  field: string,
): FieldErrors {
  const detail = 'must be a host:port pair or multiple pairs separated by commas';
  if (registry === '') yield fieldRequired(`${field}.registry`, detail);
  else if (!registry.split(',').every((pair) => /^(\[[^[\]]*\]|[^:[\]]*):[^:[\]]*$/.test(pair))) {
    yield fieldInvalid(`${field}.registry`, registry, detail);
  }
  if (tenant.length > 64) {
    yield fieldRequired(`${field}.tenant`, 'must be a UUID and may not exceed a length of 64 characters');
  }
  yield* validateRequired(volume, `${field}.volume`);
}

function* validateStorageOs(source: NonNullable<Sources['storageos']>, field: string): FieldErrors {
  const { volumeName, volumeNamespace, secretRef } = source;
  yield* volumeName ? validateDns1123Label(volumeName, `${field}.volumeName`) : [fieldRequired(`${field}.volumeName`)];
  if (volumeNamespace) yield* validateDns1123Label(volumeNamespace, `${field}.volumeNamespace`);
  if (secretRef !== undefined) yield* validateRequired(secretRef.name, `${field}.secretRef.name`);
}
