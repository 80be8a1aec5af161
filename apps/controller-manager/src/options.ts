import {
  booleanFlag,
  durationFlag,
  electionFlags,
  integerFlag,
  listFlag,
  stringFlag,
  tracingFlags,
  type FlagValues,
} from '@wherry/daemon';

/** Flags with upstream's names and defaults. */
export const flags = {
  kubeconfig: stringFlag('Path to a kubeconfig file with the address of the apiserver and the credentials for it'),
  apiserversFile: stringFlag('File that keeps the current addresses of the apiservers, in place of --kubeconfig'),
  bindAddress: stringFlag('The IP address to listen on for --secure-port', '0.0.0.0'),
  securePort: integerFlag(
    'The port to serve /healthz, /livez, /readyz and /metrics on with HTTPS; 0 disables it',
    10257,
    { max: 65535 },
  ),
  tlsCertFile: stringFlag(
    'File with the serving certificate (PEM); if not set, a self-signed certificate is generated',
  ),
  tlsPrivateKeyFile: stringFlag('File with the private key of --tls-cert-file (PEM)'),
  clientCaFile: stringFlag('CA bundle for verifying client certificates (PEM)'),
  controllers: listFlag(
    "Controllers to run: '*' enables all, 'foo' enables the controller named foo, '-foo' disables it",
    ['*'],
  ),
  leaderElect: booleanFlag('Elect a leader, so that only one of several controller managers is active at a time', true),
  ...electionFlags,
  leaderElectResourceName: stringFlag('Name of the Lease used for leader election', 'kube-controller-manager'),
  leaderElectResourceNamespace: stringFlag('Namespace of the Lease used for leader election', 'kube-system'),
  manifestsDir: stringFlag('Folder with manifests to keep applied; it is read only if root alone can change it'),
  manifestsKubeconfig: stringFlag('Path to the kubeconfig file with which --manifests-dir is applied'),
  manifestsSyncPeriod: durationFlag('Interval between repairs of the objects in --manifests-dir', 60_000, { min: 1 }),
  allocateNodeCidrs: booleanFlag('Assign each node a pod CIDR from --cluster-cidr', true),
  clusterCidr: listFlag('CIDR ranges for pods, at most one for each IP family'),
  nodeCidrMaskSize: integerFlag(
    "Mask size of each node's IPv4 or only pod CIDR; 0 means 24 for IPv4 and 64 for IPv6",
    0,
    { max: 128 },
  ),
  nodeCidrMaskSizeIpv4: integerFlag("Mask size of each node's IPv4 pod CIDR; 0 means 24", 0, {
    max: 32,
    flag: 'node-cidr-mask-size-ipv4',
  }),
  nodeCidrMaskSizeIpv6: integerFlag("Mask size of each node's IPv6 pod CIDR; 0 means 64", 0, {
    max: 128,
    flag: 'node-cidr-mask-size-ipv6',
  }),
  nodeMonitorPeriod: durationFlag('Interval between checks of the status of nodes', 5_000),
  nodeMonitorGracePeriod: durationFlag('Time without a heartbeat after which a node is marked unhealthy', 50_000),
  nodeStartupGracePeriod: durationFlag(
    'Time without a heartbeat after which a node that is starting is marked unhealthy',
    60_000,
  ),
  // Strings, because integer flags accept no fractions.
  nodeEvictionRate: stringFlag(
    'Number of nodes per second whose pods are evicted on node failure, in a healthy zone',
    '0.1',
  ),
  secondaryNodeEvictionRate: stringFlag(
    'Number of nodes per second whose pods are evicted on node failure, in an unhealthy zone; 0 is used in zones with up to --large-cluster-size-threshold nodes',
    '0.01',
  ),
  unhealthyZoneThreshold: stringFlag(
    'Fraction of nodes in a zone that must be not ready for the zone to be treated as unhealthy',
    '0.55',
  ),
  largeClusterSizeThreshold: integerFlag(
    'Number of nodes above which a zone is treated as large, for --secondary-node-eviction-rate',
    50,
  ),
  terminatedPodGcThreshold: integerFlag(
    'Number of terminated pods to keep before the oldest ones are deleted; 0 disables this garbage collection',
    12_500,
  ),
  disableForceDetachOnTimeout: booleanFlag(
    'Do not detach a volume from an unhealthy node that has not unmounted it within 6 minutes; the node then needs the taint node.kubernetes.io/out-of-service',
    false,
  ),
  rootCaFile: stringFlag(
    'CA certificate to publish in the ConfigMaps kube-root-ca.crt and in a ClusterTrustBundle (PEM)',
  ),
  serviceAccountPrivateKeyFile: stringFlag(
    'Private key for signing service account tokens that are kept in Secrets (PEM)',
  ),
  clusterSigningCertFile: stringFlag('CA certificate for signing approved CertificateSigningRequests (PEM)'),
  clusterSigningKeyFile: stringFlag('Private key of --cluster-signing-cert-file (PEM)'),
  clusterSigningDuration: durationFlag(
    'Maximum lifetime of signed certificates; a CertificateSigningRequest can ask for less',
    365 * 24 * 3_600_000,
  ),
  maxEndpointsPerSlice: integerFlag('Maximum number of endpoints in an EndpointSlice', 100, { min: 1, max: 1000 }),
  horizontalPodAutoscalerSyncPeriod: durationFlag('Interval between syncs of each HorizontalPodAutoscaler', 15_000, {
    min: 1,
  }),
  horizontalPodAutoscalerDownscaleStabilization: durationFlag(
    'Time for which the autoscaler remembers its recommendations; it never scales down below the highest of them',
    300_000,
  ),
  horizontalPodAutoscalerCpuInitializationPeriod: durationFlag(
    'Time after pod start during which CPU samples may be skipped',
    300_000,
  ),
  horizontalPodAutoscalerInitialReadinessDelay: durationFlag(
    'Time after pod start during which readiness changes are treated as initial readiness',
    30_000,
  ),
  horizontalPodAutoscalerTolerance: stringFlag(
    'Minimum relative difference between the actual and the desired metric for the autoscaler to scale',
    '0.1',
  ),
  concurrentHorizontalPodAutoscalerSyncs: integerFlag('Number of HorizontalPodAutoscalers to sync concurrently', 5, {
    min: 1,
  }),
  concurrentDeploymentSyncs: integerFlag('Number of Deployments to sync concurrently', 5, { min: 1 }),
  concurrentStatefulsetSyncs: integerFlag('Number of StatefulSets to sync concurrently', 5, { min: 1 }),
  concurrentDaemonsetSyncs: integerFlag('Number of DaemonSets to sync concurrently', 2, { min: 1 }),
  concurrentReplicasetSyncs: integerFlag('Number of ReplicaSets to sync concurrently', 5, { min: 1 }),
  concurrentRcSyncs: integerFlag('Number of ReplicationControllers to sync concurrently', 5, { min: 1 }),
  concurrentDisruptionSyncs: integerFlag('Number of PodDisruptionBudgets to sync concurrently', 1, { min: 1 }),
  concurrentJobSyncs: integerFlag('Number of Jobs to sync concurrently', 5, { min: 1 }),
  concurrentCronJobSyncs: integerFlag('Number of CronJobs to sync concurrently', 5, { min: 1 }),
  concurrentTtlAfterFinishedSyncs: integerFlag(
    'Number of finished Jobs with ttlSecondsAfterFinished to process concurrently',
    5,
    { min: 1 },
  ),
  concurrentEndpointSyncs: integerFlag('Number of Services whose Endpoints to sync concurrently', 5, { min: 1 }),
  concurrentServiceEndpointSyncs: integerFlag('Number of Services whose EndpointSlices to sync concurrently', 5, {
    min: 1,
  }),
  mirroringConcurrentServiceEndpointSyncs: integerFlag(
    'Number of custom Endpoints to mirror to EndpointSlices concurrently',
    5,
    { min: 1 },
  ),
  mirroringMaxEndpointsPerSubset: integerFlag(
    'Maximum number of addresses to mirror from one subset of an Endpoints object',
    1000,
    { min: 1, max: 1000 },
  ),
  concurrentNamespaceSyncs: integerFlag('Number of namespaces to sync concurrently', 10, { min: 1 }),
  concurrentGcSyncs: integerFlag('Number of objects that the garbage collector processes concurrently', 20, { min: 1 }),
  concurrentResourceQuotaSyncs: integerFlag('Number of ResourceQuotas to sync concurrently', 5, { min: 1 }),
  concurrentServiceaccountTokenSyncs: integerFlag('Number of ServiceAccounts to sync concurrently', 5, {
    min: 1,
  }),
  ...tracingFlags,
} as const;

export type Options = FlagValues<typeof flags>;
