import { compareQuantities, type KubeObject, type TemplateMeta } from '@wherry/apimachinery';
import { localPath } from '../logic/local-path.ts';
import type { StatefulSet } from '../types/apps.ts';
import type { CronJob } from '../types/batch.ts';
import type { Node } from '../types/core/node.ts';
import type { PersistentVolumeClaim } from '../types/core/persistent-volume-claim.ts';
import type { PersistentVolume } from '../types/core/persistent-volume.ts';
import type { PodTemplate, PodTemplateSpec } from '../types/core/pod.ts';
import type { ResourceQuota } from '../types/core/quota.ts';
import type { Endpoints, Service } from '../types/core/service.ts';
import type { Volume } from '../types/core/volume.ts';
import type { EndpointSlice } from '../types/discovery.ts';
import type { NetworkPolicy, NetworkPolicyPeer, ServiceCIDR } from '../types/networking.ts';
import type { StorageClass } from '../types/storage.ts';

/**
 * A use of a field that upstream implements and Wherry does not. `effect` states what happens instead. The warning
 * contains nothing of the object, so its length is fixed. docs/unsupported.md lists these fields.
 */
type Unsupported<T> = readonly [field: string, effect: string, isUsed: (object: T, old?: T) => boolean];

/**
 * Yields one warning for each unsupported field that an object or its templates use.
 * @param kind the group and the kind, such as `apps/Deployment`
 */
export function* unsupportedWarnings(kind: string, object: KubeObject, old?: KubeObject): Iterable<string> {
  yield* check(unsupportedFields[kind] ?? [], '', [object as never], old as never);
  if (kind === 'apps/StatefulSet')
    yield* check(claimFields, 'spec.volumeClaimTemplates[*].', (object as StatefulSet).spec.volumeClaimTemplates ?? []);
  const [prefix = '', pod] = podTemplates[kind]?.(object as never) ?? [];
  if (pod === undefined) return;
  if (kind !== '/Pod') yield* check(podFields, prefix, [pod]);
  const claims = (pod.spec.volumes ?? []).flatMap(({ ephemeral }) => ephemeral?.volumeClaimTemplate ?? []);
  yield* check(claimFields, `${prefix}spec.volumes[*].ephemeral.volumeClaimTemplate.`, claims);
}

function* check<T>(
  fields: readonly Unsupported<T>[],
  prefix: string,
  objects: readonly T[],
  old?: T,
): Iterable<string> {
  for (const [field, effect, isUsed] of fields)
    if (objects.some((object) => isUsed(object, old))) yield `${prefix}${field}: ${effect}`;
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

const isIPv6 = (address: string | undefined): boolean => address?.includes(':') === true;
const hasItems = (list: readonly unknown[] | undefined): boolean => (list?.length ?? 0) > 0;

const onlyIPv4 = 'Wherry routes only IPv4 and ignores IPv6 addresses';
const noPreference = 'Wherry does not prefer close endpoints and sends traffic to all ready ones';

const serviceFields: readonly Unsupported<Service>[] = [
  ['spec.trafficDistribution', noPreference, ({ spec }) => Boolean(spec.trafficDistribution)],
  ...['topology-mode', 'topology-aware-hints'].map((name): Unsupported<Service> => {
    const key = `service.kubernetes.io/${name}`;
    const isAuto = ({ metadata }: Service): boolean => metadata.annotations?.[key]?.toLowerCase() === 'auto';
    return [`metadata.annotations[${key}]`, noPreference, isAuto];
  }),
  [
    'spec.ipFamilyPolicy',
    'Wherry has no dual stack and gives the Service only IPv4 addresses',
    // Headless Services without a selector have both families in every cluster.
    ({ spec }) =>
      spec.ipFamilyPolicy === 'PreferDualStack' && (spec.clusterIP !== 'None' || spec.selector !== undefined),
  ],
  ['spec.externalIPs', onlyIPv4, ({ spec }) => spec.externalIPs?.some(isIPv6) === true],
  ['spec.loadBalancerIP', onlyIPv4, ({ spec }) => isIPv6(spec.loadBalancerIP)],
  ['spec.loadBalancerSourceRanges', onlyIPv4, ({ spec }) => spec.loadBalancerSourceRanges?.some(isIPv6) === true],
];

const onlyDns = 'Wherry routes only IPv4; IPv6 endpoints get DNS records, but no traffic from kube-proxy';

/** The controller that mirrors Endpoints only copies addresses, and their author has received the warning. */
const isMirror = ({ metadata }: EndpointSlice): boolean =>
  metadata.labels?.['endpointslice.kubernetes.io/managed-by'] === 'endpointslicemirroring-controller.k8s.io';

const sliceFields: readonly Unsupported<EndpointSlice>[] = [
  ['addressType', onlyDns, (slice) => slice.addressType === 'IPv6' && !isMirror(slice)],
  ['addressType', 'Wherry ignores FQDN endpoints', ({ addressType }) => addressType === 'FQDN'],
  ['endpoints[*].hints', noPreference, ({ endpoints = [] }) => endpoints.some(({ hints }) => hints !== undefined)],
  [
    'endpoints[*].deprecatedTopology',
    'Wherry ignores this field; use nodeName and zone',
    ({ endpoints = [] }) => endpoints.some(({ deprecatedTopology }) => deprecatedTopology !== undefined),
  ],
];

const endpointsFields = (['addresses', 'notReadyAddresses'] as const).map(
  (list): Unsupported<Endpoints> => [
    `subsets[*].${list}[*].ip`,
    onlyDns,
    ({ subsets = [] }) => subsets.some((subset) => subset[list]?.some(({ ip }) => isIPv6(ip))),
  ],
);

const noIPv6Traffic = 'pods in Wherry have only IPv4 addresses, so IPv6 blocks match no traffic';
const hasIPv6Block = (peers: readonly NetworkPolicyPeer[] = []): boolean =>
  peers.some(({ ipBlock }) => isIPv6(ipBlock?.cidr));

const policyFields: readonly Unsupported<NetworkPolicy>[] = [
  [
    'spec.ingress[*].from[*].ipBlock.cidr',
    noIPv6Traffic,
    ({ spec }) => spec.ingress?.some(({ from }) => hasIPv6Block(from)) === true,
  ],
  [
    'spec.egress[*].to[*].ipBlock.cidr',
    noIPv6Traffic,
    ({ spec }) => spec.egress?.some(({ to }) => hasIPv6Block(to)) === true,
  ],
];

/** The types of volumes, in both pods and PersistentVolumes, that the kubelet cannot mount. */
export const unsupportedVolumeTypes = [
  'awsElasticBlockStore',
  'azureDisk',
  'azureFile',
  'cephfs',
  'cinder',
  'csi',
  'fc',
  'flexVolume',
  'flocker',
  'gcePersistentDisk',
  'glusterfs',
  'iscsi',
  'photonPersistentDisk',
  'portworxVolume',
  'quobyte',
  'rbd',
  'scaleIO',
  'storageos',
  'vsphereVolume',
] as const;

const notMounted = 'Wherry cannot mount this type of volume, so pods that use it do not start';
const noBlock = 'Wherry has no raw block volumes, so pods that use the volume do not start';
const noAttributes = 'Wherry matches volumes by this name, but does not apply the parameters of the class';
const noExpansion = 'Wherry does not expand volumes; a larger request is stored, but the capacity stays';

const volumeFields: readonly Unsupported<PersistentVolume>[] = [
  ...unsupportedVolumeTypes.map(
    (type): Unsupported<PersistentVolume> => [`spec.${type}`, notMounted, ({ spec }) => spec[type] !== undefined],
  ),
  ['spec.volumeMode', noBlock, ({ spec }) => spec.volumeMode === 'Block'],
  ['spec.volumeAttributesClassName', noAttributes, ({ spec }) => Boolean(spec.volumeAttributesClassName)],
  [
    'spec.persistentVolumeReclaimPolicy',
    'Wherry does not recycle volumes; a released volume becomes Failed and keeps its data',
    ({ spec }) => spec.persistentVolumeReclaimPolicy === 'Recycle',
  ],
  [
    'spec.mountOptions',
    'Wherry uses mount options only for NFS volumes',
    ({ spec }) => hasItems(spec.mountOptions) && spec.nfs === undefined,
  ],
  [
    'spec.local.fsType',
    'Wherry does not format or mount devices; the path must be a directory',
    ({ spec }) => Boolean(spec.local?.fsType),
  ],
  metadataKey('annotations', 'volume.beta.kubernetes.io/mount-options', 'Wherry ignores it; use spec.mountOptions'),
  metadataKey('annotations', 'pv.beta.kubernetes.io/gid', 'Wherry ignores it; use supplementalGroups in the pod'),
  ...['zone', 'region'].map((name): Unsupported<PersistentVolume> => {
    const keys = [`topology.kubernetes.io/${name}`, `failure-domain.beta.kubernetes.io/${name}`];
    return [
      `metadata.labels[${keys[0]}]`,
      'Wherry does not schedule pods by the labels of their volumes; use spec.nodeAffinity',
      ({ metadata, spec }) => spec.nodeAffinity === undefined && keys.some((key) => metadata.labels?.[key]),
    ];
  }),
];

type Claim = Pick<PersistentVolumeClaim, 'spec'>;

const noCloning = `Wherry does not fill volumes from a source, so ${localPath.provisioner} creates no volume for the claim`;
const sizeOf = ({ spec }: Claim): string => spec.resources?.requests?.['storage'] ?? '0';

const claimFields: readonly Unsupported<Claim>[] = [
  ['spec.volumeMode', noBlock, ({ spec }) => spec.volumeMode === 'Block'],
  ['spec.volumeAttributesClassName', noAttributes, ({ spec }) => Boolean(spec.volumeAttributesClassName)],
  ['spec.dataSource', noCloning, ({ spec }) => spec.dataSource !== undefined],
  ['spec.dataSourceRef', noCloning, ({ spec }) => spec.dataSourceRef !== undefined],
  [
    'spec.resources.limits',
    'Wherry does not limit the size of volumes',
    ({ spec }) => spec.resources?.limits !== undefined,
  ],
  [
    'spec.resources.requests',
    noExpansion,
    (claim, old) => old !== undefined && compareQuantities(sizeOf(claim), sizeOf(old)) > 0,
  ],
];

const isLocalPath = ({ provisioner }: StorageClass): boolean => provisioner === localPath.provisioner;
const hasParameter = ({ parameters = {} }: StorageClass, matches: (name: string) => boolean): boolean =>
  Object.keys(parameters).some(matches);

const classFields: readonly Unsupported<StorageClass>[] = [
  ['allowVolumeExpansion', noExpansion, ({ allowVolumeExpansion }) => allowVolumeExpansion === true],
  [
    'provisioner',
    "Wherry has none of upstream's built-in provisioners and creates no volumes for this class",
    ({ provisioner }) => provisioner.startsWith('kubernetes.io/') && provisioner !== 'kubernetes.io/no-provisioner',
  ],
  [
    'parameters',
    'Wherry cannot mount CSI volumes, so pods that use the volumes of this class do not start',
    (one) => !isLocalPath(one) && hasParameter(one, (name) => name.startsWith('csi.storage.k8s.io/')),
  ],
  [
    'parameters',
    `${localPath.provisioner} ignores all parameters except nodePath`,
    (one) => isLocalPath(one) && hasParameter(one, (name) => name !== 'nodePath'),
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
  ...(['clusterTrustBundle', 'podCertificate'] as const).map(
    (type): Unsupported<PodTemplateSpec> => [
      `spec.volumes[*].projected.sources[*].${type}`,
      'Wherry writes no files for this source',
      hasVolume(({ projected }) => projected?.sources?.some((source) => source[type] !== undefined) === true),
    ],
  ),
  [
    'spec.resourceClaims',
    'Wherry has no dynamic resource allocation, so the pod does not start',
    ({ spec }) => hasItems(spec.resourceClaims),
  ],
  ...['ingress', 'egress'].map((direction) =>
    metadataKey(
      'annotations',
      `kubernetes.io/${direction}-bandwidth`,
      'Wherry limits the bandwidth of pods only with a network add-on that has the CNI plugin bandwidth',
    ),
  ),
];

const isDeviceCount = (name: string): boolean => name.endsWith('.deviceclass.resource.k8s.io/devices');

const onlyStored = (missing: string): Unsupported<KubeObject>[] => [
  ['kind', `Wherry has no ${missing} and only stores this object`, () => true],
];
const noCsi = onlyStored('support for CSI');
const noDevices = onlyStored('dynamic resource allocation');

/** The unsupported fields by group and kind. */
export const unsupportedFields: Readonly<Record<string, readonly Unsupported<never>[]>> = {
  '/Endpoints': endpointsFields,
  '/Node': [['spec.podCIDRs', onlyIPv4, ({ spec }: Node) => spec.podCIDRs?.some(isIPv6) === true]],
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
  '/Service': serviceFields,
  'apps/Deployment': [
    metadataKey('annotations', 'deprecated.deployment.rollback.to', 'Wherry ignores it; use kubectl rollout undo'),
  ],
  'discovery.k8s.io/EndpointSlice': sliceFields,
  'networking.k8s.io/NetworkPolicy': policyFields,
  'networking.k8s.io/ServiceCIDR': [
    ['spec.cidrs', onlyIPv4, ({ spec }: ServiceCIDR) => spec.cidrs?.some(isIPv6) === true],
  ],
  'resource.k8s.io/DeviceClass': noDevices,
  'resource.k8s.io/ResourceClaim': noDevices,
  'resource.k8s.io/ResourceClaimTemplate': noDevices,
  'resource.k8s.io/ResourceSlice': noDevices,
  'storage.k8s.io/CSIDriver': noCsi,
  'storage.k8s.io/CSINode': noCsi,
  'storage.k8s.io/CSIStorageCapacity': noCsi,
  'storage.k8s.io/StorageClass': classFields,
  'storage.k8s.io/VolumeAttachment': noCsi,
  'storage.k8s.io/VolumeAttributesClass': noCsi,
};
