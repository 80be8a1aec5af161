import {
  alwaysWritten,
  boolean,
  int32,
  int64,
  list,
  map,
  object,
  optional,
  pointer,
  quantity,
  required,
  string,
  time,
  type Static,
} from '@wherry/apimachinery';
import { PodPhase, PodQOSClass, Signal } from '../enums.ts';
import { PodVolumeHealth } from '../volume-health.ts';
import { ResourceRequirements } from './container.ts';

export const PodCondition = object('io.k8s.api.core.v1.PodCondition', {
  lastProbeTime: optional(3, time, 'Time of the last check of the condition.'),
  lastTransitionTime: optional(4, time, "Time of the last change of the condition's status."),
  message: optional(6, string, 'Human-readable details about the last change.'),
  observedGeneration: optional(7, int64, 'Generation of the spec that this condition is based on.'),
  reason: optional(5, string, 'Machine-readable reason for the last change, in CamelCase.'),
  status: required(2, string, 'Status of the condition: True, False or Unknown.'),
  type: required(1, string, 'Type of the condition, such as PodScheduled, Initialized, ContainersReady or Ready.'),
});
export type PodCondition = Static<typeof PodCondition>;

export const ResourceHealth = object('io.k8s.api.core.v1.ResourceHealth', {
  health: optional(2, string, 'Healthy, Unhealthy or Unknown.'),
  message: pointer(6, string, 'Human-readable details about the health.'),
  resourceID: required(1, string, 'ID of the device, which is unique on the node.'),
});
export type ResourceHealth = Static<typeof ResourceHealth>;

export const ResourceStatus = object('io.k8s.api.core.v1.ResourceStatus', {
  name: required(
    1,
    string,
    'Name of the resource, such as example.com/gpu, or `claim:<claim>/<request>` for a ResourceClaim.',
  ),
  resources: optional(2, list(ResourceHealth, { listType: 'map', mapKeys: ['resourceID'] }), 'Health of each device.'),
});
export type ResourceStatus = Static<typeof ResourceStatus>;

export const ContainerStateRunning = object('io.k8s.api.core.v1.ContainerStateRunning', {
  startedAt: optional(1, time, 'Time at which the container was started.'),
});
export type ContainerStateRunning = Static<typeof ContainerStateRunning>;

export const ContainerStateTerminated = object('io.k8s.api.core.v1.ContainerStateTerminated', {
  containerID: optional(7, string, 'ID of the container that exited.'),
  exitCode: required(1, int32, 'Exit code of the container.'),
  finishedAt: optional(6, time, 'Time at which the container exited.'),
  message: optional(4, string, 'Termination message of the container.'),
  reason: optional(3, string, 'Reason why the container exited, such as Completed, Error or OOMKilled.'),
  signal: optional(2, int32, 'Signal that terminated the container.'),
  startedAt: optional(5, time, 'Time at which the container was started.'),
});
export type ContainerStateTerminated = Static<typeof ContainerStateTerminated>;

export const ContainerStateWaiting = object('io.k8s.api.core.v1.ContainerStateWaiting', {
  message: optional(2, string, 'Human-readable details about why the container is not running yet.'),
  reason: optional(
    1,
    string,
    'Reason why the container is not running yet, such as ContainerCreating, CrashLoopBackOff or ErrImagePull.',
  ),
});
export type ContainerStateWaiting = Static<typeof ContainerStateWaiting>;

export const ContainerState = object('io.k8s.api.core.v1.ContainerState', {
  running: optional(2, ContainerStateRunning, 'Details about a running container.'),
  terminated: optional(3, ContainerStateTerminated, 'Details about a terminated container.'),
  waiting: optional(1, ContainerStateWaiting, 'Details about a container that is not running yet.'),
});
export type ContainerState = Static<typeof ContainerState>;

export const LinuxContainerUser = object('io.k8s.api.core.v1.LinuxContainerUser', {
  gid: required(2, int64, 'Primary group ID of the first process.'),
  supplementalGroups: optional(
    3,
    list(int64, { listType: 'atomic' }),
    'IDs of the further groups of the first process.',
  ),
  uid: required(1, int64, 'User ID of the first process.'),
});
export type LinuxContainerUser = Static<typeof LinuxContainerUser>;

export const ContainerUser = object('io.k8s.api.core.v1.ContainerUser', {
  linux: optional(1, LinuxContainerUser, 'User and groups of the first process in a Linux container.'),
});
export type ContainerUser = Static<typeof ContainerUser>;

export const ImageVolumeStatus = object('io.k8s.api.core.v1.ImageVolumeStatus', {
  imageRef: required(1, string, 'Digest of the image.'),
});
export type ImageVolumeStatus = Static<typeof ImageVolumeStatus>;

export const VolumeStatus = object('io.k8s.api.core.v1.VolumeStatus', {
  image: optional(1, ImageVolumeStatus, 'Status of an image volume.'),
});
export type VolumeStatus = Static<typeof VolumeStatus>;

export const VolumeMountStatus = object('io.k8s.api.core.v1.VolumeMountStatus', {
  mountPath: required(2, string, 'Path of the mount in the container.'),
  name: required(1, string, 'Name of the volume.'),
  readOnly: optional(3, boolean, 'Whether the mount is read-only.'),
  recursiveReadOnly: pointer(4, string, 'Whether mounts below the volume are read-only too: Disabled or Enabled.'),
  volumeStatus: optional(5, VolumeStatus, 'Status of the volume.'),
});
export type VolumeMountStatus = Static<typeof VolumeMountStatus>;

export const ContainerStatus = object(
  'io.k8s.api.core.v1.ContainerStatus',
  {
    allocatedResources: optional(10, map(quantity), 'Resource requests that the node has reserved for the container.'),
    allocatedResourcesStatus: optional(
      14,
      list(ResourceStatus, { listType: 'map', mapKeys: ['name'], patchStrategy: 'merge', patchMergeKey: 'name' }),
      'Health of the devices of the container.',
    ),
    containerID: optional(8, string, 'ID of the container, in the format <runtime>://<id>.'),
    image: required(6, string, 'Image that the container runs.'),
    imageID: required(7, string, 'ID of the image that the container runs.'),
    lastState: alwaysWritten(3, ContainerState, 'State of the previous run of the container, if it was restarted.'),
    name: required(1, string, 'Name of the container.'),
    ready: required(4, boolean, 'Whether the container is ready to serve requests, according to its readiness probe.'),
    resources: optional(11, ResourceRequirements, 'Requests and limits that apply to the running container.'),
    restartCount: required(5, int32, 'Number of times that the container was restarted.'),
    started: pointer(9, boolean, 'Whether the container is running and has passed its startup probe.'),
    state: alwaysWritten(2, ContainerState, 'Current state of the container.'),
    stopSignal: pointer(15, Signal, 'Signal that stops the container.'),
    user: optional(13, ContainerUser, 'User and groups of the first process in the container.'),
    volumeMounts: optional(
      12,
      list(VolumeMountStatus, {
        listType: 'map',
        mapKeys: ['mountPath'],
        patchStrategy: 'merge',
        patchMergeKey: 'mountPath',
      }),
      'Mounted volumes.',
    ),
  },
  { doc: 'Most recently observed state of a container.' },
);
export type ContainerStatus = Static<typeof ContainerStatus>;

export const ContainerExtendedResourceRequest = object('io.k8s.api.core.v1.ContainerExtendedResourceRequest', {
  containerName: required(1, string, 'Name of the container.'),
  requestName: required(3, string, 'Name of the request in the ResourceClaim.'),
  resourceName: required(2, string, 'Name of the extended resource.'),
});
export type ContainerExtendedResourceRequest = Static<typeof ContainerExtendedResourceRequest>;

export const PodExtendedResourceClaimStatus = object('io.k8s.api.core.v1.PodExtendedResourceClaimStatus', {
  requestMappings: required(
    1,
    list(ContainerExtendedResourceRequest, { listType: 'atomic' }),
    'Containers and their extended resources, with the requests of the ResourceClaim that provide them.',
  ),
  resourceClaimName: required(2, string, 'Name of the ResourceClaim for the extended resources of the pod.'),
});
export type PodExtendedResourceClaimStatus = Static<typeof PodExtendedResourceClaimStatus>;

export const HostIP = object('io.k8s.api.core.v1.HostIP', {
  ip: required(1, string, 'IP address of the node.'),
});
export type HostIP = Static<typeof HostIP>;

export const NodeAllocatableMappedResources = object('io.k8s.api.core.v1.NodeAllocatableMappedResources', {
  name: required(1, string, 'Name of the resource, such as cpu.'),
  quantity: required(2, quantity, 'Reserved amount.'),
});
export type NodeAllocatableMappedResources = Static<typeof NodeAllocatableMappedResources>;

export const NodeAllocatableOverheadResources = object('io.k8s.api.core.v1.NodeAllocatableOverheadResources', {
  name: required(1, string, 'Name of the resource, such as cpu.'),
  perContainer: optional(3, quantity, 'Amount for each container that uses the claim.'),
  perPod: optional(2, quantity, 'Amount for each pod that uses the claim.'),
});
export type NodeAllocatableOverheadResources = Static<typeof NodeAllocatableOverheadResources>;

export const NodeAllocatableResourceClaimStatus = object('io.k8s.api.core.v1.NodeAllocatableResourceClaimStatus', {
  containers: optional(2, list(string, { listType: 'set' }), 'Names of the containers that use the claim.'),
  mapping: optional(
    4,
    list(NodeAllocatableMappedResources, {
      listType: 'map',
      mapKeys: ['name'],
      patchStrategy: 'merge',
      patchMergeKey: 'name',
    }),
    'Resources of the node that the devices stand for.',
  ),
  overhead: optional(
    5,
    list(NodeAllocatableOverheadResources, {
      listType: 'map',
      mapKeys: ['name'],
      patchStrategy: 'merge',
      patchMergeKey: 'name',
    }),
    'Resources of the node that the use of the devices costs.',
  ),
  resourceClaimName: required(1, string, 'Name of the ResourceClaim.'),
  resources: required(
    3,
    map(quantity),
    'Resources of the node that the claim reserves. Upstream has removed it in 1.37.',
  ),
});
export type NodeAllocatableResourceClaimStatus = Static<typeof NodeAllocatableResourceClaimStatus>;

export const PodIP = object('io.k8s.api.core.v1.PodIP', {
  ip: required(1, string, 'IP address of the pod.'),
});
export type PodIP = Static<typeof PodIP>;

export const PodResourceClaimStatus = object('io.k8s.api.core.v1.PodResourceClaimStatus', {
  name: required(1, string, 'Name of the entry in spec.resourceClaims.'),
  resourceClaimName: pointer(2, string, 'Name of the ResourceClaim that was created from the template.'),
});
export type PodResourceClaimStatus = Static<typeof PodResourceClaimStatus>;

export const PodStatus = object(
  'io.k8s.api.core.v1.PodStatus',
  {
    allocatedResources: optional(
      19,
      map(quantity),
      'Resource requests that the node has reserved for the pod as a whole.',
    ),
    conditions: optional(
      2,
      list(PodCondition, { listType: 'map', mapKeys: ['type'], patchStrategy: 'merge', patchMergeKey: 'type' }),
      'Current conditions of the pod, such as PodScheduled and Ready.',
    ),
    containerStatuses: optional(8, list(ContainerStatus, { listType: 'atomic' }), 'Status of each container.'),
    ephemeralContainerStatuses: optional(
      13,
      list(ContainerStatus, { listType: 'atomic' }),
      'Status of each ephemeral container.',
    ),
    extendedResourceClaimStatus: optional(
      18,
      PodExtendedResourceClaimStatus,
      'The ResourceClaim that was created for extended resources of the pod.',
    ),
    hostIP: optional(5, string, 'IP address of the node that the pod runs on.'),
    hostIPs: optional(
      16,
      list(HostIP, { listType: 'atomic', patchStrategy: 'merge', patchMergeKey: 'ip' }),
      'IP addresses of the node that the pod runs on, at most one for each IP family.',
    ),
    initContainerStatuses: optional(
      10,
      list(ContainerStatus, { listType: 'atomic' }),
      'Status of each init container.',
    ),
    message: optional(3, string, 'Human-readable details about why the pod is in this phase.'),
    nodeAllocatableResourceClaimStatuses: optional(
      21,
      list(NodeAllocatableResourceClaimStatus, {
        listType: 'map',
        mapKeys: ['resourceClaimName'],
        patchStrategy: 'merge',
        patchMergeKey: 'resourceClaimName',
      }),
      'ResourceClaims that reserve resources of the node, such as CPU.',
    ),
    nominatedNodeName: optional(
      11,
      string,
      'Node on which the pod will probably run, after pods with lower priority have been evicted from it.',
    ),
    observedGeneration: optional(17, int64, 'Generation of the spec that this status is based on.'),
    phase: optional(1, PodPhase, 'Phase of the pod: Pending, Running, Succeeded, Failed or Unknown.'),
    podIP: optional(6, string, 'IP address of the pod.'),
    podIPs: optional(
      12,
      list(PodIP, { listType: 'map', mapKeys: ['ip'], patchStrategy: 'merge', patchMergeKey: 'ip' }),
      'IP addresses of the pod, at most one for each IP family.',
    ),
    qosClass: optional(
      9,
      PodQOSClass,
      'Quality of service class, which follows from the resource requests and limits: Guaranteed, Burstable or BestEffort.',
    ),
    reason: optional(4, string, 'Machine-readable reason why the pod is in this phase, such as Evicted.'),
    resize: optional(14, string, 'Deprecated: use the conditions PodResizePending and PodResizeInProgress.'),
    resourceClaimStatuses: optional(
      15,
      list(PodResourceClaimStatus, {
        listType: 'map',
        mapKeys: ['name'],
        patchStrategy: 'merge,retainKeys',
        patchMergeKey: 'name',
      }),
      'ResourceClaims that were created for the pod.',
    ),
    resources: optional(20, ResourceRequirements, 'Requests and limits that apply to the pod as a whole.'),
    startTime: pointer(7, time, 'Time at which the kubelet accepted the pod, before it pulled images.'),
    volumeHealth: optional(
      22,
      list(PodVolumeHealth, { listType: 'map', mapKeys: ['name'] }),
      'Problems of the volumes, as the node sees them.',
    ),
  },
  { doc: 'Most recently observed state of a pod.' },
);
export type PodStatus = Static<typeof PodStatus>;
