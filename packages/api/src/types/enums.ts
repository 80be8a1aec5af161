import { string } from '@wherry/apimachinery';

/**
 * String types with a fixed set of values. OpenAPI publishes these values, as in upstream, and `kubectl explain` lists
 * them. The types have the names of upstream's Go types. Decoding accepts any string; validation reports unsupported
 * values.
 */

const oneOf = (...values: readonly string[]): typeof string & { readonly enum: readonly string[] } => ({
  ...string,
  enum: values,
});

// admissionregistration
export const FailurePolicyType = oneOf('Fail', 'Ignore');
export const MatchPolicyType = oneOf('Equivalent', 'Exact');
export const OperationType = oneOf('*', 'CONNECT', 'CREATE', 'DELETE', 'UPDATE');
export const PatchType = oneOf('ApplyConfiguration', 'JSONPatch');
export const ReinvocationPolicyType = oneOf('IfNeeded', 'Never');
export const ScopeType = oneOf('*', 'Cluster', 'Namespaced');
export const SideEffectClass = oneOf('None', 'NoneOnDryRun', 'Some', 'Unknown');
export const ValidationAction = oneOf('Audit', 'Deny', 'Warn');

// apiextensions
export const FieldValueErrorReason = oneOf(
  'FieldValueDuplicate',
  'FieldValueForbidden',
  'FieldValueInvalid',
  'FieldValueRequired',
);

// apps
export const DaemonSetUpdateStrategyType = oneOf('OnDelete', 'RollingUpdate');
export const DeploymentStrategyType = oneOf('Recreate', 'RollingUpdate');
export const PodManagementPolicyType = oneOf('OrderedReady', 'Parallel');
export const StatefulSetUpdateStrategyType = oneOf('OnDelete', 'Recreate', 'RollingUpdate');

// batch
export const CompletionMode = oneOf('Indexed', 'NonIndexed');
export const ConcurrencyPolicy = oneOf('Allow', 'Forbid', 'Replace');
export const PodFailurePolicyAction = oneOf('Count', 'FailIndex', 'FailJob', 'Ignore');
export const PodFailurePolicyOnExitCodesOperator = oneOf('In', 'NotIn');
export const PodReplacementPolicy = oneOf('Failed', 'TerminatingOrFailed');

// certificates
export const KeyUsage = oneOf(
  'any',
  'cert sign',
  'client auth',
  'code signing',
  'content commitment',
  'crl sign',
  'data encipherment',
  'decipher only',
  'digital signature',
  'email protection',
  'encipher only',
  'ipsec end system',
  'ipsec tunnel',
  'ipsec user',
  'key agreement',
  'key encipherment',
  'microsoft sgc',
  'netscape sgc',
  'ocsp signing',
  's/mime',
  'server auth',
  'signing',
  'timestamping',
);

// core
export const AppArmorProfileType = oneOf('Localhost', 'RuntimeDefault', 'Unconfined');
export const AzureDataDiskCachingMode = oneOf('None', 'ReadOnly', 'ReadWrite');
export const AzureDataDiskKind = oneOf('Dedicated', 'Managed', 'Shared');
export const ClaimResourceStatus = oneOf(
  'ControllerResizeInProgress',
  'ControllerResizeInfeasible',
  'NodeResizeInProgress',
  'NodeResizeInfeasible',
  'NodeResizePending',
);
export const DNSPolicy = oneOf('ClusterFirst', 'ClusterFirstWithHostNet', 'Default', 'None');
export const GRPCProbeMode = oneOf('Plaintext', 'TLS');
export const HTTPProtocol = oneOf('HTTP1', 'HTTP2');
export const HostPathType = oneOf(
  '',
  'BlockDevice',
  'CharDevice',
  'Directory',
  'DirectoryOrCreate',
  'File',
  'FileOrCreate',
  'Socket',
);
export const IPFamily = oneOf('', 'IPv4', 'IPv6');
export const IPFamilyPolicy = oneOf('PreferDualStack', 'RequireDualStack', 'SingleStack');
export const MountPropagationMode = oneOf('Bidirectional', 'HostToContainer', 'None');
export const NamespacePhase = oneOf('Active', 'Terminating');
export const NodeInclusionPolicy = oneOf('Honor', 'Ignore');
export const NodePhase = oneOf('Pending', 'Running', 'Terminated');
export const NodeSelectorOperator = oneOf('DoesNotExist', 'Exists', 'Gt', 'In', 'Lt', 'NotIn');
export const PersistentVolumeAccessMode = oneOf('ReadOnlyMany', 'ReadWriteMany', 'ReadWriteOnce', 'ReadWriteOncePod');
export const PersistentVolumeClaimModifyVolumeStatus = oneOf('InProgress', 'Infeasible', 'Pending');
export const PersistentVolumeClaimPhase = oneOf('Bound', 'Lost', 'Pending');
export const PersistentVolumeMode = oneOf('Block', 'Filesystem');
export const PersistentVolumePhase = oneOf('Available', 'Bound', 'Failed', 'Pending', 'Released');
export const PersistentVolumeReclaimPolicy = oneOf('Delete', 'Recycle', 'Retain');
export const PodFSGroupChangePolicy = oneOf('Always', 'OnRootMismatch');
export const PodPhase = oneOf('Failed', 'Pending', 'Running', 'Succeeded', 'Unknown');
export const PodQOSClass = oneOf('BestEffort', 'Burstable', 'Guaranteed');
export const PreemptionPolicy = oneOf('Never', 'PreemptLowerPriority');
export const ProcMountType = oneOf('Default', 'Unmasked');
export const Protocol = oneOf('SCTP', 'TCP', 'UDP');
export const PullPolicy = oneOf('Always', 'IfNotPresent', 'Never');
export const ResourceQuotaScope = oneOf(
  'BestEffort',
  'CrossNamespacePodAffinity',
  'NotBestEffort',
  'NotTerminating',
  'PriorityClass',
  'Terminating',
  'VolumeAttributesClass',
);
export const RestartPolicy = oneOf('Always', 'Never', 'OnFailure');
export const ScopeSelectorOperator = oneOf('DoesNotExist', 'Exists', 'In', 'NotIn');
export const SeccompProfileType = oneOf('Localhost', 'RuntimeDefault', 'Unconfined');
export const ServiceAffinity = oneOf('ClientIP', 'None');
export const ServiceExternalTrafficPolicy = oneOf('Cluster', 'Local');
export const ServiceInternalTrafficPolicy = oneOf('Cluster', 'Local');
export const ServiceType = oneOf('ClusterIP', 'ExternalName', 'LoadBalancer', 'NodePort');
const numbers = (first: number, last: number): number[] =>
  Array.from({ length: last - first + 1 }, (_, index) => first + index);
export const Signal = oneOf(
  ...[
    ...'ABRT ALRM BUS CHLD CLD CONT FPE HUP ILL INT IO IOT KILL PIPE POLL PROF PWR QUIT RTMAX RTMIN SEGV'.split(' '),
    ...'STKFLT STOP SYS TERM TRAP TSTP TTIN TTOU URG USR1 USR2 VTALRM WINCH XCPU XFSZ'.split(' '),
    ...numbers(1, 14).map((number) => `RTMAX-${number}`),
    ...numbers(1, 15).map((number) => `RTMIN+${number}`),
  ]
    .map((name) => `SIG${name}`)
    .toSorted(),
);
export const SupplementalGroupsPolicy = oneOf('Merge', 'Strict');
export const TaintEffect = oneOf('NoExecute', 'NoSchedule', 'PreferNoSchedule');
export const TerminationMessagePolicy = oneOf('FallbackToLogsOnError', 'File');
export const TolerationOperator = oneOf('Equal', 'Exists', 'Gt', 'Lt');
export const URIScheme = oneOf('HTTP', 'HTTPS');
export const VolumeHealthStatusType = oneOf('DataLoss', 'Degraded', 'Inaccessible');
export const UnsatisfiableConstraintAction = oneOf('DoNotSchedule', 'ScheduleAnyway');

// discovery
export const AddressType = oneOf('FQDN', 'IPv4', 'IPv6');

// networking
export const PathType = oneOf('Exact', 'ImplementationSpecific', 'Prefix');
export const PolicyType = oneOf('Egress', 'Ingress');

// policy
export const UnhealthyPodEvictionPolicyType = oneOf('AlwaysAllow', 'IfHealthyBudget');

// resource
export const AllocationConfigSource = oneOf('FromClaim', 'FromClass');
export const DeviceAllocationMode = oneOf('All', 'ExactCount');
export const DeviceTaintEffect = oneOf('NoExecute', 'NoSchedule', 'None');
export const DeviceTolerationOperator = oneOf('Equal', 'Exists');
export const SkipNodeOperation = oneOf('*', 'NodePrepareResources', 'NodeUnprepareResources');

// storage
export const StorageHealthStatusType = oneOf('StorageDegraded', 'StorageUnreachable');
export const VolumeBindingMode = oneOf('Immediate', 'WaitForFirstConsumer');
