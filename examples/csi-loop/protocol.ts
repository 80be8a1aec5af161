// The services that sidecars call, with the fields that this driver uses. The numbers are those of CSI's csi.proto.
import { bool, enumeration, field, int32, int64, message, method, repeated, string, stringMap } from '@wherry/grpc';
import { capacityRange, topology, volumeCapability } from '@wherry/grpc/kubelet-plugins/csi';

const serviceType = enumeration('Type', ['UNKNOWN', 'CONTROLLER_SERVICE', 'VOLUME_ACCESSIBILITY_CONSTRAINTS']);
const expansionType = enumeration('Type', ['UNKNOWN', 'ONLINE']);
const pluginCapability = message('PluginCapability', {
  service: field(1, message('Service', { type: field(1, serviceType) })),
  volumeExpansion: field(2, message('VolumeExpansion', { type: field(1, expansionType) })),
});

export const identityService = {
  name: 'csi.v1.Identity',
  methods: {
    GetPluginInfo: method('GetPluginInfo', {}, { name: field(1, string), vendorVersion: field(2, string) }),
    GetPluginCapabilities: method('GetPluginCapabilities', {}, { capabilities: repeated(1, pluginCapability) }),
    Probe: method('Probe', {}, { ready: field(1, message('BoolValue', { value: field(1, bool) })) }),
  },
};

const callType = enumeration('Type', [
  'UNKNOWN',
  'CREATE_DELETE_VOLUME',
  'PUBLISH_UNPUBLISH_VOLUME',
  'LIST_VOLUMES',
  'GET_CAPACITY',
  'CREATE_DELETE_SNAPSHOT',
  'LIST_SNAPSHOTS',
  'CLONE_VOLUME',
  'PUBLISH_READONLY',
  'EXPAND_VOLUME',
  'LIST_VOLUMES_PUBLISHED_NODES',
  'VOLUME_CONDITION',
  'GET_VOLUME',
  'SINGLE_NODE_MULTI_WRITER',
]);
const controllerCapability = message('ControllerServiceCapability', {
  rpc: field(1, message('RPC', { type: field(1, callType) })),
});
const contentSource = message('VolumeContentSource', {
  snapshot: field(1, message('SnapshotSource', { snapshotId: field(1, string) })),
  volume: field(2, message('VolumeSource', { volumeId: field(1, string) })),
});
const volume = message('Volume', {
  capacityBytes: field(1, int64),
  volumeId: field(2, string),
  volumeContext: stringMap(3),
  contentSource: field(4, contentSource),
  accessibleTopology: repeated(5, topology),
});
const snapshot = message('Snapshot', {
  sizeBytes: field(1, int64),
  snapshotId: field(2, string),
  sourceVolumeId: field(3, string),
  creationTime: field(4, message('Timestamp', { seconds: field(1, int64), nanos: field(2, int32) })),
  readyToUse: field(5, bool),
});
const volumeId = field(1, string);

export const controllerService = {
  name: 'csi.v1.Controller',
  methods: {
    ControllerGetCapabilities: method(
      'ControllerGetCapabilities',
      {},
      { capabilities: repeated(1, controllerCapability) },
    ),
    CreateVolume: method(
      'CreateVolume',
      {
        name: field(1, string),
        capacityRange: field(2, capacityRange),
        volumeCapabilities: repeated(3, volumeCapability),
        parameters: stringMap(4),
        volumeContentSource: field(6, contentSource),
        accessibilityRequirements: field(7, message('TopologyRequirement', { requisite: repeated(1, topology) })),
      },
      { volume: field(1, volume) },
    ),
    DeleteVolume: method('DeleteVolume', { volumeId }, {}),
    ControllerPublishVolume: method(
      'ControllerPublishVolume',
      { volumeId, nodeId: field(2, string), volumeCapability: field(3, volumeCapability) },
      { publishContext: stringMap(1) },
    ),
    ControllerUnpublishVolume: method('ControllerUnpublishVolume', { volumeId, nodeId: field(2, string) }, {}),
    ValidateVolumeCapabilities: method(
      'ValidateVolumeCapabilities',
      { volumeId, volumeCapabilities: repeated(3, volumeCapability) },
      {
        confirmed: field(1, message('Confirmed', { volumeCapabilities: repeated(2, volumeCapability) })),
        message: field(2, string),
      },
    ),
    ControllerExpandVolume: method(
      'ControllerExpandVolume',
      { volumeId, capacityRange: field(2, capacityRange) },
      { capacityBytes: field(1, int64), nodeExpansionRequired: field(2, bool) },
    ),
    CreateSnapshot: method(
      'CreateSnapshot',
      { sourceVolumeId: field(1, string), name: field(2, string) },
      { snapshot: field(1, snapshot) },
    ),
    DeleteSnapshot: method('DeleteSnapshot', { snapshotId: field(1, string) }, {}),
  },
};
