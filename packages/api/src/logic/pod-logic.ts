// These functions need none of the schemas, so a browser can load them as `@wherry/api/pod-logic`.
export {
  getCondition,
  hasScaledToZero,
  isNodeReady,
  isPodActive,
  isPodReady,
  isPodTerminal,
  readyCondition,
} from './conditions.ts';
export { isTimeZone, nextCronTime, parseCronSchedule } from './cron.ts';
export { localPath } from './local-path.ts';
export { featuresForScheduling, missingNodeFeatures } from './node-features.ts';
export { damagedImageMessage, imageBuildCommand, ownImageName } from './own-images.ts';
export { podLimits, podRequests, withResourcesDuringResize } from './pod-requests.ts';
export {
  defaultRequestsAndHostPorts,
  findUntoleratedTaint,
  matchesNodeAffinity,
  matchesNodeSelectorTerm,
  toleratesTaint,
} from './scheduling.ts';
export { nfsFailureOf, sharedVolumes } from './shared-volumes.ts';
export { uniqueVolumeName } from './volume-attachment.ts';
export { lastBackupOf } from './volume-backup.ts';
export {
  bindVolumeToClaim,
  claimKeysOfPod,
  ephemeralClaimOwnerError,
  findMatchingVolume,
  isClaimFullyBound,
  storageClassOf,
  volumeAnnotations,
  volumeClaimNameOf,
  volumeMismatchReason,
  withoutUnusedVolumes,
} from './volume-binding.ts';
export { isHeldByMove, replacementOf, replacementRecordName, staleNodesOf, volumeMoveOf } from './volume-move.ts';
export { allowsTopologyOf, isNodeOutOfService, nodeReachesVolume } from './volume-nodes.ts';
