import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Container, Pod } from '@wherry/api';
import type { ContainerInput } from '../runtime/docker/settings/container-config.ts';
import {
  determineContainerGroups,
  needsImageAccounts,
  type ContainerGroups,
} from '../runtime/docker/settings/container-groups.ts';
import { determineContainerUser } from '../pod/settings/container-user.ts';
import { containerLabels, podLabels } from '../runtime/docker/settings/labels.ts';
import { localSeccompProfile } from '../runtime/docker/settings/security-options.ts';
import type { PodHandle } from './pod-handle.ts';
import { sandboxPlacement } from './sandbox-support.ts';
import { ContainerStartError } from './start-error.ts';

type Settings = Pick<ContainerInput, 'user' | 'groups' | 'seccompJson' | 'engine' | 'placement'>;

/**
 * Determines the Docker settings of a container that depend on its image, on files of the node or on the Docker engine.
 */
export async function determineContainerSettings(
  worker: PodHandle,
  pod: Pod,
  container: Container,
  imageId: string,
): Promise<Settings> {
  const profile = localSeccompProfile(pod, container);
  return {
    ...(await userAndGroups(worker, pod, container, imageId)),
    seccompJson: profile === undefined ? undefined : await readSeccompProfile(worker.parts.rootDir, profile),
    engine: worker.parts.engine(),
    placement: await sandboxPlacement(worker, pod),
  };
}

async function userAndGroups(
  { parts }: PodHandle,
  pod: Pod,
  container: Container,
  imageId: string,
): Promise<ContainerGroups> {
  const imageUser = await parts.images.userOf(imageId);
  if (imageUser === undefined) throw new ContainerStartError('CreateContainerError', `No such image: ${imageId}`);
  const found = determineContainerUser(pod.spec.securityContext, container.securityContext, imageUser);
  if ('refused' in found) {
    const { name, namespace, uid } = pod.metadata;
    const where = `pod: "${name}_${namespace}(${uid})", container: ${container.name}`;
    throw new ContainerStartError('CreateContainerConfigError', `${found.refused} (${where})`);
  }
  if (!needsImageAccounts(pod, found.user ?? imageUser)) return { user: found.user, groups: [] };
  const ofPod = { ...podLabels(parts.owner, pod), [containerLabels.type]: 'container' };
  return determineContainerGroups(pod, found.user, imageUser, await parts.images.accountsOf(imageId, ofPod));
}

/**
 * Reads a seccomp profile from the directory "seccomp" in --root-dir.
 * @throws {ContainerStartError} with upstream's message
 */
async function readSeccompProfile(rootDir: string, profile: string): Promise<string> {
  const path = join(rootDir, 'seccomp', profile);
  try {
    return await readFile(path, 'utf8');
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    const cause = isMissing ? 'no such file or directory' : (error as Error).message;
    throw new ContainerStartError(
      'CreateContainerError',
      `cannot load seccomp profile "${path}": open ${path}: ${cause}`,
    );
  }
}
