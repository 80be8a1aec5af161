import { createHash } from 'node:crypto';
import { isPodTerminal, type Container, type ContainerStatus, type EphemeralContainer, type Pod } from '@wherry/api';
import type { ObservedContainer, ObservedPod, ObservedSandbox } from './observed-pod.ts';
import type { PodHistory } from './pod-history.ts';

/** Formats the name of a pod as in upstream's messages: name_namespace(uid). */
export function formatPodName(pod: Pod): string {
  return `${pod.metadata.name}_${pod.metadata.namespace}(${pod.metadata.uid})`;
}

/** Returns `namespace/name`. */
export function fullName({ metadata }: Pod): string {
  return `${metadata.namespace}/${metadata.name}`;
}

/** Upstream's annotations of static pods and their mirror pods. */
export const staticPodAnnotations = {
  source: 'kubernetes.io/config.source',
  hash: 'kubernetes.io/config.hash',
  mirror: 'kubernetes.io/config.mirror',
} as const;

/** Reports whether a pod comes from a file. Anybody can set the annotation, but pods of the API have a version. */
export function isStaticPod({ metadata }: Pod): boolean {
  return metadata.resourceVersion === undefined && metadata.annotations?.[staticPodAnnotations.source] === 'file';
}

/** Reports whether an init container is a sidecar, which keeps running beside the app containers. */
export function isSidecar(container: Container): boolean {
  return container.restartPolicy === 'Always';
}

/** Priority of the PriorityClass system-cluster-critical. Pods with at least this priority are never evicted. */
const criticalPriority = 2_000_000_000;

/** Reports whether the pod is critical, so that it is never evicted. */
export function isCritical(pod: Pod): boolean {
  return (pod.spec.priority ?? 0) >= criticalPriority || isStaticPod(pod);
}

export function isHostNetwork(pod: Pod): boolean {
  return pod.spec.hostNetwork === true;
}

export function initContainers(pod: Pod): readonly Container[] {
  return pod.spec.initContainers ?? [];
}

/**
 * Maximum number of containers of a pod, including init containers, and of its ephemeral containers. The time for one
 * sync of a pod grows faster than their number.
 */
export const maxContainers = 500;

/**
 * Returns the containers that users have added to the running pod for debugging. They have no ports, probes, hooks and
 * resources.
 */
export function ephemeralContainers(pod: Pod): readonly EphemeralContainer[] {
  return pod.spec.ephemeralContainers?.slice(0, maxContainers) ?? [];
}

/** Returns the containers in all lists of the pod's spec. */
export function allContainers(pod: Pod): readonly Container[] {
  return [...pod.spec.containers, ...initContainers(pod), ...ephemeralContainers(pod)];
}

/** Returns the status of a container that was last reported. */
export function reportedStatus({ status }: Pod, name: string): ContainerStatus | undefined {
  const find = (list: readonly ContainerStatus[] | undefined) => list?.find((candidate) => candidate.name === name);
  return (
    find(status?.containerStatuses) ?? find(status?.initContainerStatuses) ?? find(status?.ephemeralContainerStatuses)
  );
}

/** Reports whether no container of the pod may start again. */
export function isEnding(pod: Pod, history: PodHistory): boolean {
  const isDeleted = pod.metadata.deletionTimestamp !== undefined;
  return isDeleted || history.failed !== undefined || history.released || isPodTerminal(pod);
}

/** Returns the sandbox that the pod's containers can join: the newest one, if it runs and its network is ready. */
export function readySandbox(observed: ObservedPod): ObservedSandbox | undefined {
  const newest = observed.sandboxes[0];
  return newest?.running === true && newest.networkReady ? newest : undefined;
}

export function runningContainers(observed: ObservedPod): ObservedContainer[] {
  return observed.containers.filter((c) => c.state === 'running');
}

/**
 * Reports whether a container that exited is restarted. If a rule in restartPolicyRules matches the exit code, it
 * decides. Otherwise, the container's restartPolicy decides, or the pod's if the container has none.
 */
export function restartsAfterExit(pod: Pod, container: Container, exitCode: number): boolean {
  if (restartRuleAction(container, exitCode) !== undefined) return true;
  const policy = container.restartPolicy ?? pod.spec.restartPolicy ?? 'Always';
  return policy === 'Always' || (policy === 'OnFailure' && exitCode !== 0);
}

/** Reports whether a container that exited with this code restarts all containers of its pod. */
export function restartsAllAfterExit(container: Container, exitCode: number): boolean {
  return restartRuleAction(container, exitCode) === 'RestartAllContainers';
}

function restartRuleAction({ restartPolicy, restartPolicyRules }: Container, exitCode: number): string | undefined {
  if (restartPolicy === undefined) return undefined;
  return restartPolicyRules?.find(({ exitCodes }) => {
    const isListed = exitCodes?.values?.includes(exitCode) === true;
    return exitCodes !== undefined && isListed === (exitCodes.operator === 'In');
  })?.action;
}

/** Reports whether the kubelet has stopped a container to run it again, which no restart policy prevents. */
export function isReplaced(instance: ObservedContainer, history: PodHistory): boolean {
  return instance.isSuperseded === true || history.kills[instance.id]?.restart === true;
}

/** Reports whether a container has exited and is not restarted. */
export function hasEndedForGood(
  pod: Pod,
  container: Container,
  last: ObservedContainer | undefined,
  history: PodHistory,
): boolean {
  return last?.state === 'exited' && !isReplaced(last, history) && !restartsAfterExit(pod, container, last.exitCode);
}

/** Reports whether the next start of a container has a back-off. One that the kubelet replaced has not failed. */
export function needsBackOff(container: Container, last: ObservedContainer, history: PodHistory): boolean {
  if (last.state !== 'exited') return false;
  if (last.isSuperseded === true) return restartsAllAfterExit(container, last.exitCode);
  return !isReplaced(last, history);
}

/**
 * Reports whether an app container was started in this sandbox and round, which means that all init containers have
 * completed.
 */
export function hasStartedApps(pod: Pod, observed: ObservedPod, sandboxId: string): boolean {
  const apps = new Set(pod.spec.containers.map((c) => c.name));
  return observed.containers.some(
    (c) => c.sandboxId === sandboxId && apps.has(c.name) && c.state !== 'created' && c.isSuperseded !== true,
  );
}

/**
 * Returns the time at which activeDeadlineSeconds of the pod ends; undefined if the field is not set or the pod has
 * ended.
 */
export function activeDeadlineMs(pod: Pod, acceptedAtMs: number): number | undefined {
  const seconds = pod.spec.activeDeadlineSeconds;
  if (seconds === undefined || isPodTerminal(pod)) return undefined;
  const { startTime } = pod.status ?? {};
  return (startTime === undefined ? acceptedAtMs : Date.parse(startTime)) + seconds * 1000;
}

/** Returns the grace period of the pod: the seconds between SIGTERM and SIGKILL. */
export function podGracePeriodSeconds(pod: Pod): number {
  if (pod.metadata.deletionTimestamp !== undefined) return Math.max(pod.metadata.deletionGracePeriodSeconds ?? 30, 1);
  return pod.spec.terminationGracePeriodSeconds ?? 30;
}

/**
 * Returns a hash of the container fields that require a new container when they change. In a running pod, only the
 * image can change.
 */
export function specHash(container: Container): string {
  return createHash('sha256').update(`${container.name}\0${container.image}`).digest('hex').slice(0, 16);
}

/** Returns a process in the network namespace of a pod, or 0. Most sandboxes of CRI-O have no process of their own. */
export function networkProcess(observed: ObservedPod): number {
  return readySandbox(observed)?.pid || (runningContainers(observed)[0]?.pid ?? 0);
}
