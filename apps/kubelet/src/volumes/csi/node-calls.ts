import { lstat, mkdir, rm, rmdir, unlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { CSIDriverSpec } from '@wherry/api';
import { ignoreMissing } from '@wherry/basics';
import { GrpcError, type GrpcStatus, ignoreNotFound } from '@wherry/grpc';
import type { CsiOptions } from '../csi-options.ts';
import { isMounted, mountsBelow } from '../disk/mounts.ts';
import { setVolumeGroup } from '../disk/volume-group.ts';
import type { ServiceAccountTokens } from '../objects/tokens.ts';
import { publishInputs, readSecret } from './call-inputs.ts';
import type { Driver } from './drivers.ts';
import { blockFolder, capabilityOf, needsGroup, type PodVolume } from './pod-volume.ts';
import type { StateFile } from './state-file.ts';

/** A volume and its driver. Each function of this file makes one call, and keeps the state on disk in step with it. */
export interface CallScope extends Pick<CsiOptions, 'client' | 'log' | 'rootDir' | 'publicRootDir'> {
  readonly driver: Driver;
  readonly file: StateFile;
}

export interface Publication {
  readonly volume: PodVolume;
  readonly driverSpec: CSIDriverSpec | undefined;
  /** The result of attaching the volume, such as the path of its device. */
  readonly publishContext: Readonly<Record<string, string>> | undefined;
}

/** After these errors, the call may have taken effect or may still be running. */
const uncertain: readonly GrpcStatus[] = [
  'Canceled',
  'DeadlineExceeded',
  'Unavailable',
  'ResourceExhausted',
  'Aborted',
];

export async function stage(scope: CallScope, { volume, publishContext }: Publication): Promise<void> {
  const { driver, file } = scope;
  const { volumeHandle, volumeAttributes, nodeStageSecretRef } = volume.source;
  const secrets = await readSecret(scope.client, nodeStageSecretRef);
  const staging = file.state.staging ?? { path: volume.stagingPath, hasSucceeded: false };
  await file.update({ staging });
  const path = join(scope.rootDir, staging.path);
  await createUnlessMounted(path);
  try {
    await driver.client.call('NodeStageVolume', {
      volumeId: volumeHandle,
      publishContext,
      stagingTargetPath: publicStagingPath(scope),
      volumeCapability: capabilityOf(volume, driver.capabilities),
      secrets,
      volumeContext: volumeAttributes,
    });
  } catch (error) {
    if (!staging.hasSucceeded && (await hadNoEffect(error, path))) await forgetStaging(scope, path);
    throw error;
  }
  await file.update({ staging: { ...staging, hasSucceeded: true } });
}

export async function unstage(scope: CallScope): Promise<void> {
  const { staging, volumeHandle } = scope.file.state;
  if (staging === undefined) return;
  const request = { volumeId: volumeHandle, stagingTargetPath: publicStagingPath(scope) };
  // A volume that no longer exists needs no undoing. Its path is still checked for a mount.
  await scope.driver.client.call('NodeUnstageVolume', request).catch(ignoreNotFound);
  await forgetStaging(scope, join(scope.rootDir, staging.path));
}

export async function publish(scope: CallScope, publication: Publication, tokens: ServiceAccountTokens): Promise<void> {
  const { driver, file } = scope;
  const { volume, driverSpec, publishContext } = publication;
  const { uid: podUid = '' } = volume.pod.metadata;
  const inputs = await publishInputs(scope.client, tokens, volume, driverSpec);
  const hasSucceeded = file.target(volume.targetPath)?.hasSucceeded ?? false;
  await file.setTarget(volume.targetPath, { podUid, hasSucceeded });
  const path = join(scope.rootDir, volume.targetPath);
  const isNewMount = !hasSucceeded || !(await isMounted(path));
  // The driver creates the target itself.
  await mkdir(dirname(path), { recursive: true, mode: 0o750 });
  if (!volume.isBlock && !hasSucceeded) await writeVolumeData(dirname(path), volume);
  try {
    await driver.client.call('NodePublishVolume', {
      volumeId: volume.source.volumeHandle,
      publishContext,
      stagingTargetPath: publicStagingPath(scope),
      targetPath: join(scope.publicRootDir, volume.targetPath),
      volumeCapability: capabilityOf(volume, driver.capabilities),
      readonly: volume.isReadOnly,
      ...inputs,
    });
  } catch (error) {
    if (!hasSucceeded && (await hadNoEffect(error, path))) await forgetTarget(scope, volume.targetPath);
    throw error;
  }
  const { fsGroup, fsGroupChangePolicy } = volume.pod.spec.securityContext ?? {};
  if (isNewMount && fsGroup !== undefined && needsGroup(volume, driverSpec, driver.capabilities))
    await setVolumeGroup(path, fsGroup, fsGroupChangePolicy, scope.log);
  await file.setTarget(volume.targetPath, { podUid, hasSucceeded: true });
}

export async function unpublish(scope: CallScope, targetPath: string): Promise<void> {
  const request = { volumeId: scope.file.state.volumeHandle, targetPath: join(scope.publicRootDir, targetPath) };
  await scope.driver.client.call('NodeUnpublishVolume', request).catch(ignoreNotFound);
  await forgetTarget(scope, targetPath);
}

/** Returns the staging path for a call; undefined if the driver stages nothing. */
export function publicStagingPath({ file, publicRootDir }: CallScope): string | undefined {
  return file.state.staging && join(publicRootDir, file.state.staging.path);
}

/** Reports whether the driver has answered that the call has failed for good. */
export function isFinal(error: unknown): error is GrpcError {
  return error instanceof GrpcError && !uncertain.includes(error.status);
}

export async function isPlainDirectory(path: string): Promise<boolean> {
  return !(await isMounted(path)) && (await lstat(path).catch(ignoreMissing))?.isDirectory() === true;
}

/** A call without an effect is not undone, because a driver may refuse that for the same reason, such as a wrong id. */
async function hadNoEffect(error: unknown, path: string): Promise<boolean> {
  return isFinal(error) && (await mountsBelow(path)).length === 0;
}

/** A mount is not touched, because it may be broken, for example after its FUSE process has ended. */
async function createUnlessMounted(path: string): Promise<void> {
  if ((await mountsBelow(path)).length === 0) await mkdir(path, { recursive: true, mode: 0o750 });
}

/** Some drivers read this file of upstream's kubelet to find their volumes after a restart. */
function writeVolumeData(dir: string, { name, source, claimed }: PodVolume): Promise<void> {
  const volumeLifecycleMode = claimed === undefined ? 'Ephemeral' : 'Persistent';
  const data = { specVolID: name, volumeHandle: source.volumeHandle, driverName: source.driver, volumeLifecycleMode };
  return writeFile(join(dir, 'vol_data.json'), JSON.stringify(data));
}

async function forgetStaging({ file }: CallScope, path: string): Promise<void> {
  // The staging directory of a raw block volume has only the driver's notes, which upstream's kubelet deletes too.
  if (path.includes(`/${blockFolder}/`) && (await mountsBelow(path)).length === 0)
    await rm(path, { recursive: true, force: true });
  await removeMountPoint(path);
  await file.update({ staging: undefined });
}

async function forgetTarget({ file, rootDir }: CallScope, targetPath: string): Promise<void> {
  await removeMountPoint(join(rootDir, targetPath));
  await file.setTarget(targetPath, undefined);
}

/**
 * Removes what a driver has left at a path, and the parent directory if it is empty then. Nothing is deleted recursively,
 * because the files could be those of the volume.
 */
async function removeMountPoint(path: string): Promise<void> {
  if ((await mountsBelow(path)).length > 0)
    throw new Error(`the driver has reported success, but ${path} is still mounted`);
  const found = await lstat(path).catch(ignoreMissing);
  if (found !== undefined) await (found.isDirectory() ? rmdir(path) : unlink(path));
  await rmdir(dirname(path)).catch(
    (error: NodeJS.ErrnoException) => error.code === 'ENOTEMPTY' || ignoreMissing(error),
  );
}
