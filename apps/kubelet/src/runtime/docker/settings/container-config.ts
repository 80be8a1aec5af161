import type { Pod } from '@wherry/api';
import type { ContainerCreateOptions, HostConfig } from 'dockerode';
import { sysctlName } from '../../../pod/admission/sysctls.ts';
import {
  oomScore,
  createResourceSettings,
  cpuPeriodUs,
  sandboxOomScore,
} from '../../../pod/settings/resource-settings.ts';
import type { ResourceSettings } from '../../../pod/state/observed-pod.ts';
import type {
  ContainerConfig,
  ContainerOwner,
  NodeContainerSettings,
  SandboxConfig,
  SandboxPlacement,
} from '../../container-config.ts';
import { expandProcess, stateLabels } from '../../container-process.ts';
import type { RuntimeInfo } from '../../container-runtime.ts';
import { containerLabels, podLabels } from '../../labels.ts';
import { mountConfig } from './mount-settings.ts';
import { dockerName } from './names.ts';
import { labelOptions, securityOptions } from './security-options.ts';

export interface ContainerInput extends Omit<ContainerConfig, 'imageUser' | 'seccompFile' | 'hostname'> {
  readonly owner: ContainerOwner;
  /** Groups in addition to the supplementalGroups in the pod's security context. */
  readonly groups: readonly string[];
  /** Content of the seccomp profile, if the container uses a profile of type Localhost. */
  readonly seccompJson?: string | undefined;
  readonly engine: RuntimeInfo;
  readonly limits: NodeContainerSettings;
}

/** Creates the Docker settings of the sandbox, a container that only keeps the pod's namespaces open. */
export function createSandboxConfig(
  owner: ContainerOwner,
  image: string,
  { pod, attempt, hostname, placement }: SandboxConfig,
  limits: NodeContainerSettings,
): ContainerCreateOptions {
  const hostNetwork = pod.spec.hostNetwork === true;
  return {
    name: dockerName(pod, 'POD', attempt),
    Image: image,
    ...(hostNetwork ? {} : { Hostname: hostname }),
    Labels: {
      ...podLabels(owner, pod, 'podsandbox'),
      [containerLabels.containerName]: 'POD',
      [containerLabels.restartCount]: String(attempt),
    },
    HostConfig: {
      NetworkMode: hostNetwork ? 'host' : 'none',
      IpcMode: pod.spec.hostIPC ? 'host' : 'shareable',
      PidMode: pod.spec.hostPID ? 'host' : '',
      LogConfig: { Type: 'none', Config: {} },
      // The pod's /dev/shm gets the SELinux level of the sandbox.
      SecurityOpt: ['no-new-privileges', ...labelOptions(pod.spec.securityContext?.seLinuxOptions)],
      CpuShares: 2,
      OomScoreAdj: Math.max(sandboxOomScore, limits.lowestOomScore),
      ...placementSettings(placement),
      ...(pod.spec.securityContext?.sysctls === undefined
        ? {}
        : { Sysctls: Object.fromEntries(pod.spec.securityContext.sysctls.map((s) => [sysctlName(s.name), s.value])) }),
    },
  };
}

/** Creates the Docker settings of a container. */
export function createContainerConfig(input: ContainerInput): ContainerCreateOptions {
  const { owner, pod, container, attempt, env } = input;
  const { command, args } = expandProcess(container, env);
  const annotations = Object.entries(input.annotations ?? {}).map(([key, value]) => [`annotation.${key}`, value]);
  return {
    name: dockerName(pod, container.name, attempt),
    Image: input.imageId,
    ...optional('Entrypoint', command),
    ...optional('Cmd', args),
    ...optional('WorkingDir', container.workingDir),
    ...optional('User', input.user),
    Env: [...env].map(([name, value]) => `${name}=${value}`),
    Tty: container.tty ?? false,
    OpenStdin: container.stdin ?? false,
    StdinOnce: container.stdinOnce ?? false,
    ...optional('StopSignal', container.lifecycle?.stopSignal),
    // Health checks of the image are disabled, because Kubernetes uses only the probes in the pod's spec.
    Healthcheck: { Test: ['NONE'] },
    Labels: { ...Object.fromEntries(annotations), ...podLabels(owner, pod, 'container'), ...stateLabels(input) },
    HostConfig: { ...hostConfig(input), ...deviceConfig(input) },
  };
}

/** Returns the CDI devices of a container. Older plugins name them in annotations, which Docker does not read. */
export function cdiDeviceNames({
  cdiDevices = [],
  annotations = {},
}: Pick<ContainerConfig, 'cdiDevices' | 'annotations'>): string[] {
  const annotated = Object.entries(annotations).filter(([key]) => key.startsWith('cdi.k8s.io/'));
  return [...new Set([...cdiDevices, ...annotated.flatMap(([, names]) => names.split(',').filter(Boolean))])];
}

function deviceConfig(input: ContainerInput): HostConfig {
  const cdiDevices = input.engine.cdi ? cdiDeviceNames(input) : [];
  return {
    Devices: (input.devices ?? []).map(({ hostPath, containerPath, permissions }) => ({
      PathOnHost: hostPath,
      PathInContainer: containerPath,
      CgroupPermissions: permissions,
    })),
    ...(cdiDevices.length === 0 ? {} : { DeviceRequests: [{ Driver: 'cdi', DeviceIDs: cdiDevices }] }),
    // Docker 24 and newer pass them to the OCI runtime.
    ...optional('Annotations', input.annotations),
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
    ...mountConfig(mounts, container, engine),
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
    // A rootless engine cannot raise its own limit.
    ...(limits.openFiles === undefined || engine.mapsUsers
      ? {}
      : { Ulimits: [{ Name: 'nofile', Soft: limits.openFiles, Hard: limits.openFiles }] }),
    ...placementSettings(input.placement),
    ...resourceConfig(createResourceSettings(pod, container)),
  };
}

/** Converts resource settings to Docker's fields. Containers get no swap. */
export function resourceConfig({ cpuShares, cpuQuotaUs, memoryBytes }: ResourceSettings): HostConfig {
  return {
    CpuShares: cpuShares,
    ...(cpuQuotaUs === undefined ? {} : { CpuPeriod: cpuPeriodUs, CpuQuota: cpuQuotaUs }),
    ...(memoryBytes === undefined ? {} : { Memory: memoryBytes, MemorySwap: memoryBytes }),
  };
}

function placementSettings({ handler, cgroupParent }: SandboxPlacement): HostConfig {
  return { ...optional('Runtime', handler), ...optional('CgroupParent', cgroupParent) };
}

function pidMode(pod: Pod, shared: string, targetId: string | undefined): string {
  if (pod.spec.hostPID) return 'host';
  if (pod.spec.shareProcessNamespace) return shared;
  return targetId === undefined ? '' : `container:${targetId}`;
}

function optional<K extends string, V>(key: K, value: V | undefined): { [P in K]?: V } {
  return value === undefined ? {} : ({ [key]: value } as { [P in K]?: V });
}
