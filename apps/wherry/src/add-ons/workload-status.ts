import { type DaemonSet, daemonSets, type Deployment, deployments, isPodTerminal, type Pod, pods } from '@wherry/api';
import { formatLabelSelector, type KubeObject } from '@wherry/apimachinery';
import { poll } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { isStatusReason } from '@wherry/command-line';
import { daemonSetRolloutStatus, deploymentRolloutStatus } from '@wherry/kubectl/rollout-status';
import { addOns, withNeededAddOn } from './add-on-list.ts';
import { type AddOnRecords, readAddOnRecords } from './add-on-record.ts';
import { readGatewayProblem } from './gateway/gateway-status.ts';
import { readChosenManifest } from './manifest.ts';

const pollMs = 250;
/** The status of a pod may be older than an image that was just built. The kubelet looks again every 10 seconds. */
const staleStatusMs = 30_000;

/** State of a Deployment or DaemonSet of an add-on. */
export interface WorkloadStatus {
  readonly ready: number;
  readonly wanted: number;
  /** Whether all pods are ready and have the current template. */
  readonly isDone: boolean;
  /** Reason why a pod does not start, if there is one. */
  readonly problem: PodProblem | undefined;
}

export interface PodProblem {
  readonly message: string;
  /** Whether only a user can solve the problem, for example a missing image. */
  readonly isLasting: boolean;
}

/** Reasons of waiting containers that are part of a normal start. */
const starting = ['ContainerCreating', 'PodInitializing'];
/** Reasons of waiting containers that only a user can resolve. */
const lasting = ['ErrImageNeverPull', 'ImagePullBackOff', 'InvalidImageName'];

/** Reads the state of the Deployments and DaemonSets in a manifest. */
export async function readWorkloadStatuses(
  client: RestClient,
  manifest: readonly KubeObject[],
): Promise<WorkloadStatus[]> {
  const workloads = manifest.filter(({ kind }) => kind === 'Deployment' || kind === 'DaemonSet');
  return Promise.all(workloads.map((workload) => readWorkload(client, workload)));
}

async function readWorkload(client: RestClient, { kind, metadata }: KubeObject): Promise<WorkloadStatus> {
  const { name, namespace } = metadata;
  const resource = kind === 'Deployment' ? client.resource(deployments) : client.resource(daemonSets);
  try {
    const live = await resource.get(name, { namespace });
    const labelSelector = formatLabelSelector(live.spec?.selector);
    const { items } = await client.resource(pods).list({ namespace, labelSelector });
    return workloadStatus(live, items);
  } catch (error) {
    if (!isStatusReason(error, 'NotFound')) throw error;
    const message = `${kind} ${namespace}/${name} does not exist`;
    return { ready: 0, wanted: 1, isDone: false, problem: { message, isLasting: true } };
  }
}

export function workloadStatus(live: Deployment | DaemonSet, ownPods: readonly Pod[]): WorkloadStatus {
  const isDaemonSet = (workload: Deployment | DaemonSet): workload is DaemonSet => workload.kind === 'DaemonSet';
  const counts = isDaemonSet(live)
    ? { ready: live.status?.numberReady ?? 0, wanted: live.status?.desiredNumberScheduled ?? 0 }
    : { ready: live.status?.readyReplicas ?? 0, wanted: live.spec.replicas ?? 1 };
  const { done } = isDaemonSet(live) ? daemonSetRolloutStatus(live) : deploymentRolloutStatus(live);
  return { ...counts, isDone: done, problem: done ? undefined : findProblem(ownPods) };
}

function findProblem(ownPods: readonly Pod[]): PodProblem | undefined {
  // Pods that have ended, for example at a shutdown of their node, have been replaced.
  const problems = ownPods
    .filter((pod) => !isPodTerminal(pod))
    .map(podProblem)
    .filter((problem) => problem !== undefined);
  return problems.find(({ isLasting }) => isLasting) ?? problems[0];
}

/** Returns the reason why a pod does not start, with the message of the kubelet or the scheduler. */
export function podProblem({ metadata, status }: Pod): PodProblem | undefined {
  const pod = `pod ${metadata.namespace}/${metadata.name}`;
  const containers = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  for (const { state, ready } of containers) {
    // A terminated container that is not ready has failed, and will be restarted.
    const { reason = '', message } = state?.waiting ?? (ready ? undefined : state?.terminated) ?? {};
    if (reason === '' || reason === 'Completed' || starting.includes(reason)) continue;
    return {
      message: `${pod}: ${reason}${message === undefined ? '' : `: ${message}`}`,
      isLasting: lasting.includes(reason),
    };
  }
  const scheduled = status?.conditions?.find(({ type }) => type === 'PodScheduled');
  if (scheduled?.status !== 'False') return undefined;
  // The pod can still be scheduled, for example when a node becomes ready or loses a taint.
  return { message: `${pod}: ${scheduled.reason}: ${scheduled.message}`, isLasting: false };
}

interface WaitLimits {
  timeoutMs: number;
  /** Number of ready pods with which a workload counts as ready, although its rollout goes on. */
  enoughPods?: number;
  signal?: AbortSignal;
}

/** Like `waitForWorkloads`, for an add-on and the one that it needs. */
export async function waitForAddOn(client: RestClient, name: string, limits: WaitLimits): Promise<void> {
  return waitForWorkloads(client, manifestWithNeeded(name, await readAddOnRecords(client)), limits);
}

/** Returns the objects of an add-on and of the one that it needs. */
export function manifestWithNeeded(name: string, recordOf: AddOnRecords): KubeObject[] {
  return addOns
    .filter((addOn) => addOn.name === name)
    .flatMap(withNeededAddOn)
    .flatMap((addOn) => readChosenManifest(addOn, recordOf(addOn.name).applied?.values));
}

/**
 * Waits until all pods of a manifest are ready, and its Gateway is programmed.
 * @throws {Error} after the time limit, or earlier if a pod has a problem that only a user can solve
 */
export async function waitForWorkloads(
  client: RestClient,
  manifest: readonly KubeObject[],
  { timeoutMs, enoughPods = Infinity, signal }: WaitLimits,
): Promise<void> {
  const trustsStatusMs = performance.now() + staleStatusMs;
  let problem: PodProblem | undefined;
  const isReady = async (): Promise<boolean> => {
    const statuses = await readWorkloadStatuses(client, manifest);
    const pending = statuses.filter(({ isDone, ready }) => !isDone && ready < enoughPods);
    problem = pending.map((workload) => workload.problem).find((one) => one !== undefined);
    if (problem?.isLasting === true && performance.now() > trustsStatusMs) throw new Error(problem.message);
    if (pending.length > 0) return false;
    const message = await readGatewayProblem(client, manifest);
    if (message !== undefined) problem = { message, isLasting: false };
    return message === undefined;
  };
  if (!(await poll(isReady, { timeoutMs, intervalMs: pollMs, signal })))
    throw new Error(problem?.message ?? `its pods were not ready after ${timeoutMs / 1000} seconds`);
}
