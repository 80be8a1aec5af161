import type { ObjectSchema } from '@wherry/apimachinery';

/**
 * The fields of features that are off by default in upstream, by feature gate. Clients may send them, and the apiserver
 * drops them. Fields that a released version of Wherry stores must not be listed.
 */
export const disabledFields: Readonly<Record<string, readonly string[]>> = {
  APIServerWebhookAuthenticationToken: ['TokenRequestSpec.attestations'],
  AtomicWriteVolumeUserFields: [
    'ClusterTrustBundleProjection.user',
    'ConfigMapVolumeSource.defaultUser',
    'DownwardAPIVolumeFile.user',
    'DownwardAPIVolumeSource.defaultUser',
    'KeyToPath.user',
    'PodCertificateProjection.user',
    'ProjectedVolumeSource.defaultUser',
    'SecretVolumeSource.defaultUser',
    'ServiceAccountTokenProjection.user',
  ],
  CSIVolumeHealth: [
    'CSINodeStatus.storageHealth',
    'PersistentVolumeClaimStatus.healthStatus',
    'PodStatus.volumeHealth',
  ],
  DRADerivedAttributes: ['DeviceSubRequest.derivedAttributes', 'ExactDeviceRequest.derivedAttributes'],
  DRADeviceCompatibilityGroups: ['DeviceCounterConsumption.compatibilityGroups'],
  DRANodeAllocatableResources: [
    'Device.nodeAllocatableResources',
    'NodeAllocatableResourceClaimStatus.mapping',
    'NodeAllocatableResourceClaimStatus.overhead',
  ],
  DRAOptionalNodeOperations: [
    'DeviceRequestAllocationResult.skipNodeOperations',
    'ResourceSliceSpec.skipNodeOperations',
  ],
  DRAPartitionableDevicesType: ['ResourceSliceSpec.partitionTypeAttribute'],
  EmptyDirVolumeMode: ['EmptyDirVolumeSource.mode'],
  EvictionRequestAPI: ['PodSpec.evictionResponders'],
  GRPCContainerProbeTLS: ['GRPCAction.mode'],
  H2CContainerProbe: ['HTTPGetAction.protocol'],
  InPlacePodVerticalScalingSchedulerPreemption: ['NodeSpec.podPreemptionPolicy'],
  VolumeBindMountOptions: ['VolumeMount.bindMountOptions'],
  WorkloadWithJob: ['JobSpec.scheduling'],
};

const gates = new Map(Object.entries(disabledFields).flatMap(([gate, fields]) => fields.map((field) => [field, gate])));

/** Returns the feature gate of a field, if that gate is off. */
export function disabledGateOf({ id }: ObjectSchema, field: string): string | undefined {
  return gates.get(`${id.slice(id.lastIndexOf('.') + 1)}.${field}`);
}
