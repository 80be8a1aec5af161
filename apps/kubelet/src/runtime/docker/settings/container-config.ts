import type { Container, Pod } from '@wherry/api';
import type { ContainerCreateOptions, HostConfig } from 'dockerode';
import { EnvError } from '../../../env/container-env.ts';
import { expandVariables, processBudget } from '../../../env/expand.ts';
import { specHash } from '../../../pod/state/pod-properties.ts';
import { sysctlName } from '../../../pod/admission/sysctls.ts';
import type { EngineFeatures } from '../engine/engine-features.ts';
import { dockerName, containerLabels, podLabels, type ContainerOwner } from './labels.ts';
import { createMountSettings, type BindMount } from './mount-settings.ts';
import { oomScore, createResourceSettings } from '../../../pod/settings/resource-settings.ts';
import { securityOptions } from './security-options.ts';
import { programLabels } from './start-error-message.ts';

export type { BindMount } from './mount-settings.ts';

/** Settings of this node that apply to all containers. They are determined when the kubelet starts. */
export interface NodeContainerSettings {
  /** Memory of the node. The OOM scores of containers depend on it. */
  readonly memoryBytes: number;
  /** The lowest OOM score adjustment that the Docker engine may set: -1000 unless CAP_SYS_RESOURCE is missing. */
  readonly lowestOomScore: number;
  /** Size at which Docker rotates the log file of a container. */
  readonly logFileBytes: number;
  /** Maximum number of log files for each container. */
  readonly logFiles: number;
  /** Maximum number of processes and threads of a container; -1 for no limit. */
  readonly pids: number;
  /** Whether containers without a seccomp profile get Docker's default profile. */
  readonly seccompDefault: boolean;
}

export interface ContainerInput {
  readonly owner: ContainerOwner;
  readonly pod: Pod;
  readonly container: Container;
  readonly attempt: number;
  /** Number of times that a rule has restarted all containers of the pod. */
  readonly round?: number | undefined;
  readonly sandboxId: string;
  /** Id of the container whose process namespace this container joins. */
  readonly targetId?: string | undefined;
  readonly imageId: string;
  /** The user to run as, in Docker's format. If undefined, the user of the image is used. */
  readonly user: string | undefined;
  /** Groups in addition to the supplementalGroups in the pod's security context. */
  readonly groups: readonly string[];
  /** Content of the seccomp profile, if the container uses a profile of type Localhost. */
  readonly seccompJson?: string | undefined;
  readonly engine: EngineFeatures;
  readonly placement: SandboxPlacement;
  readonly env: ReadonlyMap<string, string>;
  readonly mounts: readonly BindMount[];
  /**
   * Path of the file for the termination message on the host. It is mounted at the container's terminationMessagePath.
   */
  readonly messageFile: string;
  readonly limits: NodeContainerSettings;
}

/** Settings that are the same for the sandbox and all containers of a pod. */
export interface SandboxPlacement {
  /** Name of the Docker runtime that the pod's RuntimeClass selects; undefined for the default runtime. */
  readonly runtime?: string | undefined;
  /** Parent cgroup of the pod's containers, if the pod as a whole has limits. */
  readonly cgroupParent?: string | undefined;
}

/** Creates the Docker settings of the sandbox, a container that only keeps the pod's namespaces open. */
export function createSandboxConfig(
  owner: ContainerOwner,
  pod: Pod,
  attempt: number,
  image: string,
  hostname: string,
  placement: SandboxPlacement = {},
): ContainerCreateOptions {
  const hostNetwork = pod.spec.hostNetwork === true;
  return {
    name: dockerName(pod, 'POD', attempt),
    Image: image,
    ...(hostNetwork ? {} : { Hostname: hostname }),
    Labels: {
      ...podLabels(owner, pod),
      [containerLabels.type]: 'podsandbox',
      [containerLabels.containerName]: 'POD',
      [containerLabels.restartCount]: String(attempt),
    },
    HostConfig: {
      NetworkMode: hostNetwork ? 'host' : 'none',
      IpcMode: pod.spec.hostIPC ? 'host' : 'shareable',
      PidMode: pod.spec.hostPID ? 'host' : '',
      LogConfig: { Type: 'none', Config: {} },
      SecurityOpt: ['no-new-privileges'],
      CpuShares: 2,
      OomScoreAdj: 0,
      ...placementSettings(placement),
      ...(pod.spec.securityContext?.sysctls === undefined
        ? {}
        : { Sysctls: Object.fromEntries(pod.spec.securityContext.sysctls.map((s) => [sysctlName(s.name), s.value])) }),
    },
  };
}

/** Creates the Docker settings of a container. */
export function createContainerConfig(input: ContainerInput): ContainerCreateOptions {
  const { owner, pod, container, attempt, sandboxId, env } = input;
  const budget = processBudget('the command and arguments');
  const expandAll = (list: readonly string[] | undefined) => list?.map((text) => expandVariables(text, env, budget));
  return {
    name: dockerName(pod, container.name, attempt),
    Image: input.imageId,
    ...optional('Entrypoint', expandAll(container.command)),
    ...optional('Cmd', expandAll(container.args)),
    ...optional('WorkingDir', container.workingDir),
    ...optional('User', input.user),
    Env: [...env].map(formatVariable),
    Tty: container.tty ?? false,
    OpenStdin: container.stdin ?? false,
    StdinOnce: container.stdinOnce ?? false,
    ...optional('StopSignal', container.lifecycle?.stopSignal),
    // Health checks of the image are disabled, because Kubernetes uses only the probes in the pod's spec.
    Healthcheck: { Test: ['NONE'] },
    Labels: {
      ...podLabels(owner, pod),
      [containerLabels.type]: 'container',
      [containerLabels.containerName]: container.name,
      [containerLabels.sandboxId]: sandboxId,
      [containerLabels.restartCount]: String(attempt),
      ...optional(containerLabels.round, input.round?.toString()),
      [containerLabels.hash]: specHash(container),
      [containerLabels.image]: container.image ?? '',
      ...programLabels(container, env),
      [containerLabels.messageFile]: input.messageFile,
      [containerLabels.messagePolicy]: container.terminationMessagePolicy ?? 'File',
    },
    HostConfig: hostConfig(input),
  };
}

function hostConfig(input: ContainerInput): HostConfig {
  const { pod, container, sandboxId, targetId, mounts, limits, engine, groups } = input;
  const security = container.securityContext ?? {};
  const { supplementalGroups = [], fsGroup } = pod.spec.securityContext ?? {};
  const shared = `container:${sandboxId}`;
  return {
    NetworkMode: shared,
    IpcMode: pod.spec.hostIPC ? 'host' : shared,
    PidMode: pidMode(pod, shared, targetId),
    UTSMode: pod.spec.hostNetwork ? 'host' : '',
    Mounts: mounts.map((mount) => createMountSettings(mount, container, engine)),
    LogConfig: {
      Type: 'json-file',
      Config: { 'max-size': String(limits.logFileBytes), 'max-file': String(limits.logFiles) },
    },
    RestartPolicy: { Name: 'no' },
    ReadonlyRootfs: security.readOnlyRootFilesystem ?? false,
    Privileged: security.privileged ?? false,
    CapAdd: security.capabilities?.add ?? [],
    CapDrop: security.capabilities?.drop ?? [],
    SecurityOpt: securityOptions(pod, container, { ...engine, ...limits }, input.seccompJson),
    // Empty lists mean an unmasked /proc. By default, Docker masks the same paths as other runtimes.
    ...(security.procMount === 'Unmasked' ? { MaskedPaths: [], ReadonlyPaths: [] } : {}),
    GroupAdd: [
      ...new Set([...supplementalGroups.map(String), ...(fsGroup === undefined ? [] : [String(fsGroup)]), ...groups]),
    ],
    OomScoreAdj: Math.max(oomScore(pod, container, limits.memoryBytes), limits.lowestOomScore),
    ...(limits.pids > 0 ? { PidsLimit: limits.pids } : {}),
    ...placementSettings(input.placement),
    ...createResourceSettings(pod, container),
  };
}

/** @throws {EnvError} for a value that the runtime would refuse with a message that quotes it */
function formatVariable([name, value]: readonly [string, string]): string {
  if (value.includes('\0')) throw new EnvError(`invalid environment variable "${name}": the value contains a nul byte`);
  return `${name}=${value}`;
}

function placementSettings({ runtime, cgroupParent }: SandboxPlacement): HostConfig {
  return { ...optional('Runtime', runtime), ...optional('CgroupParent', cgroupParent) };
}

function pidMode(pod: Pod, shared: string, targetId: string | undefined): string {
  if (pod.spec.hostPID) return 'host';
  if (pod.spec.shareProcessNamespace) return shared;
  return targetId === undefined ? '' : `container:${targetId}`;
}

function optional<K extends string, V>(key: K, value: V | undefined): { [P in K]?: V } {
  return value === undefined ? {} : ({ [key]: value } as { [P in K]?: V });
}
