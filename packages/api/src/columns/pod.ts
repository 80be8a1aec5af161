import { getCondition, isPodReady, isPodTerminal } from '../logic/upstream/conditions.ts';
import { isSidecar } from '../logic/upstream/pod-requests.ts';
import type { Column } from '../resource.ts';
import type { ContainerState, ContainerStatus } from '../types/core/pod-status.ts';
import type { Pod } from '../types/core/pod.ts';
import { ageColumn, ageSince, column, nameColumn, wideColumn } from './column.ts';

export const podColumns: readonly Column<Pod>[] = [
  nameColumn,
  column('Ready', 'The aggregate readiness state of this pod for accepting traffic.', (pod) => {
    const { ready, total } = summarizePod(pod);
    return `${ready}/${total}`;
  }),
  column('Status', 'The aggregate status of the containers in this pod.', (pod) => summarizePod(pod).reason),
  column(
    'Restarts',
    'The number of times the containers in this pod have been restarted and when the last container in this pod has restarted.',
    formatRestarts,
  ),
  ageColumn,
  wideColumn('IP', 'IP address of the pod.', (pod) => pod.status?.podIPs?.[0]?.ip || pod.status?.podIP || '<none>'),
  wideColumn('Node', 'Node that runs the pod.', (pod) => pod.spec.nodeName || '<none>'),
  wideColumn(
    'Nominated Node',
    'Node that is reserved for the pod while lower-priority pods are evicted.',
    (pod) => pod.status?.nominatedNodeName || '<none>',
  ),
  wideColumn('Readiness Gates', 'Number of true readiness gates and of all readiness gates.', formatReadinessGates),
];

interface PodSummary {
  ready: number;
  total: number;
  restarts: number;
  lastRestart: string | undefined;
  reason: string;
}

/**
 * Summarizes a pod for the table, like upstream's printPod. The status text describes the init containers until they
 * have finished, and then the containers. The deletion of the pod takes precedence over both.
 */
function summarizePod(pod: Pod): PodSummary {
  const summary: PodSummary = {
    ready: 0,
    total: pod.spec.containers.length,
    restarts: 0,
    lastRestart: undefined,
    reason: pod.status?.reason || pod.status?.phase || '',
  };
  if (getCondition(pod.status?.conditions, 'PodScheduled')?.reason === 'SchedulingGated')
    summary.reason = 'SchedulingGated';
  const initializing = summarizeInitContainers(pod, summary);
  if (!initializing || isInitialized(pod)) summarizeContainers(pod, summary);
  if (pod.metadata.deletionTimestamp !== undefined) {
    if (pod.status?.reason === 'NodeLost') summary.reason = 'Unknown';
    else if (!isPodTerminal(pod)) summary.reason = 'Terminating';
  }
  return summary;
}

function isInitialized(pod: Pod): boolean {
  return getCondition(pod.status?.conditions, 'Initialized')?.status === 'True';
}

/**
 * Summarizes the init containers. Sidecars count as ordinary containers.
 * @returns true while the pod is initializing
 */
function summarizeInitContainers(pod: Pod, summary: PodSummary): boolean {
  const specs = new Map((pod.spec.initContainers ?? []).map((container) => [container.name, container]));
  summary.total += [...specs.values()].filter(isSidecar).length;
  let reason: string | undefined;
  let restarts = 0;
  let lastRestart: string | undefined;
  for (const [index, status] of (pod.status?.initContainerStatuses ?? []).entries()) {
    const sidecar = isSidecar(specs.get(status.name));
    summary.restarts += status.restartCount;
    summary.lastRestart = laterTime(summary.lastRestart, status.lastState?.terminated?.finishedAt);
    if (sidecar) {
      restarts += status.restartCount;
      lastRestart = laterTime(lastRestart, status.lastState?.terminated?.finishedAt);
    }
    if (status.state?.terminated?.exitCode === 0) continue;
    if (sidecar && status.started === true) {
      if (status.ready) summary.ready++;
      continue;
    }
    reason = initContainerReason(status.state, index, pod.spec.initContainers?.length ?? 0);
    break;
  }
  if (reason === undefined || isInitialized(pod)) {
    summary.restarts = restarts;
    summary.lastRestart = lastRestart;
  }
  if (reason !== undefined) summary.reason = reason;
  return reason !== undefined;
}

function initContainerReason(state: ContainerState | undefined, index: number, count: number): string {
  if (state?.terminated !== undefined) {
    const { reason, signal, exitCode } = state.terminated;
    return `Init:${reason || (signal ? `Signal:${signal}` : `ExitCode:${exitCode}`)}`;
  }
  const waiting = state?.waiting?.reason;
  return waiting && waiting !== 'PodInitializing' ? `Init:${waiting}` : `Init:${index}/${count}`;
}

function summarizeContainers(pod: Pod, summary: PodSummary): void {
  let running = false;
  for (const status of (pod.status?.containerStatuses ?? []).toReversed()) {
    summary.restarts += status.restartCount;
    summary.lastRestart = laterTime(summary.lastRestart, status.lastState?.terminated?.finishedAt);
    const reason = containerReason(status);
    if (reason !== undefined) summary.reason = reason;
    else if (status.ready && status.state?.running !== undefined) {
      running = true;
      summary.ready++;
    }
  }
  if (summary.reason === 'Completed' && running) {
    summary.reason = isPodReady(pod) ? 'Running' : 'NotReady';
  }
}

function containerReason({ state }: ContainerStatus): string | undefined {
  if (state?.waiting?.reason) return state.waiting.reason;
  if (state?.terminated === undefined) return undefined;
  const { reason, signal, exitCode } = state.terminated;
  return reason || (signal ? `Signal:${signal}` : `ExitCode:${exitCode}`);
}

function formatRestarts(pod: Pod, now: Date): string {
  const { restarts: count, lastRestart } = summarizePod(pod);
  return count === 0 || lastRestart === undefined ? `${count}` : `${count} (${ageSince(lastRestart, now)} ago)`;
}

function laterTime(a: string | undefined, b: string | undefined): string | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return Date.parse(b) > Date.parse(a) ? b : a;
}

function formatReadinessGates(pod: Pod): string {
  const gates = pod.spec.readinessGates ?? [];
  if (gates.length === 0) return '<none>';
  const trueGates = gates.filter((gate) => getCondition(pod.status?.conditions, gate.conditionType)?.status === 'True');
  return `${trueGates.length}/${gates.length}`;
}
