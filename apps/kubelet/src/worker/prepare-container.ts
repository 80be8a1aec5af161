import { chmod, mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { withoutUnusedVolumes, type Container, type Pod } from '@wherry/api';
import { inSpan } from '@wherry/basics';
import { containerEnv, EnvError, envReferences } from '../env/container-env.ts';
import { readEnvFiles } from '../env/env-file.ts';
import type { FieldContext } from '../env/field-ref.ts';
import { serviceEnv } from '../env/service-env.ts';
import { recordPodEvent } from '../events.ts';
import { determineContainerUser, refusedUserMessage } from '../pod/settings/container-user.ts';
import { podNames } from '../pod/settings/hostname.ts';
import { localSeccompProfile } from '../pod/settings/security-profiles.ts';
import { newestInstance } from '../pod/state/observed-pod.ts';
import { ephemeralContainers, isHostNetwork } from '../pod/state/pod-properties.ts';
import type { ContainerConfig, ContainerMount } from '../runtime/container-config.ts';
import { DeviceError, MountError } from '../runtime/runtime-error.ts';
import { TooLargeError } from '../size-budget.ts';
import { CertificateError } from '../volumes/certificates/certificate-error.ts';
import { certificateWarning } from '../volumes/certificates/volume-certificates.ts';
import { SizeLimitError } from '../volumes/disk/size-limit.ts';
import { VolumeError, VolumePendingError, VolumeSetupError } from '../volumes/disk/volume-error.ts';
import { findVolumeReferences } from '../volumes/objects/config-objects.ts';
import type { Action, ContainerStarter } from './core/core-handle.ts';
import type { PendingSandbox } from './core/pending-sandbox.ts';
import { ContainerStartError } from './core/start-container.ts';
import { findImageVolumes, hasImageVolumes, type ImageVolumes } from './image-volumes.ts';
import { adjustCgroup, setPodCgroup } from './pod-cgroup.ts';
import { withPluginDevices } from './pod-devices.ts';
import type { PodHandle } from './pod-handle.ts';
import { runtimeHandlerOf } from './sandbox-support.ts';
import { restorePodFiles } from './sandbox.ts';

/** Paths of a pod's volumes on the host, by name. */
export type VolumePaths = ReadonlyMap<string, string>;

const ownFile = { readOnly: false, relabel: true };
const volumeRetryMs = 2_000;
/** The plugin of a pending volume wakes the pod, so this delay is only a safety net. */
const pendingVolumeRetryMs = 60_000;
/** A certificate wakes its pod too. Frequent warnings would use up the pod's events before the signer answers. */
const certificateRetryMs = 300_000;

/** Begins to set up the volumes of a pod, while its sandbox is created. */
export function prepareStarts(worker: PodHandle, pod: Pod, sandbox: PendingSandbox): ContainerStarter {
  const volumes = sandbox.ips.then((ips) => setUpVolumes(worker, pod, ips));
  // The callers handle the errors of both promises. Without these handlers, Node.js would exit if no container waits.
  volumes.catch(() => undefined);
  const images = findImageVolumes(worker, pod);
  images.catch(() => undefined);
  return {
    waitForVolumes: () => volumes,
    mayStart: async (container) => hasImageVolumes(worker, pod, container, await images),
    async createContainer(container, action, imageId) {
      const mounted = { paths: await volumes, images: await images };
      return createContainer(worker, pod, container, sandbox, mounted, action, imageId);
    },
    async beforeStart() {
      // The settings are missing if they could not be written, or if a kubelet was killed after it started the sandbox.
      if (worker.history.hasCgroupSettings !== true) await setPodCgroup(worker, pod, sandbox.cgroupParent);
    },
    afterStart: (id) => adjustCgroup(worker, id),
    holdFor: (error) => holdFor(worker, pod, error),
  };
}

/** Creates or updates the volumes that the containers of a pod use. Fetches and watches the objects in them. */
export async function setUpVolumes(worker: PodHandle, wholePod: Pod, ips: readonly string[]): Promise<VolumePaths> {
  const { volumes, objects, tokens, claims } = worker.parts;
  const pod = withoutUnusedVolumes(wholePod);
  const list = pod.spec.volumes ?? [];
  const references = findVolumeReferences(list);
  const namespace = pod.metadata.namespace ?? '';
  const [found, token, persistentVolume] = await Promise.all([
    objects.fetch(namespace, references),
    tokens.fetch(pod),
    claims.fetch(pod),
  ]);
  // The pod may have ended during the requests, if none of its containers has waited for them.
  if (worker.history.released) return new Map();
  objects.watch(worker.uid, namespace, references);
  const certificates = worker.parts.certificates.read(pod);
  const warning = certificateWarning(certificates);
  if (warning !== undefined) recordPodEvent(worker.parts, pod, 'Warning', 'FailedMount', warning);
  try {
    return await volumes.setUp(pod, { ...found, token, persistentVolume, certificates }, fieldContext(worker, ips));
  } catch (error) {
    if (error instanceof VolumeSetupError && error.cause instanceof SizeLimitError) {
      const { volume, message } = error.cause;
      worker.parts.recorder.event({ ...volume.spec.claimRef }, 'Warning', 'SizeNotEnforced', message);
    }
    throw error;
  }
}

/** Records the failure of a volume, unless setUpVolumes() reports it. */
export function reportFailedMount({ parts }: PodHandle, pod: Pod, { cause, message }: VolumeSetupError): void {
  if (!(cause instanceof CertificateError)) recordPodEvent(parts, pod, 'Warning', 'FailedMount', message);
}

/** Returns the values for fieldRef and resourceFieldRef that are not in the pod's spec. */
export function fieldContext(worker: PodHandle, ips: readonly string[]): FieldContext {
  const { hostIPs, nodeName } = worker.parts;
  // If a container has no limit, the downward API reports the limit of the pod as a whole, or else the allocatable
  // resources of the node.
  const allocatable = { ...worker.parts.allocatable, ...worker.pod.spec.resources?.limits };
  return { podIps: isHostNetwork(worker.pod) ? hostIPs : ips, hostIps: hostIPs, nodeName, allocatable };
}

async function createContainer(
  worker: PodHandle,
  pod: Pod,
  container: Container,
  sandbox: PendingSandbox,
  { paths, images }: { readonly paths: VolumePaths; readonly images: ImageVolumes },
  action: Action<'startContainer'>,
  imageId: string,
): Promise<string> {
  const { runtime, volumes, objects, rootDir } = worker.parts;
  const found = await objects.fetch(pod.metadata.namespace ?? '', envReferences(container));
  const context = fieldContext(worker, await sandbox.ips);
  const links = serviceEnv(
    worker.parts.services(),
    pod.metadata.namespace ?? '',
    pod.spec.enableServiceLinks !== false,
  );
  const file = await readEnvFiles(container, paths);
  const env = containerEnv(pod, container, { ...found, file }, links, context);
  const users = await determineUsers(worker, pod, container, imageId);
  const profile = localSeccompProfile(pod, container);
  const dirs = volumes.dirs(pod);
  const messageFile = dirs.messageFile(container.name, action.attempt);
  await createMessageFile(messageFile);
  const mounts = [
    ...(await volumes.mounts(pod, container, paths, env, images)),
    { source: messageFile, target: container.terminationMessagePath ?? '/dev/termination-log', ...ownFile },
  ];
  mounts.push(...(await nodeMounts(worker, pod, imageId, mounts)));
  const sandboxId = await sandbox.id;
  await restorePodFiles(worker, pod, await sandbox.ips);
  const config = await withPluginDevices(worker, {
    pod,
    container,
    attempt: action.attempt,
    round: action.round,
    sandboxId,
    hostname: podNames(pod, worker.parts.dns.clusterDomain).kernelHostname,
    targetId: targetOf(worker, pod, container),
    imageId,
    ...users,
    seccompFile: profile && join(rootDir, 'seccomp', profile),
    placement: { handler: await runtimeHandlerOf(worker, pod), cgroupParent: sandbox.cgroupParent },
    env,
    mounts,
    devices: volumes.devices(pod, container),
    messageFile,
  });
  const attributes = { 'k8s.container.name': container.name };
  return inSpan(
    'runtime.v1.RuntimeService/CreateContainer',
    () => runtime.createContainer(config, worker.ending),
    attributes,
  );
}

/** Returns the files that the node adds to a container, unless its other mounts replace them. */
async function nodeMounts(
  { parts }: PodHandle,
  pod: Pod,
  imageId: string,
  others: readonly ContainerMount[],
): Promise<ContainerMount[]> {
  const { hosts, resolvConf } = parts.volumes.dirs(pod);
  const files = [
    { source: hosts, target: '/etc/hosts', ...ownFile },
    { source: resolvConf, target: '/etc/resolv.conf', ...ownFile },
  ].filter(({ target }) => !others.some((mount) => mount.target === target));
  if (parts.nodejsMounts === undefined || !(await parts.images.lacksNodejs(imageId))) return files;
  return [...files, ...(await parts.nodejsMounts.forContainer(pod.metadata.namespace, others))];
}

/** Creates the empty file into which a container can write its termination message. */
async function createMessageFile(messageFile: string): Promise<void> {
  await mkdir(dirname(messageFile), { recursive: true });
  await writeFile(messageFile, '');
  // Every user in the container can write to the file. chmod is needed, because the umask changes a mode that is passed
  // to writeFile.
  await chmod(messageFile, 0o666);
}

/** Returns the id of the container whose process namespace an ephemeral container joins (targetContainerName). */
function targetOf(worker: PodHandle, pod: Pod, container: Container): string | undefined {
  const name = ephemeralContainers(pod).find((candidate) => candidate.name === container.name)?.targetContainerName;
  if (!name) return undefined;
  const target = newestInstance(worker.parts.containerCache.pod(worker.uid), name);
  if (target?.state === 'running') return target.id;
  throw new ContainerStartError('CreateContainerConfigError', `unable to find target container ${name}`);
}

/** Returns the user of the image and the user that replaces it, and enforces runAsNonRoot. */
async function determineUsers(
  { parts }: PodHandle,
  pod: Pod,
  container: Container,
  imageId: string,
): Promise<Pick<ContainerConfig, 'user' | 'imageUser'>> {
  const imageUser = await parts.images.userOf(imageId);
  if (imageUser === undefined) throw new ContainerStartError('CreateContainerError', `No such image: ${imageId}`);
  const found = determineContainerUser(pod.spec.securityContext, container.securityContext, imageUser);
  if ('user' in found) return { user: found.user, imageUser };
  throw new ContainerStartError('CreateContainerConfigError', refusedUserMessage(found, pod, container));
}

function holdFor(worker: PodHandle, pod: Pod, error: unknown): ReturnType<ContainerStarter['holdFor']> {
  if (error instanceof VolumePendingError)
    return error.isReady() ? undefined : { reason: 'ContainerCreating', delayMs: pendingVolumeRetryMs };
  if (error instanceof VolumeSetupError) {
    reportFailedMount(worker, pod, error);
    const delayMs = error.cause instanceof CertificateError ? certificateRetryMs : volumeRetryMs;
    return { reason: 'ContainerCreating', delayMs };
  }
  const configErrors = [EnvError, TooLargeError, VolumeError, MountError, DeviceError];
  const isConfigError = configErrors.some((type) => error instanceof type);
  const reason = isConfigError ? 'CreateContainerConfigError' : 'CreateContainerError';
  return { reason, delayMs: worker.steps.retryMs };
}
