// These functions need none of the schemas, so a browser can load them as `@wherry/api/pod-logic`.
export { getCondition, isNodeReady, isPodActive, isPodReady, isPodTerminal, readyCondition } from './conditions.ts';
export { imageBuildCommand, ownImageName } from './own-images.ts';
export { podLimits, podRequests } from './pod-requests.ts';
export { findUntoleratedTaint, matchesNodeAffinity } from './scheduling.ts';
export { nfsFailureOf, sharedVolumes } from './shared-volumes.ts';
export { claimKeysOfPod, storageClassOf, withoutUnusedVolumes } from './volume-binding.ts';
