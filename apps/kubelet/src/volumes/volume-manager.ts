import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  volumeAnnotations,
  volumeClaimNameOf,
  type Container,
  type PersistentVolume,
  type Pod,
  type Volume,
  type VolumeMount,
} from '@wherry/api';
import { expandVariables, findMissingVariables, processBudget } from '../env/expand.ts';
import type { FieldContext } from '../env/field-ref.ts';
import type { ContainerMount } from '../runtime/container-config.ts';
import type { SizeBudget } from '../size-budget.ts';
import { configMapPlugin } from './config-map.ts';
import { mountsBelow, unmount } from './disk/mounts.ts';
import { PodPaths } from './disk/pod-paths.ts';
import { bindSubPath, checkSubPath } from './disk/sub-path.ts';
import { VolumeError } from './disk/volume-error.ts';
import { VolumeRecords } from './disk/volume-records.ts';
import { downwardApiPlugin } from './downward-api.ts';
import { emptyDirPlugin } from './empty-dir.ts';
import { createMissingHostPath, hostPathPlugin } from './host-path.ts';
import { localPlugin } from './local.ts';
import { nfsPlugin } from './nfs.ts';
import type { PersistentVolumeLookup } from './objects/claim-resolver.ts';
import { projectedPlugin } from './projected.ts';
import { secretPlugin } from './secret.ts';
import { volumeFilesBudget } from './volume-files.ts';
import type { VolumePlugin, VolumeObjects, VolumeInputs } from './volume-plugin.ts';

const plugins: readonly VolumePlugin[] = [
  emptyDirPlugin,
  hostPathPlugin,
  localPlugin,
  nfsPlugin,
  configMapPlugin,
  secretPlugin,
  downwardApiPlugin,
  projectedPlugin,
];

/** Thrown if a volume could not be set up. The message is upstream's. */
export class VolumeSetupError extends Error {
  constructor(volume: string, cause: unknown) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    super(`MountVolume.SetUp failed for volume "${volume}" : ${reason}`, { cause });
  }
}

/** Functions that return the API objects to which a pod's volumes refer. */
export interface VolumeSources extends VolumeObjects {
  readonly persistentVolume: PersistentVolumeLookup;
}

/** The image of a volume of type image. */
export interface VolumeImage {
  readonly id: string;
  /** Directory with the files of the image; undefined if the runtime mounts the image itself. */
  readonly path: string | undefined;
}

export type VolumeObserver = (kind: string, seconds: number, hasFailed: boolean) => void;

/** Creates the volumes of pods as directories on this host. */
export class VolumeManager {
  readonly #rootDir: string;
  readonly #records: VolumeRecords;
  readonly #mounted: VolumeObserver;
  /** Paths of the volumes of each pod, by uid and by name of the volume. */
  readonly #paths = new Map<string, ReadonlyMap<string, string>>();
  /** Names of the volumes of each pod that are a hostPath without a type, by uid. */
  readonly #untyped = new Map<string, ReadonlySet<string>>();

  /** @param mounted called after each attempt to set up a volume */
  constructor(rootDir: string, mounted: VolumeObserver = () => undefined) {
    this.#rootDir = rootDir;
    this.#mounted = mounted;
    this.#records = new VolumeRecords(rootDir);
  }

  dirs(pod: Pod): PodPaths {
    return new PodPaths(this.#rootDir, pod.metadata.uid ?? '');
  }

  /** Returns the uids of all pods that have a directory on this node. */
  async podUids(): Promise<string[]> {
    const dir = join(this.#rootDir, 'pods');
    await mkdir(dir, { recursive: true, mode: 0o750 });
    return readdir(dir);
  }

  /**
   * Creates or updates the volumes of a pod, except image volumes. Returns their paths on the host by name.
   * @throws {VolumeSetupError} if a volume cannot be set up
   */
  async setUp(pod: Pod, objects: VolumeSources, context: FieldContext): Promise<Map<string, string>> {
    const paths = new Map<string, string>();
    const inputs = { pod, objects, context, budget: volumeFilesBudget() };
    await mkdir(this.dirs(pod).root, { recursive: true, mode: 0o750 });
    await Promise.all(
      (pod.spec.volumes ?? []).map(async (volume) => {
        // Image volumes are mounted separately, because their images must first be pulled.
        if (volume.image) return;
        const beganMs = performance.now();
        const observe = (hasFailed: boolean): void =>
          this.#mounted(volumePluginName(pod, volume), (performance.now() - beganMs) / 1000, hasFailed);
        try {
          paths.set(volume.name, await this.#setUpVolume(inputs, volume, claimedVolume(pod, volume, objects)));
          observe(false);
        } catch (error) {
          observe(true);
          throw new VolumeSetupError(volume.name, error);
        }
      }),
    );
    this.#paths.set(pod.metadata.uid ?? '', paths);
    const untyped = (pod.spec.volumes ?? []).filter((volume) => isUntypedHostPath(pod, volume, objects));
    this.#untyped.set(pod.metadata.uid ?? '', new Set(untyped.map(({ name }) => name)));
    return paths;
  }

  /** Returns the paths of the pod's volumes by name, after they were set up. */
  pathsOf(podUid: string): ReadonlyMap<string, string> {
    return this.#paths.get(podUid) ?? new Map();
  }

  #setUpVolume(inputs: VolumeInputs, volume: Volume, claimed: PersistentVolume | undefined): Promise<string> {
    const plugin = findPlugin(volume, claimed);
    if (claimed?.spec.volumeMode === 'Block') throw new VolumeError('volumes of volumeMode Block are not supported');
    if (plugin === undefined) throw unsupportedError(claimed);
    const dir = this.dirs(inputs.pod).volume(plugin.name, volume.name);
    return plugin.setUp(plugin.sourceOf(volume, claimed), { ...inputs, volume, claimed, dir, records: this.#records });
  }

  /** Returns the volume mounts of one container. A symbolic link in a subPath cannot lead out of its volume. */
  async mounts(
    pod: Pod,
    container: Container,
    paths: ReadonlyMap<string, string>,
    env: ReadonlyMap<string, string>,
    images: ReadonlyMap<string, VolumeImage>,
  ): Promise<ContainerMount[]> {
    const mounts: ContainerMount[] = [];
    const budget = processBudget('the subpaths');
    for (const [index, mount] of (container.volumeMounts ?? []).entries()) {
      const subPath = mount.subPathExpr === undefined ? mount.subPath : expandPath(mount.subPathExpr, env, budget);
      const image = images.get(mount.name);
      if (image !== undefined && image.path === undefined) {
        try {
          checkSubPath(subPath ?? '');
        } catch (error) {
          throw subPathError(error, mount, container.name);
        }
        mounts.push({ source: image.id, imageSubPath: subPath ?? '', target: mount.mountPath, readOnly: true });
        continue;
      }
      const volume = image?.path ?? paths.get(mount.name);
      if (volume === undefined) throw new VolumeError(`no volume named ${mount.name}`);
      if (!subPath && this.#untyped.get(pod.metadata.uid ?? '')?.has(mount.name)) await createMissingHostPath(volume);
      const mountPoint = `${this.dirs(pod).root}/volume-subpaths/${mount.name}/${container.name}/${index}`;
      const source = subPath
        ? await bindSubPath(volume, subPath, mountPoint, { create: image === undefined }).catch((error: unknown) => {
            throw subPathError(error, mount, container.name);
          })
        : volume;
      mounts.push({
        source,
        target: mount.mountPath,
        readOnly: mount.readOnly === true || isReadOnly(pod, mount.name),
        propagation: propagationOf(mount.mountPropagation),
      });
    }
    return mounts;
  }

  /** Removes the volumes of a pod that has ended. Only the termination messages of its containers stay. */
  async release(podUid: string): Promise<void> {
    this.#paths.delete(podUid);
    this.#untyped.delete(podUid);
    const { root } = new PodPaths(this.#rootDir, podUid);
    await removeTree(`${root}/volume-subpaths`);
    await removeTree(`${root}/volumes`);
  }

  /** Unmounts all volumes of a pod and removes its directory. */
  async remove(podUid: string): Promise<void> {
    this.#paths.delete(podUid);
    this.#untyped.delete(podUid);
    await removeTree(new PodPaths(this.#rootDir, podUid).root);
  }
}

async function removeTree(root: string): Promise<void> {
  for (const point of await mountsBelow(root)) await unmount(point);
  // If a volume is still mounted, deleting the directory would delete files of the host or of a file server.
  if ((await mountsBelow(root)).length > 0) throw new Error(`volumes below ${root} are still mounted`);
  await rm(root, { recursive: true, force: true });
}

function findPlugin(volume: Volume, claimed?: PersistentVolume): VolumePlugin | undefined {
  return plugins.find((plugin) => plugin.sourceOf(volume, claimed) !== undefined);
}

function claimedVolume(pod: Pod, volume: Volume, objects: VolumeSources): PersistentVolume | undefined {
  return volumeClaimNameOf(pod, volume) === undefined ? undefined : objects.persistentVolume(volume.name);
}

const commonFields = new Set([
  'accessModes',
  'capacity',
  'claimRef',
  'mountOptions',
  'nodeAffinity',
  'persistentVolumeReclaimPolicy',
  'storageClassName',
  'volumeAttributesClassName',
  'volumeMode',
]);

function unsupportedError(claimed: PersistentVolume | undefined): VolumeError {
  if (claimed === undefined) return new VolumeError('this kind of volume is not supported');
  const type = Object.keys(claimed.spec).find((field) => !commonFields.has(field)) ?? 'unknown';
  return new VolumeError(`no volume plugin matched: type ${type} is not supported`);
}

function isUntypedHostPath(pod: Pod, volume: Volume, objects: VolumeSources): boolean {
  const found = claimedVolume(pod, volume, objects);
  // An empty directory must never replace the lost data of a provisioned volume.
  if (found?.metadata.annotations?.[volumeAnnotations.provisionedBy] !== undefined) return false;
  const { hostPath } = found?.spec ?? volume;
  return hostPath !== undefined && !hostPath.type;
}

/** Returns the name of upstream's volume plugin for a volume, for metrics. */
export function volumePluginName(pod: Pod, volume: Volume): string {
  return (volumeClaimNameOf(pod, volume) === undefined ? (findPlugin(volume) ?? projectedPlugin) : localPlugin).name;
}

/** Reports whether containers must not write to a volume, whatever their mounts specify. */
function isReadOnly(pod: Pod, name: string): boolean {
  const volume = pod.spec.volumes?.find((candidate) => candidate.name === name) ?? { name };
  if (volume.image !== undefined || volume.persistentVolumeClaim?.readOnly === true) return true;
  const plugin = findPlugin(volume);
  return plugin?.isReadOnly?.(plugin.sourceOf(volume)) ?? false;
}

/**
 * Returns the error for a failed subPath. The details are only in the log, because they describe files of the host. A
 * subPathExpr has no details at all, because its path can contain the value of a Secret.
 */
function subPathError(error: unknown, { name, subPathExpr }: VolumeMount, container: string): unknown {
  const message = `failed to prepare subPath for volumeMount "${name}" of container "${container}"`;
  if (!subPathExpr) return error instanceof VolumeError ? new VolumeError(message, { cause: error }) : error;
  const { code } = error as NodeJS.ErrnoException;
  return new VolumeError(code === undefined ? message : `${message}: ${code}`);
}

function expandPath(path: string, env: ReadonlyMap<string, string>, budget: SizeBudget): string {
  const missing = findMissingVariables(path, env);
  if (missing.length > 0) throw new VolumeError(`missing value for ${missing.join(', ')}`);
  return expandVariables(path, env, budget);
}

function propagationOf(mode: string | undefined): ContainerMount['propagation'] {
  if (mode === 'Bidirectional') return 'rshared';
  return mode === 'HostToContainer' ? 'rslave' : undefined;
}
