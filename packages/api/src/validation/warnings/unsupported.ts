import type { KubeObject, TemplateMeta } from '@wherry/apimachinery';
import { localPath } from '../../logic/wherry/local-path.ts';
import { classEnforcesSize, enforceSizeParameter } from '../../logic/wherry/volume-size-limit.ts';
import { unsupportedVolumeTypes } from '../../logic/wherry/volume-types.ts';
import type { StatefulSet } from '../../types/apps.ts';
import type { CronJob } from '../../types/batch.ts';
import type { PersistentVolumeClaim } from '../../types/core/persistent-volume-claim.ts';
import type { PersistentVolume } from '../../types/core/persistent-volume.ts';
import type { PodTemplate, PodTemplateSpec } from '../../types/core/pod.ts';
import type { ResourceQuota } from '../../types/core/quota.ts';
import type { Volume } from '../../types/core/volume.ts';
import type { EndpointSlice } from '../../types/discovery.ts';
import type { StorageClass, VolumeAttachment } from '../../types/storage.ts';

/**
 * A use of a field that upstream implements and Wherry does not. `effect` states what happens instead. The warning
 * contains nothing of the object, so its length is fixed. docs/unsupported.md lists these fields.
 */
type Unsupported<T> = readonly [field: string, effect: string, isUsed: (object: T) => boolean];

/**
 * Yields one warning for each unsupported field that an object or its templates use.
 * @param kind the group and the kind, such as `apps/Deployment`
 */
export function* unsupportedWarnings(kind: string, object: KubeObject): Iterable<string> {
  yield* check(unsupportedFields[kind] ?? [], '', [object as never]);
  if (kind === 'apps/StatefulSet')
    yield* check(claimFields, 'spec.volumeClaimTemplates[*].', (object as StatefulSet).spec.volumeClaimTemplates ?? []);
  const [prefix = '', pod] = podTemplates[kind]?.(object as never) ?? [];
  if (pod === undefined) return;
  if (kind !== '/Pod') yield* check(podFields, prefix, [pod]);
  const claims = (pod.spec.volumes ?? []).flatMap(({ ephemeral }) => ephemeral?.volumeClaimTemplate ?? []);
  yield* check(claimFields, `${prefix}spec.volumes[*].ephemeral.volumeClaimTemplate.`, claims);
}

function* check<T>(fields: readonly Unsupported<T>[], prefix: string, objects: readonly T[]): Iterable<string> {
  for (const [field, effect, isUsed] of fields)
    if (objects.some((object) => isUsed(object))) yield `${prefix}${field}: ${effect}`;
}

const inSpec = ({ spec }: { spec: { template?: PodTemplateSpec } }) => ['spec.template.', spec.template] as const;

/** Finds the pod or the pod template in an object, with the prefix of its fields. */
const podTemplates: Readonly<Record<string, (object: never) => readonly [string, PodTemplateSpec | undefined]>> = {
  '/Pod': (pod: PodTemplateSpec) => ['', pod],
  '/PodTemplate': ({ template }: PodTemplate) => ['template.', template],
  '/ReplicationController': inSpec,
  'apps/DaemonSet': inSpec,
  'apps/Deployment': inSpec,
  'apps/ReplicaSet': inSpec,
  'apps/StatefulSet': inSpec,
  'batch/CronJob': ({ spec }: CronJob) => ['spec.jobTemplate.spec.template.', spec.jobTemplate.spec.template],
  'batch/Job': inSpec,
};

type WithMetadata = { readonly metadata?: TemplateMeta | undefined };

function metadataKey(map: 'annotations' | 'labels', key: string, effect: string): Unsupported<WithMetadata> {
  return [`metadata.${map}[${key}]`, effect, ({ metadata }) => metadata?.[map]?.[key] !== undefined];
}

const hasItems = (list: readonly unknown[] | undefined): boolean => (list?.length ?? 0) > 0;

const sliceFields: readonly Unsupported<EndpointSlice>[] = [
  ['addressType', 'Wherry ignores FQDN endpoints', ({ addressType }) => addressType === 'FQDN'],
  [
    'endpoints[*].deprecatedTopology',
    'Wherry ignores this field; use nodeName and zone',
    ({ endpoints = [] }) => endpoints.some(({ deprecatedTopology }) => deprecatedTopology !== undefined),
  ],
];

const notMounted = 'Wherry cannot mount this type of volume, so pods that use it do not start';

const volumeFields: readonly Unsupported<PersistentVolume>[] = [
  ...unsupportedVolumeTypes.map(
    (type): Unsupported<PersistentVolume> => [`spec.${type}`, notMounted, ({ spec }) => spec[type] !== undefined],
  ),
  [
    'spec.volumeMode',
    'only csi and local volumes can be raw block volumes, so pods that use this volume do not start',
    ({ spec }) => spec.volumeMode === 'Block' && spec.csi === undefined && spec.local === undefined,
  ],
  [
    'spec.persistentVolumeReclaimPolicy',
    'Wherry does not recycle volumes; a released volume becomes Failed and keeps its data',
    ({ spec }) => spec.persistentVolumeReclaimPolicy === 'Recycle',
  ],
  [
    'spec.mountOptions',
    'Wherry uses mount options only for NFS and CSI volumes, and for local volumes on a device',
    ({ spec }) =>
      hasItems(spec.mountOptions) && (spec.nfs ?? spec.csi) === undefined && !spec.local?.path.startsWith('/dev/'),
  ],
  metadataKey('annotations', 'volume.beta.kubernetes.io/mount-options', 'Wherry ignores it; use spec.mountOptions'),
  metadataKey('annotations', 'pv.beta.kubernetes.io/gid', 'Wherry ignores it; use supplementalGroups in the pod'),
];

type Claim = Pick<PersistentVolumeClaim, 'spec'>;

const claimFields: readonly Unsupported<Claim>[] = [
  [
    'spec.resources.limits',
    'Wherry ignores the limits of a claim; the size of its volume follows the request',
    ({ spec }) => spec.resources?.limits !== undefined,
  ],
];

const isLocalPath = ({ provisioner }: StorageClass): boolean => provisioner === localPath.provisioner;
const hasParameter = ({ parameters = {} }: StorageClass, matches: (name: string) => boolean): boolean =>
  Object.keys(parameters).some(matches);

const classFields: readonly Unsupported<StorageClass>[] = [
  [
    'allowVolumeExpansion',
    `${localPath.provisioner} does not expand volumes without the parameter enforceSize; a larger request is stored, but the capacity stays`,
    (one) => isLocalPath(one) && one.allowVolumeExpansion === true && !classEnforcesSize(one),
  ],
  [
    'provisioner',
    "Wherry has none of upstream's built-in provisioners and creates no volumes for this class",
    ({ provisioner }) => provisioner.startsWith('kubernetes.io/') && provisioner !== 'kubernetes.io/no-provisioner',
  ],
  [
    'parameters',
    `${localPath.provisioner} ignores all parameters except nodePath and enforceSize`,
    (one) => isLocalPath(one) && hasParameter(one, (name) => name !== 'nodePath' && name !== enforceSizeParameter),
  ],
  [
    'mountOptions',
    `${localPath.provisioner} ignores mount options`,
    (one) => isLocalPath(one) && hasItems(one.mountOptions),
  ],
];

const hasVolume =
  (matches: (volume: Volume) => boolean) =>
  ({ spec }: PodTemplateSpec): boolean =>
    spec.volumes?.some(matches) === true;

const podFields: readonly Unsupported<PodTemplateSpec>[] = [
  ...unsupportedVolumeTypes.map(
    (type): Unsupported<PodTemplateSpec> => [
      `spec.volumes[*].${type}`,
      notMounted,
      hasVolume((volume) => volume[type] !== undefined),
    ],
  ),
  [
    'spec.resourceClaims',
    'Wherry has no dynamic resource allocation, so the pod does not start',
    ({ spec }) => hasItems(spec.resourceClaims),
  ],
  [
    'spec.securityContext.seLinuxChangePolicy',
    'Wherry does not mount volumes with the SELinux context of a pod',
    ({ spec }) => spec.securityContext?.seLinuxChangePolicy === 'MountOption',
  ],
  ...['ingress', 'egress'].map((direction) =>
    metadataKey(
      'annotations',
      `kubernetes.io/${direction}-bandwidth`,
      'Wherry limits the bandwidth of pods only on nodes that run the CNI plugin bandwidth',
    ),
  ),
];

const isDeviceCount = (name: string): boolean => name.endsWith('.deviceclass.resource.k8s.io/devices');

const noDevices: readonly Unsupported<KubeObject>[] = [
  ['kind', 'Wherry has no dynamic resource allocation and only stores this object', () => true],
];

/** The unsupported fields by group and kind. */
export const unsupportedFields: Readonly<Record<string, readonly Unsupported<never>[]>> = {
  '/PersistentVolume': volumeFields,
  '/PersistentVolumeClaim': claimFields,
  '/Pod': podFields,
  '/ResourceQuota': [
    [
      'spec.hard',
      'Wherry has no dynamic resource allocation and does not count devices',
      ({ spec }: ResourceQuota) => Object.keys(spec.hard ?? {}).some(isDeviceCount),
    ],
  ],
  'apps/Deployment': [
    metadataKey('annotations', 'deprecated.deployment.rollback.to', 'Wherry ignores it; use kubectl rollout undo'),
  ],
  'discovery.k8s.io/EndpointSlice': sliceFields,
  'resource.k8s.io/DeviceClass': noDevices,
  'resource.k8s.io/DeviceTaintRule': noDevices,
  'resource.k8s.io/ResourceClaim': noDevices,
  'resource.k8s.io/ResourceClaimTemplate': noDevices,
  'resource.k8s.io/ResourceSlice': noDevices,
  'storage.k8s.io/StorageClass': classFields,
  'storage.k8s.io/VolumeAttachment': [
    [
      'spec.source.inlineVolumeSpec',
      'Wherry does not translate older types of volumes to CSI, so no pod uses this attachment',
      ({ spec }: VolumeAttachment) => spec.source.inlineVolumeSpec !== undefined,
    ],
  ],
};
