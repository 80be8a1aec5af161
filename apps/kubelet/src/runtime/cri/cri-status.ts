import { type Cri, type CriContainerStatus, ignoreNotFound } from '@wherry/grpc/cri';
import type { ObservedContainer } from '../../pod/state/observed-pod.ts';
import type { ContainerOwner } from '../container-config.ts';
import { startErrorMessage } from '../container-process.ts';
import { type PodIdentity, type RuntimeStatus, wholeLog } from '../container-runtime.ts';
import { containerLabels, ownerLabels, podIdentityOf } from '../labels.ts';
import { terminationMessage } from '../termination-message.ts';
import { readLog } from './logs/read-log.ts';

type Labels = Readonly<Record<string, string>>;

/** The fields of a verbose status that containerd and CRI-O have in common. CRI itself has no process ids. */
interface VerboseStatus {
  readonly pid?: number;
  readonly runtimeSpec?: {
    readonly process?: { readonly user: { uid: number; gid: number; additionalGids?: number[] } };
  } | null;
}

export function parseVerboseStatus(info: Labels): VerboseStatus {
  return JSON.parse(info['info'] ?? '{}') as VerboseStatus;
}

/** Returns the state of a sandbox, or undefined if this kubelet has none with the id. */
export async function readSandboxStatus(
  cri: Cri,
  id: string,
  owner: ContainerOwner,
): Promise<RuntimeStatus | undefined> {
  const found = await cri.runtime.call('PodSandboxStatus', { podSandboxId: id, verbose: true }).catch(ignoreNotFound);
  const pod = found?.status && ownPodOf(found.status.labels, owner);
  if (!found?.status || !pod) return undefined;
  const { state, createdAt, network, linux, annotations } = found.status;
  const addresses = [network, ...(network?.additionalIps ?? [])].flatMap((one) => one?.ip || []);
  const running = state === 'SANDBOX_READY';
  const sandbox = {
    id,
    runtimeName: id,
    attempt: Number(annotations[containerLabels.restartCount]),
    running,
    pid: running ? (parseVerboseStatus(found.info).pid ?? 0) : 0,
    createdAtMs: timeMs(createdAt),
    cgroupParent: annotations[containerLabels.cgroupParent] || undefined,
    hostNetwork: linux?.namespaces?.options?.network === 'NODE',
    ips: addresses.length === 0 ? undefined : addresses,
  };
  return { kind: 'sandbox', pod, sandbox };
}

/** Returns the state of a container, or undefined if this kubelet has none with the id. */
export async function readContainerStatus(
  cri: Cri,
  containerId: string,
  owner: ContainerOwner,
): Promise<Extract<RuntimeStatus, { kind: 'container' }> | undefined> {
  const read = () => cri.runtime.call('ContainerStatus', { containerId, verbose: true }).catch(ignoreNotFound);
  let found = await read();
  const pod = found?.status && ownPodOf(found.status.labels, owner);
  if (!pod) return undefined;
  // The runtime has lost track of the container. As in upstream, it is stopped, so that it never runs twice.
  if (found?.status?.state === 'CONTAINER_UNKNOWN') {
    await cri.runtime.call('StopContainer', { containerId }).catch(ignoreNotFound);
    found = await read();
  }
  if (!found?.status) return undefined;
  const { annotations, exitCode, logPath } = found.status;
  const container = toObservedContainer(found.status, parseVerboseStatus(found.info));
  const readTail = (tailLines: number) =>
    readLog(logPath, { ...wholeLog, tailLines }, () => Promise.resolve(false), new AbortController().signal);
  const hasRun = container.state === 'exited' && container.startedAtMs > 0;
  const message = hasRun ? await terminationMessage(annotations, exitCode, readTail) : '';
  return { kind: 'container', pod, container: { ...container, message } };
}

function toObservedContainer(
  status: CriContainerStatus,
  { pid = 0, runtimeSpec }: VerboseStatus,
): Omit<ObservedContainer, 'message'> {
  const { id, annotations, reason, message } = status;
  const states = { CONTAINER_CREATED: 'created', CONTAINER_RUNNING: 'running' } as Record<
    string,
    'created' | 'running'
  >;
  const state = states[status.state] ?? 'exited';
  const hasFailedToStart = state === 'exited' && (status.startedAt <= 0 || reason === 'StartError');
  const startError = startErrorMessage(message || 'the container has not started', annotations, false);
  const { cpuShares = 0, cpuQuota = 0, memoryLimitInBytes = 0 } = status.resources?.linux ?? {};
  const user = runtimeSpec?.process?.user;
  return {
    id,
    qualifiedId: `${annotations[containerLabels.runtime]}://${id}`,
    runtimeName: id,
    name: status.metadata?.name ?? '',
    attempt: status.metadata?.attempt ?? 0,
    round: Number(annotations[containerLabels.round] ?? 0),
    deviceIds: annotations[containerLabels.deviceIds] || undefined,
    sandboxId: annotations[containerLabels.sandboxId] ?? '',
    state,
    pid: state === 'running' ? pid : 0,
    createdAtMs: timeMs(status.createdAt),
    startedAtMs: hasFailedToStart ? 0 : timeMs(status.startedAt),
    finishedAtMs: timeMs(status.finishedAt) || timeMs(status.createdAt),
    exitCode: status.exitCode,
    oomKilled: reason === 'OOMKilled',
    startError: hasFailedToStart ? startError : '',
    image: annotations[containerLabels.image] ?? '',
    imageId: status.imageRef,
    specHash: annotations[containerLabels.hash] ?? '',
    resources: {
      cpuShares,
      cpuQuotaUs: cpuQuota > 0 ? cpuQuota : undefined,
      memoryBytes: memoryLimitInBytes || undefined,
    },
    logPath: status.logPath,
    user: user && { uid: user.uid, gid: user.gid, supplementalGroups: user.additionalGids },
  };
}

/** Events of the runtime are about the containers of all its clients. */
function ownPodOf(labels: Labels, owner: ContainerOwner): PodIdentity | undefined {
  const isOwn = Object.entries(ownerLabels(owner)).every(([name, value]) => labels[name] === value);
  return isOwn ? podIdentityOf(labels) : undefined;
}

function timeMs(nanoseconds: number): number {
  return Math.max(Math.floor(nanoseconds / 1e6), 0);
}
