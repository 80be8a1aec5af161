// These functions need none of the schemas, so a browser can load them as `@wherry/api/pod-logic`.
export {
  getCondition,
  hasScaledToZero,
  isNodeReady,
  isPodActive,
  isPodReady,
  isPodTerminal,
  readyCondition,
} from './upstream/conditions.ts';
export { isTimeZone, nextCronTime, parseCronSchedule } from './upstream/cron.ts';
export { localPath } from './wherry/local-path.ts';
export { featuresForScheduling, missingNodeFeatures } from './upstream/node-features.ts';
export { damagedImageMessage, imageBuildCommand, ownImageName } from './wherry/own-images.ts';
export { podLimits, podRequests, withResourcesDuringResize } from './upstream/pod-requests.ts';
export { podSpecOf, podTemplateOf } from './upstream/pod-template.ts';
export {
  defaultRequestsAndHostPorts,
  findUntoleratedTaint,
  matchesNodeAffinity,
  matchesNodeSelectorTerm,
  toleratesTaint,
} from './upstream/scheduling.ts';
export { nfsFailureOf, sharedVolumes } from './wherry/shared-volumes.ts';
export { uniqueVolumeName } from './upstream/volume-attachment.ts';
export { lastBackupOf } from './wherry/volume-backup.ts';
export {
  bindVolumeToClaim,
  claimKeysOfPod,
  ephemeralClaimOwnerError,
  findMatchingVolume,
  isClaimFullyBound,
  requestedStorageOf,
  storageClassOf,
  volumeAnnotations,
  volumeClaimNameOf,
  volumeMismatchReason,
  withoutUnusedVolumes,
} from './upstream/volume-binding.ts';
export { findAwaitedImport, isBeingImported, volumeImportOf } from './wherry/volume-import.ts';
export {
  isHeldByMove,
  replacementOf,
  replacementRecordName,
  staleNodesOf,
  volumeMoveOf,
} from './wherry/volume-move.ts';
export { allowsTopologyOf, isNodeOutOfService, nodeReachesVolume, pathOnNode } from './upstream/volume-nodes.ts';
