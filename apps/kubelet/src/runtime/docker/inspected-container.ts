import type { LinuxContainerUser } from '@wherry/api';
import type { ContainerInspectInfo } from 'dockerode';
import type Docker from 'dockerode';
import type { ObservedContainer, ResourceSettings } from '../../pod/state/observed-pod.ts';
import { startErrorMessage } from '../container-process.ts';
import { type RuntimeStatus, wholeLog } from '../container-runtime.ts';
import { containerLabels, podIdentityOf } from '../labels.ts';
import { terminationMessage } from '../termination-message.ts';
import { readProcessUser } from './process-user.ts';
import { readLogs } from './streams/logs.ts';

export async function inspectContainer(docker: Docker, id: string): Promise<RuntimeStatus | undefined> {
  const info = await docker.getContainer(id).inspect();
  const { Running: isRunning, StartedAt: startedAt, Pid: pid } = info.State;
  const readLog = (tailLines: number) =>
    readLogs(docker, id, info.Config.Tty, { ...wholeLog, tailLines }, new AbortController().signal);
  const hasRun = !isRunning && timeMs(startedAt) > 0;
  const message = hasRun ? await terminationMessage(info.Config.Labels ?? {}, info.State.ExitCode, readLog) : '';
  const hasUser = isRunning && info.Config.Labels[containerLabels.type] !== 'podsandbox';
  return parseInspection(info, message, hasUser ? await readProcessUser(pid) : undefined);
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
): RuntimeStatus | undefined {
  const found = info.Config.Labels ?? {};
  const pod = podIdentityOf(found);
  if (pod === undefined) return undefined;
  const ids = { id: info.Id, runtimeName: info.Name.slice(1) };
  const attempt = Number(found[containerLabels.restartCount] ?? 0);
  const { State: state } = info;
  const running = state.Running;
  const createdAtMs = timeMs(info.Created);
  if (found[containerLabels.type] === 'podsandbox') {
    const hostNetwork = info.HostConfig.NetworkMode === 'host';
    const cgroupParent = info.HostConfig.CgroupParent || undefined;
    const sandbox = { ...ids, attempt, running, pid: state.Pid, createdAtMs, hostNetwork, cgroupParent };
    return { kind: 'sandbox', pod, sandbox };
  }
  const startError = startErrorMessage(state.Error ?? '', found, Boolean(info.Config.Entrypoint?.length));
  const startedAtMs = timeMs(state.StartedAt);
  const neverStarted = startedAtMs === 0 && startError === '';
  const stoppedState = neverStarted ? 'created' : 'exited';
  const container: ObservedContainer = {
    ...ids,
    qualifiedId: `docker://${info.Id}`,
    name: found[containerLabels.containerName] ?? '',
    attempt,
    round: Number(found[containerLabels.round] ?? 0),
    deviceIds: found[containerLabels.deviceIds] || undefined,
    sandboxId: found[containerLabels.sandboxId] ?? '',
    state: running ? 'running' : stoppedState,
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
  return { kind: 'container', pod, container };
}

/** Returns the resource limits of a container. In Docker, 0 means no limit. */
function resourcesOf({ CpuShares, CpuQuota, Memory }: ContainerInspectInfo['HostConfig']): ResourceSettings {
  return { cpuShares: CpuShares ?? 0, cpuQuotaUs: CpuQuota || undefined, memoryBytes: Memory || undefined };
}

/** Converts a time to milliseconds since the epoch. Returns 0 for the year 1, with which Docker marks missing times. */
function timeMs(text: string): number {
  const ms = Date.parse(text);
  return Number.isNaN(ms) || ms < 0 ? 0 : ms;
}
