import { common, inert, testsIn, warns, withStatus, type Table } from './table.ts';

const kubelet = testsIn('apps/kubelet/src/volumes/csi/csi-volumes.slow.test.ts');
const calls = testsIn('apps/kubelet/src/testing/csi-fields.slow.test.ts');
const scheduler = testsIn('apps/scheduler/src/binding/volume-binding.slow.test.ts');
const controller = testsIn('apps/controller-manager/src/integration/attachments.integration.test.ts');

/** An entry for a field that only the sidecars of a driver read. */
export const forSidecars = inert('The sidecars of the CSI driver apply it.');
export const reachesDriver = calls('the settings and the Secrets of a PersistentVolume reach its driver');
export const blockVolume = kubelet('a raw block volume becomes a device of the container');

/** The field spec.csi of a PersistentVolume. */
export const csiSource: Table = {
  'controllerExpandSecretRef controllerPublishSecretRef': { 'name namespace': forSidecars },
  'driver fsType readOnly volumeAttributes volumeHandle': reachesDriver,
  nodeExpandSecretRef: { 'name namespace': calls('an expansion on the node gets its own Secret') },
  'nodePublishSecretRef nodeStageSecretRef': { 'name namespace': reachesDriver },
};

const inline = kubelet('an inline volume is published again with its secret, a token and the group');
const capacity = scheduler('selects a node for which the driver has published enough capacity');
const limits = scheduler('counts the volumes of pods and of attachments against the limit of a driver');

const csiDriver: Table = {
  ...common,
  spec: {
    attachRequired: controller('an attachment is withdrawn when its driver declares that it needs none'),
    fsGroupPolicy: calls('fsGroupPolicy decides which volumes are given to the group of a pod'),
    nodeAllocatableUpdatePeriodSeconds: calls('the volume limit of a node is read again'),
    'podInfoOnMount requiresRepublish serviceAccountTokenInSecrets': inline,
    preventPodSchedulingIfMissing: scheduler('waits for a node with the driver'),
    seLinuxMount: inert('It states an ability of the driver, which a kubelet need not use.'),
    storageCapacity: capacity,
    tokenRequests: { 'audience expirationSeconds': inline },
    volumeLifecycleModes: kubelet('an inline volume is refused if its driver serves only persistent volumes'),
  },
};

const volumeAttachment: Table = {
  ...withStatus,
  spec: {
    'attacher nodeName': limits,
    source: {
      inlineVolumeSpec: warns(
        { accessModes: ['ReadWriteOnce'], csi: { driver: 'a', volumeHandle: 'a' } },
        { spec: { source: { persistentVolumeName: null } } },
      ),
      persistentVolumeName: limits,
    },
  },
};

export const csiTables = {
  'storage.k8s.io/v1 CSIDriver': csiDriver,
  'storage.k8s.io/v1 CSINode': {
    ...common,
    spec: { drivers: { allocatable: { count: limits }, name: limits, 'nodeID topologyKeys': forSidecars } },
  },
  'storage.k8s.io/v1 CSIStorageCapacity': {
    ...common,
    'capacity maximumVolumeSize nodeTopology storageClassName': capacity,
  },
  'storage.k8s.io/v1 VolumeAttachment': volumeAttachment,
  'storage.k8s.io/v1 VolumeAttributesClass': { ...common, 'driverName parameters': forSidecars },
};
