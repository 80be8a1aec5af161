import {
  bool,
  type Decoded,
  enumeration,
  field,
  type Input,
  int64,
  message,
  method,
  repeated,
  string,
  stringMap,
} from '../index.ts';

const accessMode = enumeration('Mode', [
  'UNKNOWN',
  'SINGLE_NODE_WRITER',
  'SINGLE_NODE_READER_ONLY',
  'MULTI_NODE_READER_ONLY',
  'MULTI_NODE_SINGLE_WRITER',
  'MULTI_NODE_MULTI_WRITER',
  'SINGLE_NODE_SINGLE_WRITER',
  'SINGLE_NODE_MULTI_WRITER',
]);
const nodeCapability = enumeration('Type', [
  'UNKNOWN',
  'STAGE_UNSTAGE_VOLUME',
  'GET_VOLUME_STATS',
  'EXPAND_VOLUME',
  'VOLUME_CONDITION',
  'SINGLE_NODE_MULTI_WRITER',
  'VOLUME_MOUNT_GROUP',
]);
const mountVolume = message('MountVolume', {
  fsType: field(1, string),
  mountFlags: repeated(2, string),
  volumeMountGroup: field(3, string),
});

/** How a volume is used. It has either `block` or `mount`. */
export const volumeCapability = message('VolumeCapability', {
  block: field(1, message('BlockVolume', {})),
  mount: field(2, mountVolume),
  accessMode: field(3, message('AccessMode', { mode: field(1, accessMode) })),
});
export const capacityRange = message('CapacityRange', { requiredBytes: field(1, int64), limitBytes: field(2, int64) });
export const topology = message('Topology', { segments: stringMap(1) });

const volumeUsage = message('VolumeUsage', {
  available: field(1, int64),
  total: field(2, int64),
  used: field(3, int64),
  unit: field(4, enumeration('Unit', ['UNKNOWN', 'BYTES', 'INODES'])),
});
const nodeServiceCapability = message('NodeServiceCapability', {
  rpc: field(1, message('RPC', { type: field(1, nodeCapability) })),
});

/** The service of a CSI driver that the kubelet calls. Every call must be idempotent. */
export const nodeService = {
  name: 'csi.v1.Node',
  methods: {
    NodeGetInfo: method(
      'NodeGetInfo',
      {},
      { nodeId: field(1, string), maxVolumesPerNode: field(2, int64), accessibleTopology: field(3, topology) },
    ),
    NodeGetCapabilities: method('NodeGetCapabilities', {}, { capabilities: repeated(1, nodeServiceCapability) }),
    NodeStageVolume: method(
      'NodeStageVolume',
      {
        volumeId: field(1, string),
        publishContext: stringMap(2),
        stagingTargetPath: field(3, string),
        volumeCapability: field(4, volumeCapability),
        secrets: stringMap(5),
        volumeContext: stringMap(6),
      },
      {},
    ),
    NodeUnstageVolume: method(
      'NodeUnstageVolume',
      { volumeId: field(1, string), stagingTargetPath: field(2, string) },
      {},
    ),
    NodePublishVolume: method(
      'NodePublishVolume',
      {
        volumeId: field(1, string),
        publishContext: stringMap(2),
        stagingTargetPath: field(3, string),
        targetPath: field(4, string),
        volumeCapability: field(5, volumeCapability),
        readonly: field(6, bool),
        secrets: stringMap(7),
        volumeContext: stringMap(8),
      },
      {},
    ),
    NodeUnpublishVolume: method(
      'NodeUnpublishVolume',
      { volumeId: field(1, string), targetPath: field(2, string) },
      {},
    ),
    NodeGetVolumeStats: method(
      'NodeGetVolumeStats',
      { volumeId: field(1, string), volumePath: field(2, string), stagingTargetPath: field(3, string) },
      { usage: repeated(1, volumeUsage) },
    ),
    NodeExpandVolume: method(
      'NodeExpandVolume',
      {
        volumeId: field(1, string),
        volumePath: field(2, string),
        capacityRange: field(3, capacityRange),
        stagingTargetPath: field(4, string),
        volumeCapability: field(5, volumeCapability),
        secrets: stringMap(6),
      },
      { capacityBytes: field(1, int64) },
    ),
  },
};

export type AccessMode = Decoded<typeof accessMode>;
export type NodeCapability = Decoded<typeof nodeCapability>;
export type VolumeCapability = Input<typeof volumeCapability>;
