import {
  alwaysWritten,
  boolean,
  int32,
  int64,
  list,
  map,
  object,
  objectFields,
  optional,
  pointer,
  quantity,
  required,
  stored,
  string,
  time,
  type Static,
} from '@wherry/apimachinery';
import { NodePhase } from '../enums.ts';
import { Taint } from './scheduling.ts';

export const ConfigMapNodeConfigSource = object('io.k8s.api.core.v1.ConfigMapNodeConfigSource', {
  kubeletConfigKey: required(5, string, 'Key with the configuration of the kubelet.'),
  name: required(2, string, 'Name of the ConfigMap.'),
  namespace: required(1, string, 'Namespace of the ConfigMap.'),
  resourceVersion: optional(4, string, 'Version of the ConfigMap. Only set in the status of a node.'),
  uid: optional(3, string, 'UID of the ConfigMap. Only set in the status of a node.'),
});
export type ConfigMapNodeConfigSource = Static<typeof ConfigMapNodeConfigSource>;

export const NodeConfigSource = object('io.k8s.api.core.v1.NodeConfigSource', {
  configMap: optional(2, ConfigMapNodeConfigSource, 'ConfigMap with the configuration.'),
});
export type NodeConfigSource = Static<typeof NodeConfigSource>;

export const NodePodPreemptionPolicy = object('io.k8s.api.core.v1.NodePodPreemptionPolicy', {
  disableResizePreemption: optional(
    1,
    list(string, { listType: 'set' }),
    'Names of the components that forbid preemption for the resize of a pod.',
  ),
});
export type NodePodPreemptionPolicy = Static<typeof NodePodPreemptionPolicy>;

export const NodeSpec = object('io.k8s.api.core.v1.NodeSpec', {
  configSource: optional(6, NodeConfigSource, 'Not used. Kubernetes no longer supports dynamic kubelet configuration.'),
  externalID: optional(2, string, 'Deprecated and not used.'),
  podCIDR: optional(1, string, 'CIDR range for the IP addresses of pods on the node.'),
  podCIDRs: optional(
    7,
    list(string, { listType: 'set', patchStrategy: 'merge' }),
    'CIDR ranges for the IP addresses of pods on the node, at most one for each IP family.',
  ),
  podPreemptionPolicy: optional(8, NodePodPreemptionPolicy, 'Limits the preemption of pods on the node.'),
  providerID: optional(3, string, 'ID of the node at the cloud provider, in the format <provider>://<id>.'),
  taints: optional(
    5,
    list(Taint, { listType: 'atomic' }),
    'Taints of the node, which keep pods without a matching toleration away.',
  ),
  unschedulable: optional(4, boolean, 'Whether the node is closed for new pods. "kubectl cordon" sets it.'),
});
export type NodeSpec = Static<typeof NodeSpec>;

export const NodeAddress = object('io.k8s.api.core.v1.NodeAddress', {
  address: required(2, string, 'The address.'),
  type: required(1, string, 'Type of the address: InternalIP, ExternalIP, Hostname, InternalDNS or ExternalDNS.'),
});
export type NodeAddress = Static<typeof NodeAddress>;

export const NodeCondition = object('io.k8s.api.core.v1.NodeCondition', {
  lastHeartbeatTime: optional(3, time, 'Time at which the condition was last reported.'),
  lastTransitionTime: optional(4, time, "Time of the last change of the condition's status."),
  message: optional(6, string, 'Human-readable details about the last change.'),
  reason: optional(5, string, 'Machine-readable reason for the last change, in CamelCase.'),
  status: required(2, string, 'Status of the condition: True, False or Unknown.'),
  type: required(1, string, 'Type of the condition, such as Ready or DiskPressure.'),
});
export type NodeCondition = Static<typeof NodeCondition>;

export const NodeConfigStatus = object('io.k8s.api.core.v1.NodeConfigStatus', {
  active: optional(2, NodeConfigSource, 'Configuration that the kubelet uses.'),
  assigned: optional(1, NodeConfigSource, 'Configuration that the kubelet will use after its next start.'),
  error: optional(4, string, 'Problem with the assigned configuration.'),
  lastKnownGood: optional(3, NodeConfigSource, 'Configuration that the kubelet uses if the assigned one is invalid.'),
});
export type NodeConfigStatus = Static<typeof NodeConfigStatus>;

export const DaemonEndpoint = object('io.k8s.api.core.v1.DaemonEndpoint', {
  Port: required(1, int32, 'Port number.'),
});
export type DaemonEndpoint = Static<typeof DaemonEndpoint>;

export const NodeDaemonEndpoints = object('io.k8s.api.core.v1.NodeDaemonEndpoints', {
  kubeletEndpoint: alwaysWritten(1, DaemonEndpoint, 'Port of the kubelet API.'),
});
export type NodeDaemonEndpoints = Static<typeof NodeDaemonEndpoints>;

export const NodeFeatures = object('io.k8s.api.core.v1.NodeFeatures', {
  supplementalGroupsPolicy: pointer(
    1,
    boolean,
    'Whether the container runtime supports supplementalGroupsPolicy in pods.',
  ),
});
export type NodeFeatures = Static<typeof NodeFeatures>;

export const ContainerImage = object('io.k8s.api.core.v1.ContainerImage', {
  names: optional(1, list(string, { listType: 'atomic' }), 'Names of the image, with tags and digests.'),
  sizeBytes: optional(2, int64, 'Size of the image in bytes.'),
});
export type ContainerImage = Static<typeof ContainerImage>;

export const NodeSwapStatus = object('io.k8s.api.core.v1.NodeSwapStatus', {
  capacity: pointer(1, int64, 'Size of the swap space in bytes.'),
});
export type NodeSwapStatus = Static<typeof NodeSwapStatus>;

export const NodeSystemInfo = object('io.k8s.api.core.v1.NodeSystemInfo', {
  architecture: required(10, string, 'CPU architecture, such as amd64.'),
  bootID: required(3, string, 'ID that changes with each boot of the node.'),
  containerRuntimeVersion: required(
    6,
    string,
    'Name and version of the container runtime, such as containerd://2.1.0.',
  ),
  kernelVersion: required(4, string, 'Version of the kernel, as `uname -r` shows it.'),
  kubeProxyVersion: required(8, string, 'Deprecated: version of kube-proxy.'),
  kubeletVersion: required(7, string, 'Version of the kubelet.'),
  machineID: required(1, string, 'Machine ID from /etc/machine-id.'),
  operatingSystem: required(9, string, 'Operating system: linux or windows.'),
  osImage: required(5, string, 'Name of the operating system from /etc/os-release.'),
  runningInUserNamespace: pointer(12, boolean, 'Whether the kubelet runs in a user namespace.'),
  swap: optional(11, NodeSwapStatus, 'Swap space of the node.'),
  systemUUID: required(2, string, 'UUID of the machine from its firmware.'),
});
export type NodeSystemInfo = Static<typeof NodeSystemInfo>;

export const NodeRuntimeHandlerFeatures = object('io.k8s.api.core.v1.NodeRuntimeHandlerFeatures', {
  recursiveReadOnlyMounts: pointer(1, boolean, 'Whether the handler supports recursive read-only mounts.'),
  userNamespaces: pointer(2, boolean, 'Whether the handler supports user namespaces.'),
});
export type NodeRuntimeHandlerFeatures = Static<typeof NodeRuntimeHandlerFeatures>;

export const NodeRuntimeHandler = object('io.k8s.api.core.v1.NodeRuntimeHandler', {
  features: optional(2, NodeRuntimeHandlerFeatures, 'Features that the handler supports.'),
  name: alwaysWritten(1, string, 'Name of the handler. It is empty for the default handler.'),
});
export type NodeRuntimeHandler = Static<typeof NodeRuntimeHandler>;

export const AttachedVolume = object('io.k8s.api.core.v1.AttachedVolume', {
  devicePath: required(2, string, 'Path of the device on the node.'),
  name: required(1, string, 'Name of the volume.'),
});
export type AttachedVolume = Static<typeof AttachedVolume>;

export const NodeStatus = object('io.k8s.api.core.v1.NodeStatus', {
  addresses: optional(
    5,
    list(NodeAddress, { listType: 'map', mapKeys: ['type'], patchStrategy: 'merge', patchMergeKey: 'type' }),
    'IP addresses and host names of the node.',
  ),
  allocatable: optional(2, map(quantity), 'Resources that are available for pods.'),
  capacity: optional(1, map(quantity), 'Total resources of the node.'),
  conditions: optional(
    4,
    list(NodeCondition, { listType: 'map', mapKeys: ['type'], patchStrategy: 'merge', patchMergeKey: 'type' }),
    'Current conditions of the node: Ready, MemoryPressure, DiskPressure, PIDPressure and others.',
  ),
  config: optional(
    11,
    NodeConfigStatus,
    'Configuration that the kubelet has read from the API. Kubelets no longer do this.',
  ),
  daemonEndpoints: alwaysWritten(6, NodeDaemonEndpoints, 'Port of the kubelet.'),
  declaredFeatures: optional(
    14,
    list(string, { listType: 'atomic' }),
    'Features that the kubelet supports and the scheduler considers.',
  ),
  features: optional(13, NodeFeatures, 'Features that the container runtime supports.'),
  images: optional(8, list(ContainerImage, { listType: 'atomic' }), 'Container images on the node.'),
  nodeInfo: alwaysWritten(
    7,
    NodeSystemInfo,
    'Versions of the operating system, the kernel, the container runtime and the kubelet.',
  ),
  phase: optional(3, NodePhase, 'Deprecated and not used.'),
  runtimeHandlers: optional(
    12,
    list(NodeRuntimeHandler, { listType: 'atomic' }),
    'Runtime handlers that the container runtime has, and their features.',
  ),
  volumesAttached: optional(10, list(AttachedVolume, { listType: 'atomic' }), 'Volumes that are attached to the node.'),
  volumesInUse: optional(9, list(string, { listType: 'atomic' }), 'Attached volumes that are mounted on the node.'),
});
export type NodeStatus = Static<typeof NodeStatus>;

export const Node = object(
  'io.k8s.api.core.v1.Node',
  {
    ...objectFields,
    spec: stored(2, NodeSpec, 'Desired state of the node.'),
    status: optional(3, NodeStatus, 'Most recently observed state of the node. Written by the kubelet.'),
  },
  { doc: 'A machine in the cluster that runs pods.' },
);
export type Node = Static<typeof Node>;
