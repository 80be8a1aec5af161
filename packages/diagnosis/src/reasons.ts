/**
 * The name of a cause. `wherry why -o json` publishes it, so a reason is never renamed. docs/why-reasons.md has the
 * meanings.
 */
export type Reason = OwnReason | KubernetesReason;

/** The types of conditions of a node that become the reason of a finding. */
export const nodeConditionReasons = ['MemoryPressure', 'DiskPressure', 'PIDPressure', 'NetworkUnavailable'] as const;

/** The reasons of events of a pod that become the reason of a finding. */
export const podEventReasons = ['FailedMount', 'FailedCreatePodSandBox'] as const;

/** Only these names pass through from Kubernetes. All others appear only in the cause and the evidence. */
type KubernetesReason = (typeof nodeConditionReasons)[number] | (typeof podEventReasons)[number];

type OwnReason =
  // Containers
  | 'Crash'
  | 'EndsAtOnce'
  | 'OutOfMemory'
  | 'StartError'
  | 'Forbidden'
  | 'RunsAsRoot'
  | 'ContainerNotCreated'
  | 'ProbePort'
  | 'ProbeFails'
  | 'PodFailed'
  | 'NotReady'
  | 'ErrorInLog'
  | 'Restarted'
  | 'NoIndexPage'
  // Images
  | 'InvalidImageName'
  | 'ImageNotFound'
  | 'ImageNotOnNode'
  | 'RegistryLogin'
  | 'RegistryUnreachable'
  | 'ImagePull'
  // Configuration
  | 'MissingConfigMap'
  | 'MissingSecret'
  | 'MissingKey'
  | 'DuplicateVariable'
  | 'StaleConfiguration'
  // Scheduling
  | 'NodeSelector'
  | 'NodeAffinity'
  | 'Taint'
  | 'Cordoned'
  | 'InsufficientResources'
  | 'HostPort'
  | 'PodAffinity'
  | 'PodAntiAffinity'
  | 'TopologySpread'
  | 'Unschedulable'
  | 'SchedulingGate'
  | 'NoScheduler'
  | 'MissingNode'
  // Storage
  | 'MissingClaim'
  | 'MissingStorageClass'
  | 'NoVolume'
  | 'NoProvisioner'
  | 'ProvisioningFailed'
  | 'VolumeLost'
  | 'VolumeNode'
  | 'VolumeOnLostNode'
  | 'VolumeMoveUnfinished'
  | 'VolumeLimit'
  | 'SizeNotEnforced'
  | 'NoStorageCapacity'
  | 'MissingDriver'
  | 'NoAttacher'
  | 'FailedAttachVolume'
  | 'MultiAttach'
  | 'ClaimInUse'
  | 'SharedClaim'
  | 'VolumeOverRequest'
  | 'VolumeAlmostFull'
  // Admission
  | 'QuotaExceeded'
  | 'QuotaNeedsResources'
  | 'LimitRange'
  | 'PodSecurity'
  | 'MissingServiceAccount'
  | 'WebhookFails'
  | 'PodRefused'
  | 'JobRefused'
  // Workloads
  | 'RolloutPaused'
  | 'RolloutStuck'
  | 'JobFailed'
  | 'ScaledToZero'
  | 'Suspended'
  | 'JobsOverlap'
  | 'ContainerKeepsRunning'
  | 'UpdateStopsAll'
  | 'ManualUpdate'
  | 'NoHeadlessService'
  | 'EarlierFailure'
  // Autoscalers
  | 'MissingScaleTarget'
  | 'MissingRequest'
  | 'NoMetricsServer'
  | 'AtMaxReplicas'
  | 'AutoscalerFails'
  // Services and NetworkPolicies
  | 'SelectorMatchesNothing'
  | 'MissingService'
  | 'ServicePort'
  | 'TargetPort'
  | 'NoEndpoints'
  | 'NoLoadBalancer'
  | 'DnsPolicy'
  | 'EgressBlocked'
  | 'IngressBlocked'
  | 'DnsBlocked'
  | 'SelectorTooWide'
  | 'PortProtocol'
  | 'DuplicatePortName'
  | 'EndpointPortName'
  | 'LocalTraffic'
  | 'UnreadyPeers'
  // Ingress and Gateway API
  | 'NoIngressController'
  | 'NoGatewayController'
  | 'GatewayRefused'
  | 'ListenerRefused'
  | 'MissingGateway'
  | 'MissingListener'
  | 'RouteNotAllowed'
  | 'HostnameMismatch'
  | 'MissingReferenceGrant'
  | 'RouteRefused'
  | 'RouteNotServed'
  // Nodes
  | 'NodeLost'
  | 'NodeNotReady'
  | 'BudgetBlocksDrain'
  | 'OverlappingBudgets'
  // Deletion
  | 'Finalizer'
  | 'StuckTerminating'
  | 'ApiUnavailable'
  | 'NamespaceStuck'
  // Permissions
  | 'MissingRole'
  | 'RuleTooNarrow'
  | 'OtherNamespace'
  | 'WrongSubject'
  | 'NoBinding'
  // Any kind
  | 'ConditionFalse'
  | 'NotReadyYet';
