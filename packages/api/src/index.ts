export * from './resources/index.ts';
export * from './types/admission-policies.ts';
export * from './types/admission-webhooks.ts';
export * from './types/apiextensions.ts';
export * from './types/apiregistration.ts';
export * from './types/apps.ts';
export * from './types/authentication.ts';
export * from './types/authorization.ts';
export * from './types/autoscaling.ts';
export * from './types/batch.ts';
export * from './types/certificates.ts';
export * from './types/cluster-trust-bundle.ts';
export * from './types/pod-certificate-request.ts';
export * from './types/coordination.ts';
export * from './types/core/component-status.ts';
export * from './types/core/config.ts';
export * from './types/core/container.ts';
export * from './types/core/event.ts';
export * from './types/core/legacy-volume-sources.ts';
export * from './types/core/namespace.ts';
export * from './types/core/node.ts';
export * from './types/core/persistent-volume-claim.ts';
export * from './types/core/persistent-volume.ts';
export * from './types/core/pod-status.ts';
export * from './types/core/pod.ts';
export * from './types/core/probe.ts';
export * from './types/core/quota.ts';
export * from './types/core/references.ts';
export * from './types/core/replication-controller.ts';
export * from './types/core/scheduling.ts';
export * from './types/core/security-context.ts';
export * from './types/core/service-account.ts';
export * from './types/core/service.ts';
export * from './types/core/volume.ts';
export * from './types/discovery.ts';
export * from './types/events.ts';
export * from './types/flowcontrol.ts';
export * from './types/networking.ts';
export * from './types/node.ts';
export * from './types/policy.ts';
export * from './types/rbac.ts';
export * from './types/resource-slice.ts';
export * from './types/device-taint-rule.ts';
export * from './types/job-scheduling.ts';
export * from './types/volume-health.ts';
export * from './types/resource.ts';
export * from './types/scheduling.ts';
export * from './types/storage.ts';
export * from './types/storage-migration.ts';

export { humanDuration } from '@wherry/basics/duration';
export { ageSince } from './columns/column.ts';
export {
  getCondition,
  isPodActive,
  isPodAvailable,
  isNodeReady,
  isPodReady,
  readyCondition,
  isPodTerminal,
  withCondition,
  withDisruptionAllowedCondition,
  type PodPhase,
} from './logic/upstream/conditions.ts';
export {
  formatTimeInZone,
  isTimeZone,
  nextCronTime,
  parseCronSchedule,
  type CronSchedule,
} from './logic/upstream/cron.ts';
export { isForbiddenKubeletLabel } from './logic/upstream/kubelet-labels.ts';
export * from './logic/wherry/backup-hooks.ts';
export { addOnNames } from './logic/wherry/add-ons.ts';
export {
  isOwnLoadBalancerClass,
  isUninitialized,
  loadBalancer,
  loadBalancerSource,
  uninitializedTaint,
  type LoadBalancerSource,
} from './logic/wherry/load-balancer.ts';
export { localPath, volumeRecordsFolder, type VolumeRecord } from './logic/wherry/local-path.ts';
export * from './logic/wherry/local-path-class.ts';
export * from './logic/wherry/shared-volumes.ts';
export * from './logic/wherry/volume-backup.ts';
export * from './logic/wherry/volume-folders.ts';
export * from './logic/wherry/volume-import.ts';
export * from './logic/wherry/volume-move.ts';
export * from './logic/upstream/volume-nodes.ts';
export * from './logic/wherry/volume-size-limit.ts';
export {
  canRestartAllContainers,
  declaredNodeFeatures,
  featuresForResize,
  featuresForScheduling,
  missingNodeFeatures,
} from './logic/upstream/node-features.ts';
export {
  isPodBeingResized,
  podLimits,
  podQosClass,
  podRequests,
  resourceAmounts,
  resourceQuantities,
  withResourcesDuringResize,
  type PodResources,
  type QosClass,
} from './logic/upstream/pod-requests.ts';
export { podTemplateHash, safeEncodeString, samePodTemplate } from './logic/upstream/pod-template-hash.ts';
export {
  addQuotaUsage,
  missingQuotaResources,
  quotaScopesMatch,
  quotaUsage,
  type QuotaUsage,
} from './logic/upstream/quota.ts';
export {
  findUntoleratedTaint,
  matchesNodeAffinity,
  matchesNodeSelectorTerm,
  toleratesTaint,
} from './logic/upstream/scheduling.ts';
export {
  allowsMultiAttach,
  controllerManagedAttachAnnotation,
  parseUniqueVolumeName,
  uniqueVolumeName,
  type CsiVolumeId,
} from './logic/upstream/volume-attachment.ts';
export {
  bindVolumeToClaim,
  claimKeysOfPod,
  volumeClaimNameOf,
  ephemeralClaimOwnerError,
  findMatchingVolume,
  isClaimFullyBound,
  isVolumeBoundToClaim,
  storageClassOf,
  volumeAnnotations,
  volumeMismatchReason,
  withoutUnusedVolumes,
} from './logic/upstream/volume-binding.ts';
export { apiVersionOf, splitApiVersion, type Column, type Resource, type ResourceRules } from './resource.ts';
