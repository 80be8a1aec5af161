import {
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
  templateMetadata,
  type Static,
} from '@wherry/apimachinery';
import { DNSPolicy, PreemptionPolicy, RestartPolicy } from '../enums.ts';
import { Container, EphemeralContainer, ResourceRequirements } from './container.ts';
import { PodStatus } from './pod-status.ts';
import { LocalObjectReference, ObjectReference } from './references.ts';
import { Affinity, PodSchedulingGate, PodSchedulingGroup, Toleration, TopologySpreadConstraint } from './scheduling.ts';
import { PodSecurityContext } from './security-context.ts';
import { Volume } from './volume.ts';

export const PodDNSConfigOption = object('io.k8s.api.core.v1.PodDNSConfigOption', {
  name: optional(1, string, 'Name of the resolver option.'),
  value: pointer(2, string, 'Value of the resolver option.'),
});
export type PodDNSConfigOption = Static<typeof PodDNSConfigOption>;

export const PodDNSConfig = object('io.k8s.api.core.v1.PodDNSConfig', {
  nameservers: optional(
    1,
    list(string, { listType: 'atomic' }),
    'IP addresses of DNS servers, in addition to those from dnsPolicy.',
  ),
  options: optional(
    3,
    list(PodDNSConfigOption, { listType: 'atomic' }),
    'Resolver options, in addition to those from dnsPolicy.',
  ),
  searches: optional(
    2,
    list(string, { listType: 'atomic' }),
    'Search domains for host names, in addition to those from dnsPolicy.',
  ),
});
export type PodDNSConfig = Static<typeof PodDNSConfig>;

export const HostAlias = object('io.k8s.api.core.v1.HostAlias', {
  hostnames: optional(2, list(string, { listType: 'atomic' }), 'Host names for the IP address.'),
  ip: required(1, string, 'IP address of the entry.'),
});
export type HostAlias = Static<typeof HostAlias>;

export const PodOS = object('io.k8s.api.core.v1.PodOS', {
  name: required(1, string, 'Name of the operating system: linux or windows.'),
});
export type PodOS = Static<typeof PodOS>;

export const PodReadinessGate = object('io.k8s.api.core.v1.PodReadinessGate', {
  conditionType: required(1, string, 'Type of a condition in the status of the pod.'),
});
export type PodReadinessGate = Static<typeof PodReadinessGate>;

export const PodResourceClaim = object('io.k8s.api.core.v1.PodResourceClaim', {
  name: required(1, string, 'Name by which containers refer to the claim.'),
  resourceClaimName: pointer(3, string, 'Name of an existing ResourceClaim in the namespace of the pod.'),
  resourceClaimTemplateName: pointer(
    4,
    string,
    'Name of the ResourceClaimTemplate from which a claim for this pod is created.',
  ),
});
export type PodResourceClaim = Static<typeof PodResourceClaim>;

export const EvictionResponder = object(
  'io.k8s.api.core.v1.EvictionResponder',
  {
    name: required(1, string, 'Name of the controller, with a domain as its prefix.'),
    priority: required(2, int32, 'Determines the order in which the responders act.'),
  },
  { mapType: 'atomic' },
);
export type EvictionResponder = Static<typeof EvictionResponder>;

export const PodSpec = object(
  'io.k8s.api.core.v1.PodSpec',
  {
    activeDeadlineSeconds: pointer(
      5,
      int64,
      'Time in seconds that the pod may be active on a node, counted from its start. After that, it is stopped and marked as failed.',
    ),
    affinity: optional(18, Affinity, 'Scheduling constraints: node affinity, pod affinity and pod anti-affinity.'),
    automountServiceAccountToken: pointer(21, boolean, 'Whether to mount a service account token into the containers.'),
    containers: required(
      2,
      list(Container, { listType: 'map', mapKeys: ['name'], patchStrategy: 'merge', patchMergeKey: 'name' }),
      'Containers of the pod. There must be at least one. Containers cannot be added or removed later.',
    ),
    dnsConfig: optional(
      26,
      PodDNSConfig,
      'DNS settings, which are merged with the settings that follow from dnsPolicy.',
    ),
    dnsPolicy: optional(
      6,
      DNSPolicy,
      'DNS policy of the pod: ClusterFirst (the default), ClusterFirstWithHostNet, Default (as on the node) or None.',
    ),
    enableServiceLinks: pointer(
      30,
      boolean,
      'Whether to add environment variables for the Services of the namespace. Defaults to true.',
    ),
    ephemeralContainers: optional(
      34,
      list(EphemeralContainer, { listType: 'map', mapKeys: ['name'], patchStrategy: 'merge', patchMergeKey: 'name' }),
      'Containers that were added to the running pod for debugging, for example with "kubectl debug".',
    ),
    evictionResponders: optional(
      44,
      list(EvictionResponder, { listType: 'map', mapKeys: ['name'], patchStrategy: 'merge', patchMergeKey: 'name' }),
      'Controllers that act on a request to evict the pod.',
    ),
    hostAliases: optional(
      23,
      list(HostAlias, { listType: 'map', mapKeys: ['ip'], patchStrategy: 'merge', patchMergeKey: 'ip' }),
      'Additional entries for /etc/hosts in the pod.',
    ),
    hostIPC: optional(13, boolean, 'Use the IPC namespace of the node.'),
    hostNetwork: optional(11, boolean, 'Use the network namespace of the node.'),
    hostPID: optional(12, boolean, 'Use the process ID namespace of the node.'),
    hostUsers: pointer(37, boolean, 'Use the user namespace of the node. Defaults to true.'),
    hostname: optional(16, string, 'Hostname of the pod. Defaults to the name of the pod.'),
    hostnameOverride: pointer(
      41,
      string,
      'Hostname inside the pod. Overrides hostname, subdomain and setHostnameAsFQDN.',
    ),
    imagePullSecrets: optional(
      15,
      list(LocalObjectReference, {
        listType: 'map',
        mapKeys: ['name'],
        mapKeyDefaults: { name: '' },
        patchStrategy: 'merge',
        patchMergeKey: 'name',
      }),
      'Secrets in the same namespace with credentials for pulling the images.',
    ),
    initContainers: optional(
      20,
      list(Container, { listType: 'map', mapKeys: ['name'], patchStrategy: 'merge', patchMergeKey: 'name' }),
      'Containers that run one after the other, each to completion, before the other containers start. Those with restartPolicy Always are sidecars: they keep running.',
    ),
    nodeName: optional(10, string, 'Name of the node that the pod runs on. Set by the scheduler.'),
    nodeSelector: optional(
      7,
      map(string, { mapType: 'atomic' }),
      'Labels that a node must have for the pod to be scheduled on it.',
    ),
    os: optional(36, PodOS, 'Operating system of the containers.'),
    overhead: optional(
      32,
      map(quantity),
      'Resources that the pod needs in addition to those of its containers. Set from the RuntimeClass.',
    ),
    preemptionPolicy: pointer(
      31,
      PreemptionPolicy,
      'Whether the pod may preempt pods with lower priority: PreemptLowerPriority (the default) or Never.',
    ),
    priority: pointer(25, int32, 'Priority of the pod as a number. Set from priorityClassName.'),
    priorityClassName: optional(24, string, 'Name of the PriorityClass of the pod.'),
    readinessGates: optional(
      28,
      list(PodReadinessGate, { listType: 'atomic' }),
      'Additional conditions that must be true for the pod to be ready.',
    ),
    resourceClaims: optional(
      39,
      list(PodResourceClaim, {
        listType: 'map',
        mapKeys: ['name'],
        patchStrategy: 'merge,retainKeys',
        patchMergeKey: 'name',
      }),
      'Claims for devices that containers of the pod can use.',
    ),
    resources: optional(40, ResourceRequirements, 'Resource requests and limits for the pod as a whole.'),
    restartPolicy: optional(
      3,
      RestartPolicy,
      'When to restart containers that have exited: Always (the default), OnFailure or Never.',
    ),
    runtimeClassName: pointer(29, string, 'Name of the RuntimeClass that runs the pod.'),
    schedulerName: optional(
      19,
      string,
      'Name of the scheduler that assigns the pod to a node. Defaults to default-scheduler.',
    ),
    schedulingGates: optional(
      38,
      list(PodSchedulingGate, { listType: 'map', mapKeys: ['name'], patchStrategy: 'merge', patchMergeKey: 'name' }),
      'Gates that keep the pod from being scheduled. It is scheduled once all of them have been removed.',
    ),
    schedulingGroup: optional(43, PodSchedulingGroup, 'Group of pods that the pod is scheduled together with.'),
    securityContext: optional(
      14,
      PodSecurityContext,
      'Security settings for all containers of the pod, such as user and group IDs.',
    ),
    serviceAccount: optional(9, string, 'Deprecated: use serviceAccountName.'),
    serviceAccountName: optional(8, string, 'Name of the service account that the pod runs as.'),
    setHostnameAsFQDN: pointer(
      35,
      boolean,
      'Whether to use the fully qualified domain name of the pod as its hostname.',
    ),
    shareProcessNamespace: pointer(
      27,
      boolean,
      "Whether the containers share one process namespace, so that they can see each other's processes.",
    ),
    subdomain: optional(
      17,
      string,
      "Subdomain of the pod. With it, the pod's DNS name is <hostname>.<subdomain>.<namespace>.svc.<cluster domain>.",
    ),
    terminationGracePeriodSeconds: pointer(
      4,
      int64,
      'Time in seconds that the containers have to exit after the stop signal, before they are killed. Defaults to 30.',
    ),
    tolerations: optional(22, list(Toleration, { listType: 'atomic' }), 'Taints of nodes that the pod tolerates.'),
    topologySpreadConstraints: optional(
      33,
      list(TopologySpreadConstraint, {
        listType: 'map',
        mapKeys: ['topologyKey', 'whenUnsatisfiable'],
        patchStrategy: 'merge',
        patchMergeKey: 'topologyKey',
      }),
      'How to spread matching pods over topology domains, such as zones or nodes.',
    ),
    volumes: optional(
      1,
      list(Volume, { listType: 'map', mapKeys: ['name'], patchStrategy: 'merge,retainKeys', patchMergeKey: 'name' }),
      'Volumes that the containers of the pod can mount.',
    ),
  },
  { doc: 'Desired state of a pod.' },
);
export type PodSpec = Static<typeof PodSpec>;

export const Pod = object(
  'io.k8s.api.core.v1.Pod',
  {
    ...objectFields,
    spec: stored(2, PodSpec, 'Desired state of the pod.'),
    status: optional(3, PodStatus, 'Most recently observed state of the pod. Written by the kubelet.'),
  },
  { doc: 'A group of containers that run together on one node and share a network and volumes.' },
);
export type Pod = Static<typeof Pod>;

export const PodTemplateSpec = object(
  'io.k8s.api.core.v1.PodTemplateSpec',
  {
    metadata: templateMetadata('Metadata of the pods that are created, such as labels and annotations.'),
    spec: stored(2, PodSpec, 'Desired state of the pods that are created.'),
  },
  { doc: 'Template for the pods that a workload creates.' },
);
export type PodTemplateSpec = Static<typeof PodTemplateSpec>;

export const PodTemplate = object(
  'io.k8s.api.core.v1.PodTemplate',
  {
    ...objectFields,
    template: stored(2, PodTemplateSpec, 'Template of the pod.'),
  },
  { doc: 'A template for creating pods.' },
);
export type PodTemplate = Static<typeof PodTemplate>;

export const Binding = object(
  'io.k8s.api.core.v1.Binding',
  {
    ...objectFields,
    target: required(2, ObjectReference, 'Node that the pod is assigned to.'),
  },
  { doc: 'Assigns a pod to a node.' },
);
export type Binding = Static<typeof Binding>;
