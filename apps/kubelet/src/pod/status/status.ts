import {
  isPodTerminal,
  podQosClass,
  podRequests,
  resourceQuantities,
  type Container,
  type ContainerState,
  type ContainerStatus,
  type Pod,
  type PodCondition,
  type PodStatus,
} from '@wherry/api';
import { formatQuantity } from '@wherry/apimachinery';
import { formatTime } from '@wherry/client';
import type { ContainerKind } from '../plan/action.ts';
import { podConditions } from './conditions.ts';
import { containerStatus, type PodStatusInput } from './container-status.ts';
import { completeObservation, unknownTermination } from '../state/lost-containers.ts';
import {
  allContainers,
  ephemeralContainers,
  initContainers,
  isEnding,
  isHostNetwork,
  readySandbox,
  runningContainers,
} from '../state/pod-properties.ts';
import { attachLimitReason } from '../state/pod-history.ts';
import { podPhase } from './phase.ts';
import { isResizing, resizeConditions } from '../plan/resize.ts';
import { restartAllConditions } from '../state/restart-all.ts';

/** Size of the termination messages of all containers together, as in upstream. */
const maxTerminationBytes = 12 * 1024;
const maxWaitingBytes = 2 * 1024;

/** IP addresses of the node that the pod runs on. */
export interface HostAddresses {
  readonly hostIPs: readonly string[];
}

/** Computes the status of a pod from its state in the runtime, with upstream's reasons and messages. */
export function computePodStatus(inRuntime: PodStatusInput, host: HostAddresses): PodStatus {
  const { pod, history, nowMs } = inRuntime;
  const observed = completeObservation(pod, inRuntime.observed, history, nowMs);
  const input = { ...inRuntime, observed };
  if (history.failed !== undefined && observed.containers.length === 0) return refused(input, host);
  // The pod ended before this kubelet started, and its containers were removed. Its last reported status is still
  // correct.
  if (isPodTerminal(pod) && inRuntime.observed.containers.length === 0) return { ...pod.status };
  const hasInit = initContainers(pod).length > 0;
  const initial = hasInit ? 'PodInitializing' : 'ContainerCreating';
  const ended = isOver(input);
  const known = finalStatuses(input);
  const messageBytes = Math.floor(maxTerminationBytes / allContainers(pod).length);
  const statusOf = (kind: ContainerKind) => (container: Container) =>
    known.get(container.name) ?? withShortMessages(containerStatus(input, container, kind, initial), messageBytes);
  const initNow = initContainers(pod).map(statusOf('init'));
  const appsNow = pod.spec.containers.map(statusOf('app')).sort((a, b) => (a.name < b.name ? -1 : 1));
  const [initStatuses, statuses] = ended ? settleStatuses(initNow, appsNow) : [initNow, appsNow];
  const ephemeral = ephemeralContainers(pod).map(statusOf('ephemeral')).map(ephemeralStatus);

  const phase = history.failed !== undefined && ended ? 'Failed' : phaseOf(pod, initStatuses, statuses, ended);
  const sandbox = readySandbox(observed);
  const conditions = podConditions(
    {
      pod,
      phase,
      initStatuses,
      statuses,
      observed,
      optional: [...(ended ? [] : resizeConditions(input)), ...restartAllConditions(pod, observed, phase)],
      disruption: disruptionOf(input),
    },
    formatTime(nowMs),
  );
  return {
    phase,
    conditions,
    observedGeneration: pod.metadata.generation,
    ...(history.failed ?? endReason(pod)),
    ...hostFields(host),
    ...podIpFields(pod, sandbox?.ips ?? [], host),
    startTime: pod.status?.startTime ?? formatTime(history.acceptedAtMs),
    initContainerStatuses: hasInit ? initStatuses : undefined,
    containerStatuses: statuses,
    ephemeralContainerStatuses: ephemeral.length > 0 ? ephemeral : undefined,
    qosClass: pod.status?.qosClass ?? podQosClass(pod),
    ...resourceFields(input),
  };
}

/** Returns the granted requests of the pod as a whole, and the values of spec.resources that are in force. */
function resourceFields({ pod, observed, history }: PodStatusInput): PodStatus {
  const granted = pod.spec.resources;
  const sums = Object.entries(resourceQuantities(podRequests(pod)));
  const requests = Object.fromEntries(sums.map(([name, amount]) => [name, formatQuantity(amount)]));
  return {
    ...(sums.length > 0 && { allocatedResources: { ...requests, ...granted?.requests } }),
    ...(granted && { resources: isResizing(pod, observed, history) ? pod.status?.resources : granted }),
  };
}

/**
 * Returns the final statuses of containers, which were reported when the pod ended. They do not change when the
 * containers are removed to free disk space.
 */
function finalStatuses({ pod, observed }: PodStatusInput): ReadonlyMap<string, ContainerStatus> {
  if (!isPodTerminal(pod) || runningContainers(observed).length > 0) return new Map();
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = pod.status ?? {};
  const reported = [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses];
  return new Map(reported.filter(({ state }) => state?.terminated).map((status) => [status.name, status]));
}

/** Shortens the messages of a container, because the apiserver would reject a status that is too large. */
function withShortMessages(status: ContainerStatus, terminationBytes: number): ContainerStatus {
  const cut = <T extends { readonly message?: string | undefined }>(part: T, bytes: number): T =>
    part.message ? { ...part, message: Buffer.from(part.message.slice(0, bytes)).toString('utf8', 0, bytes) } : part;
  const shorten = (state: ContainerState = {}): ContainerState => {
    if (state.terminated !== undefined) return { terminated: cut(state.terminated, terminationBytes) };
    return state.waiting === undefined ? state : { waiting: cut(state.waiting, maxWaitingBytes) };
  };
  return { ...status, state: shorten(status.state), lastState: shorten(status.lastState) };
}

/** Adjusts the status of an ephemeral container, which is never ready and has no startup probe. */
function ephemeralStatus(status: ContainerStatus): ContainerStatus {
  return { ...status, ready: false, started: undefined };
}

/**
 * Returns the condition DisruptionTarget of an evicted pod. It tells controllers that the pod did not fail because of
 * its own program.
 */
function disruptionOf({ pod, history: { eviction } }: PodStatusInput): PodCondition | undefined {
  if (eviction?.isDisruption !== true) return undefined;
  return {
    type: 'DisruptionTarget',
    status: 'True',
    observedGeneration: pod.metadata.generation,
    lastTransitionTime: formatTime(eviction.atMs),
    reason: 'TerminationByKubelet',
    message: eviction.message,
  };
}

/** Reports whether no container of the pod runs and none will be started again. */
function isOver({ pod, observed, history }: PodStatusInput): boolean {
  return runningContainers(observed).length === 0 && isEnding(pod, history);
}

/** Returns the reported reason why the pod ended, if it ended before this kubelet started. */
function endReason(pod: Pod): Pick<PodStatus, 'reason' | 'message'> {
  return isPodTerminal(pod) ? { reason: pod.status?.reason, message: pod.status?.message } : {};
}

/** Returns the phase of the pod. Succeeded and Failed never change. */
function phaseOf(
  pod: Pod,
  initStatuses: readonly ContainerStatus[],
  statuses: readonly ContainerStatus[],
  ended: boolean,
): string {
  if (isPodTerminal(pod)) return pod.status?.phase ?? 'Failed';
  return podPhase(pod, initStatuses, statuses, ended);
}

/**
 * Corrects the container statuses of a pod that has ended. A container that was waiting for its restart is reported as
 * terminated. Containers that never had to start are still reported as waiting: init containers after the last one that
 * ran, and app containers if the init containers did not complete.
 */
function settleStatuses(
  init: readonly ContainerStatus[],
  apps: readonly ContainerStatus[],
): [ContainerStatus[], ContainerStatus[]] {
  const reached = Math.max(init.findLastIndex(hasRun), 0);
  const last = init.at(-1)?.state?.terminated ?? init.at(-1)?.lastState?.terminated;
  const initialized = init.length === 0 || apps.some(hasRun) || last?.exitCode === 0;
  return [
    init.map((status, index) => (index <= reached ? settledStatus(status) : status)),
    apps.map((status) => (initialized ? settledStatus(status) : status)),
  ];
}

function hasRun({ state, lastState }: ContainerStatus): boolean {
  return state?.terminated !== undefined || lastState?.terminated !== undefined;
}

function settledStatus(status: ContainerStatus): ContainerStatus {
  if (status.state?.waiting === undefined) return status;
  const terminated = status.lastState?.terminated ?? unknownTermination;
  return { ...status, state: { terminated }, lastState: {}, ready: false, started: false };
}

/** Returns the status of a pod that was rejected on admission and has no containers. */
function refused({ pod, history, nowMs }: PodStatusInput, host: HostAddresses): PodStatus {
  return {
    ...pod.status,
    phase: 'Failed',
    ...history.failed,
    // kubectl would show the reason of the waiting containers instead of that of the pod.
    ...(history.failed?.reason === attachLimitReason && {
      initContainerStatuses: undefined,
      containerStatuses: undefined,
    }),
    ...hostFields(host),
    observedGeneration: pod.metadata.generation,
    startTime: pod.status?.startTime ?? formatTime(nowMs),
    qosClass: pod.status?.qosClass ?? podQosClass(pod),
  };
}

function hostFields({ hostIPs }: HostAddresses): Pick<PodStatus, 'hostIP' | 'hostIPs'> {
  return { hostIP: hostIPs[0], hostIPs: hostIPs.map((ip) => ({ ip })) };
}

/** Returns the IP addresses of the pod. A pod that has ended keeps the addresses in its status. */
function podIpFields(
  pod: Pod,
  sandboxIps: readonly string[],
  host: HostAddresses,
): Pick<PodStatus, 'podIP' | 'podIPs'> {
  const ips = isHostNetwork(pod) ? host.hostIPs : sandboxIps;
  if (ips.length > 0) return { podIP: ips[0], podIPs: ips.map((ip) => ({ ip })) };
  return { podIP: pod.status?.podIP, podIPs: pod.status?.podIPs };
}
