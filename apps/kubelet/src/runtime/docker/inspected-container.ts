import type { LinuxContainerUser } from '@wherry/api';
import type { ContainerInspectInfo } from 'dockerode';
import type { ObservedContainer, ResourceSettings } from '../../pod/state/observed-pod.ts';
import { containerLabels } from './settings/labels.ts';
import { startErrorMessage } from './settings/start-error-message.ts';

/**
 * The state in Docker of a container that this kubelet created: the sandbox of a pod, or one of its containers. The
 * address of a sandbox is not included, because Docker does not manage the pod network.
 */
export type InspectedContainer =
  | {
      readonly kind: 'sandbox';
      readonly podUid: string;
      readonly sandbox: InspectedSandbox;
      readonly labels: InspectedLabels;
    }
  | {
      readonly kind: 'container';
      readonly podUid: string;
      readonly container: ObservedContainer;
      readonly labels: InspectedLabels;
    };

export type InspectedLabels = Readonly<Record<string, string>>;

export interface InspectedSandbox {
  readonly id: string;
  readonly attempt: number;
  readonly running: boolean;
  readonly pid: number;
  readonly createdAtMs: number;
  readonly hostNetwork: boolean;
}

/**
 * Converts Docker's description of a container. Returns undefined if the container does not belong to a pod.
 * @param message the termination message, once the container has exited
 * @param user the user of the container's first process, if it is known
 */
export function parseInspection(
  info: ContainerInspectInfo,
  message: string,
  user: LinuxContainerUser | undefined,
): InspectedContainer | undefined {
  const found = info.Config.Labels ?? {};
  const podUid = found[containerLabels.podUid];
  if (podUid === undefined) return undefined;
  const attempt = Number(found[containerLabels.restartCount] ?? 0);
  const { State: state } = info;
  const running = state.Running;
  const createdAtMs = timeMs(info.Created);
  if (found[containerLabels.type] === 'podsandbox') {
    const hostNetwork = info.HostConfig.NetworkMode === 'host';
    const sandbox = { id: info.Id, attempt, running, pid: state.Pid, createdAtMs, hostNetwork };
    return { kind: 'sandbox', podUid, sandbox, labels: found };
  }
  const startError = startErrorMessage(info);
  const startedAtMs = timeMs(state.StartedAt);
  const neverStarted = startedAtMs === 0 && startError === '';
  const container: ObservedContainer = {
    id: info.Id,
    name: found[containerLabels.containerName] ?? '',
    attempt,
    round: Number(found[containerLabels.round] ?? 0),
    sandboxId: found[containerLabels.sandboxId] ?? '',
    state: running ? 'running' : neverStarted ? 'created' : 'exited',
    pid: state.Pid,
    createdAtMs,
    startedAtMs,
    finishedAtMs: timeMs(state.FinishedAt) || createdAtMs,
    exitCode: state.ExitCode,
    oomKilled: state.OOMKilled,
    startError,
    message,
    image: found[containerLabels.image] ?? info.Config.Image,
    imageId: `docker://${info.Image}`,
    specHash: found[containerLabels.hash] ?? '',
    resources: resourcesOf(info.HostConfig),
    logPath: info.LogPath ?? '',
    user,
  };
  return { kind: 'container', podUid, container, labels: found };
}

/** Returns the resource limits of a container. In Docker, 0 means no limit. */
function resourcesOf({ CpuShares, CpuPeriod, CpuQuota, Memory }: ContainerInspectInfo['HostConfig']): ResourceSettings {
  return {
    CpuShares: CpuShares ?? 0,
    ...(CpuQuota ? { CpuPeriod, CpuQuota } : {}),
    ...(Memory ? { Memory } : {}),
  };
}

/** Converts a time to milliseconds since the epoch. Returns 0 for the year 1, with which Docker marks missing times. */
function timeMs(text: string): number {
  const ms = Date.parse(text);
  return Number.isNaN(ms) || ms < 0 ? 0 : ms;
}
