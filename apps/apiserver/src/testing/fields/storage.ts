import { blockVolume, csiSource, forSidecars, reachesDriver } from './csi.ts';
import { common, testsIn, warns, withStatus, type Table } from './table.ts';

const binder = testsIn('apps/controller-manager/src/persistent-volume/reconcile.test.ts');
const volumes = testsIn('apps/controller-manager/src/integration/volumes.slow.test.ts');
const localPath = testsIn('apps/controller-manager/src/local-path/claims.test.ts');
const scheduler = testsIn('apps/scheduler/src/binding/volume-binding.slow.test.ts');
const kubelet = testsIn('apps/kubelet/src/volumes/objects/claim-resolver.integration.test.ts');

const nfs = testsIn('apps/kubelet/src/volumes/nfs/mount.test.ts')('mount gets the options of the volume');
const hostPath = testsIn('apps/kubelet/src/volumes/host-path-types.test.ts')('accepts only files of its type');
const onDevice = testsIn('test/node/kubelet/local-devices.test.ts')(
  'a device gets its fsType and mount options, and grows while it is in use',
);
const bestFit = binder('prefers the volume with the fewest extra access modes, then the smallest');
const reclaimed = volumes(
  'a released volume follows its reclaim policy, and a claim whose volume is deleted becomes Lost',
);
const attributesClass = binder('the requested volume has another VolumeAttributesClass');
const accessModes = {
  ReadOnlyMany: binder('the requested volume does not fit'),
  'ReadWriteMany ReadWriteOnce': bestFit,
  ReadWriteOncePod: scheduler('gives a claim with ReadWriteOncePod to one pod at a time'),
};
const volumeMode = { Block: blockVolume, Filesystem: kubelet('a claim mounts the directory of its volume') };

/** Valid sources for the types of volumes that Wherry cannot mount. Pods have the same ones. */
export const unsupportedSources = {
  awsElasticBlockStore: { volumeID: 'a' },
  azureDisk: { diskName: 'a', diskURI: 'https://a.example.com/a.vhd' },
  azureFile: { secretName: 'a', shareName: 'a' },
  cephfs: { monitors: ['a'] },
  cinder: { volumeID: 'a' },
  fc: { wwids: ['a'] },
  flexVolume: { driver: 'a' },
  flocker: { datasetName: 'a' },
  gcePersistentDisk: { pdName: 'a' },
  glusterfs: { endpoints: 'a', path: 'a' },
  iscsi: { targetPortal: 'a', iqn: 'iqn.2001-04.com.example:a', lun: 0 },
  photonPersistentDisk: { pdID: 'a' },
  portworxVolume: { volumeID: 'a' },
  quobyte: { registry: 'a:1', volume: 'a' },
  rbd: { monitors: ['a'], image: 'a' },
  scaleIO: { gateway: 'a', system: 'a', volumeName: 'a', secretRef: { name: 'a' } },
  storageos: { volumeName: 'a' },
  vsphereVolume: { volumePath: 'a' },
};

const term = { matchExpressions: [{ key: 'a', operator: 'Exists' }] };
const local = { spec: { nfs: null, local: { path: '/a' }, nodeAffinity: { required: { nodeSelectorTerms: [term] } } } };

const persistentVolume: Table = {
  ...withStatus,
  spec: {
    ...Object.fromEntries(
      Object.entries(unsupportedSources).map(([type, source]) => [type, warns(source, { spec: { nfs: null } })]),
    ),
    accessModes,
    'capacity storageClassName': bestFit,
    claimRef: binder('a volume reserved for the claim is preferred to a smaller one'),
    csi: csiSource,
    hostPath: {
      path: hostPath,
      type: { '"" BlockDevice CharDevice Directory DirectoryOrCreate File FileOrCreate Socket': hostPath },
    },
    local: { fsType: onDevice, path: kubelet('the directory of a local volume must exist') },
    mountOptions: nfs.and(reachesDriver).and(warns(['noatime'], local)),
    nfs: { 'path readOnly server': nfs },
    nodeAffinity: { required: scheduler('lets a pod wait for its claims and puts it where their volumes are') },
    persistentVolumeReclaimPolicy: { 'Delete Retain': reclaimed, Recycle: warns() },
    volumeAttributesClassName: attributesClass,
    volumeMode: { ...volumeMode, Block: blockVolume.and(warns()) },
  },
};

const refusedByLocalPath = localPath('a claim that a new directory cannot satisfy gets an event and no volume');
const dataSource = forSidecars.and(refusedByLocalPath);

const persistentVolumeClaim: Table = {
  ...withStatus,
  spec: {
    accessModes,
    dataSourceRef: { 'apiGroup kind name namespace': dataSource },
    dataSource: { 'apiGroup kind name': dataSource },
    resources: { limits: warns({ storage: '2Gi' }), requests: bestFit },
    selector: binder('only volumes that match the selector are bound').and(refusedByLocalPath),
    storageClassName: volumes('an existing claim gets a new default class, and a missing class causes an event').and(
      bestFit,
    ),
    volumeAttributesClassName: attributesClass.and(localPath('a claim with a VolumeAttributesClass gets a volume')),
    volumeMode,
    volumeName: binder('the requested volume does not fit'),
  },
};

const classSettings = localPath('a volume has the directory and the reclaim policy of its class');
const delayed = volumes(
  'with WaitForFirstConsumer, a claim is bound or provisioned only after the scheduler has chosen',
);

const storageClass: Table = {
  ...common,
  allowVolumeExpansion: testsIn('apps/apiserver/src/testing/fields/fields.integration.test.ts')(
    'a claim can grow only if its class allows',
  ).and(warns(true)),
  allowedTopologies: {
    matchLabelExpressions: { 'key values': scheduler('selects only nodes in the allowedTopologies') },
  },
  mountOptions: warns(['noatime']),
  parameters: classSettings.and(warns({ type: 'ssd' })),
  provisioner: delayed.and(warns('kubernetes.io/aws-ebs')),
  reclaimPolicy: {
    Delete: volumes(
      'a local path volume is provisioned on the selected node, and removed by that node after its claim is deleted',
    ),
    Recycle: testsIn('apps/apiserver/src/testing/fields/fields.integration.test.ts')('cannot recycle its volumes'),
    Retain: classSettings,
  },
  volumeBindingMode: {
    Immediate: scheduler('lets a pod wait for its claims').and(refusedByLocalPath),
    WaitForFirstConsumer: delayed,
  },
};

const migrated = testsIn('apps/controller-manager/src/storage-migration/migration.integration.test.ts')(
  'custom resources are stored in the new version',
);

export const storageTables = {
  'v1 PersistentVolume': persistentVolume,
  'v1 PersistentVolumeClaim': persistentVolumeClaim,
  'storage.k8s.io/v1 StorageClass': storageClass,
  'storagemigration.k8s.io/v1 StorageVersionMigration': {
    ...withStatus,
    spec: { resource: { 'group resource': migrated } },
  },
};
