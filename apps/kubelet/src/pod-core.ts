// The parts of the kubelet that need no host. Simulated nodes run their pods with them.
export { containerEnv, envReferences } from './env/container-env.ts';
export type { FieldContext } from './env/field-ref.ts';
export { recordEvent, recordPodEvent, type PodEvent } from './events.ts';
export { admitPod } from './pod/admission/admit.ts';
export { pullErrorShownMs } from './pod/plan/plan-builder.ts';
export { compareWaitingResizes, grantResize, hasFreedResources } from './pod/plan/resize.ts';
export { determineContainerUser, refusedUserMessage } from './pod/settings/container-user.ts';
export { createResourceSettings } from './pod/settings/resource-settings.ts';
export { findPendingAllocation, withReportedResources } from './pod/state/allocation.ts';
export { nextBackOff, type BackOff } from './pod/state/back-off.ts';
export type { ObservedContainer, ObservedPod, ObservedSandbox, ResourceSettings } from './pod/state/observed-pod.ts';
export { type PodHistory, type ProbeResults } from './pod/state/pod-history.ts';
export { allContainers, specHash } from './pod/state/pod-properties.ts';
export { withOthersConditions } from './pod/status/conditions.ts';
export { statusEvents } from './pod/status/status-events.ts';
export { statusPatch } from './pod/status/status-patch.ts';
export { computePodStatus } from './pod/status/status.ts';
export {
  commandTimeoutMessage,
  httpStatusMessage,
  probeMessage,
  resolveContainerPort,
  type ProbeKind,
} from './probes/probe-state.ts';
export { invalidNameMessage, isImageName, neverPullMessage, pullPolicyOf } from './runtime/image-name.ts';
export { RuntimeError } from './runtime/runtime-error.ts';
export { writeToClient } from './runtime/write-to-client.ts';
export { parseLogOptions } from './server/logs.ts';
export { addConfigMap } from './volumes/config-map.ts';
export { noBlockModeMessage, noPluginMessage, VolumeSetupError } from './volumes/disk/volume-error.ts';
export { addSecret } from './volumes/secret.ts';
export { volumeFilesBudget } from './volumes/volume-files.ts';
export type * from './worker/core/core-handle.ts';
export { describeDynamicResourcesFailure, dynamicResourcesEvent } from './worker/core/dynamic-resources.ts';
export { executeActions } from './worker/core/execute-actions.ts';
export { runPostStart } from './worker/core/hooks.ts';
export { toPendingSandbox, type PendingSandbox } from './worker/core/pending-sandbox.ts';
export { ContainerStartError } from './worker/core/start-container.ts';
export { WorkerCore } from './worker/core/worker-core.ts';
