import {
  type CriContainerConfig,
  type CriMount,
  type CriResources,
  type CriSandboxConfig,
  qualifiedName,
} from '@wherry/grpc/cri';
import { cpuPeriodUs, createResourceSettings, oomScore } from '../../../pod/settings/resource-settings.ts';
import type { ResourceSettings } from '../../../pod/state/observed-pod.ts';
import type { ContainerConfig, ContainerMount, ContainerOwner, NodeContainerSettings } from '../../container-config.ts';
import { expandProcess, stateLabels } from '../../container-process.ts';
import type { RuntimeInfo } from '../../container-runtime.ts';
import { containerLabels, podLabels } from '../../labels.ts';
import { isRecursiveReadOnly } from '../../recursive-read-only.ts';
import { DeviceError, MountError } from '../../runtime-error.ts';
import { createSecurityContext } from './security-context.ts';

export interface ImageVolumeSupport {
  readonly whole: boolean;
  readonly subPaths: boolean;
}

export interface ContainerInput extends ContainerConfig {
  readonly owner: ContainerOwner;
  readonly limits: NodeContainerSettings;
  readonly info: RuntimeInfo;
  readonly imageVolumes: ImageVolumeSupport;
  readonly sandboxConfig: CriSandboxConfig;
}

const propagations = { rslave: 'PROPAGATION_HOST_TO_CONTAINER', rshared: 'PROPAGATION_BIDIRECTIONAL' } as const;

/** Creates CRI's settings of a container. */
export function createContainerConfig(input: ContainerInput): CriContainerConfig {
  const { pod, container, attempt, env, mounts, limits, sandboxConfig } = input;
  const { name, workingDir, stdin, stdinOnce, tty } = container;
  const stopSignal = container.lifecycle?.stopSignal;
  const volumeImages = mounts.filter(({ imageSubPath }) => imageSubPath !== undefined).map(({ source }) => source);
  const namespaces = sandboxConfig.linux?.securityContext?.namespaceOptions ?? {};
  const [cdiDevice] = input.cdiDevices ?? [];
  if (cdiDevice !== undefined && input.info.cdi !== true) {
    const remedy = 'use containerd 2, or 1.7 with enable_cdi = true';
    throw new DeviceError(`CDI device ${cdiDevice} needs a runtime in which CDI is enabled; ${remedy}`);
  }
  return {
    metadata: { name, attempt },
    image: { image: input.imageId, userSpecifiedImage: qualifiedName(container.image ?? '') },
    ...expandProcess(container, env),
    workingDir,
    envs: [...env].map(([key, value]) => ({ key, value: Buffer.from(value) })),
    mounts: mounts.map((mount) => createMount(mount, input)),
    devices: input.devices,
    CDIDevices: input.cdiDevices?.map((device) => ({ name: device })),
    labels: { ...podLabels(input.owner, pod, 'container'), [containerLabels.containerName]: name },
    annotations: {
      ...input.annotations,
      ...stateLabels(input),
      [containerLabels.runtime]: input.info.name,
      ...(volumeImages.length === 0 ? {} : { [containerLabels.volumeImages]: volumeImages.join() }),
      ...(stopSignal === undefined ? {} : { [containerLabels.stopSignal]: stopSignal }),
    },
    logPath: `${name}/${attempt}.log`,
    stdin,
    stdinOnce,
    tty,
    stopSignal: stopSignal?.replace('+', 'PLUS').replace('-', 'MINUS'),
    linux: {
      resources: {
        ...resourceConfig(createResourceSettings(pod, container)),
        oomScoreAdj: Math.max(oomScore(pod, container, limits.memoryBytes), limits.lowestOomScore),
      },
      securityContext: createSecurityContext(input, namespaces, limits.seccompDefault),
    },
  };
}

/** Converts resource settings to CRI's fields. Containers get no swap. */
export function resourceConfig({ cpuShares, cpuQuotaUs, memoryBytes }: ResourceSettings): CriResources {
  return {
    cpuShares,
    cpuPeriod: cpuPeriodUs,
    cpuQuota: cpuQuotaUs,
    memoryLimitInBytes: memoryBytes,
    memorySwapLimitInBytes: memoryBytes,
  };
}

function createMount(mount: ContainerMount, input: ContainerInput): CriMount {
  const { source, target: containerPath, imageSubPath, readOnly, propagation } = mount;
  const { container, info, imageVolumes, placement, sandboxConfig } = input;
  const { uids, gids } = sandboxConfig.linux?.securityContext?.namespaceOptions?.usernsOptions ?? {};
  if (imageSubPath !== undefined) {
    const unsupported = (feature: string) => new MountError(`${info.name} ${info.version} does not support ${feature}`);
    if (!imageVolumes.whole) throw unsupported('image volumes');
    if (imageSubPath && !imageVolumes.subPaths) throw unsupported('a subPath of an image volume');
    return { containerPath, image: { image: source }, imageSubPath, readonly: true };
  }
  const inSpec = container.volumeMounts?.find(({ mountPath }) => mountPath === containerPath);
  const features = info.handlers.find(({ name }) => name === placement.handler) ?? info;
  return {
    containerPath,
    hostPath: source,
    readonly: readOnly,
    selinuxRelabel: mount.relabel,
    recursiveReadOnly: inSpec !== undefined && isRecursiveReadOnly(inSpec, features),
    propagation: propagation && propagations[propagation],
    uidMappings: uids,
    gidMappings: gids,
  };
}
