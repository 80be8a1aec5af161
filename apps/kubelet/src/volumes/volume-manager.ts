import { existsSync } from 'node:fs';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  localPath,
  volumeAnnotations,
  volumeClaimNameOf,
  type Container,
  type PersistentVolume,
  type Pod,
  type Volume,
  type VolumeMount,
} from '@wherry/api';
import type { Logger } from '../logger.ts';
import { allContainers } from '../pod/state/pod-properties.ts';
import { expandVariables, findMissingVariables, processBudget } from '../env/expand.ts';
import type { FieldContext } from '../env/field-ref.ts';
import type { ContainerDevice, ContainerMount } from '../runtime/container-config.ts';
import type { SizeBudget } from '../size-budget.ts';
import { linkClaimedVolume } from './claim-links.ts';
import { configMapPlugin } from './config-map.ts';
import { mountsBelow, unmount } from './disk/mounts.ts';
import { PodPaths } from './disk/pod-paths.ts';
import { labelSharedVolume } from './disk/selinux-labels.ts';
import { bindSubPath, checkSubPath } from './disk/sub-path.ts';
import {
  noBlockModeMessage,
  noPluginMessage,
  VolumeError,
  VolumePendingError,
  VolumeSetupError,
} from './disk/volume-error.ts';
import { VolumeRecords } from './disk/volume-records.ts';
import { downwardApiPlugin } from './downward-api.ts';
import { emptyDirPlugin } from './empty-dir.ts';
import { createMissingHostPath, hostPathPlugin } from './host-path.ts';
import { LocalPlugin } from './local.ts';
import { nestedMountPoints } from './nested-mounts.ts';
import { NfsPlugin } from './nfs/nfs-plugin.ts';
import { bindNfsSubPath } from './nfs/sub-path.ts';
import type { PersistentVolumeLookup } from './objects/claim-resolver.ts';
import { projectedPlugin } from './projected.ts';
import { secretPlugin } from './secret.ts';
import { volumeFilesBudget } from './volume-files.ts';
import type { VolumePlugin, VolumeObjects, VolumeInputs } from './volume-plugin.ts';

/** The plugins whose files belong to one pod. */
const privatePlugins: readonly VolumePlugin[] = [
  emptyDirPlugin,
  configMapPlugin,
  secretPlugin,
  downwardApiPlugin,
  projectedPlugin,
];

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

/** `totalSeconds` is given for the first success of a volume, and includes all attempts and waits before it. */
export type VolumeObserver = (kind: string, seconds: number, hasFailed: boolean, totalSeconds?: number) => void;

/** A volume of a pod that has been set up. */
export interface ReadyVolume {
  readonly path: string;
  readonly plugin: VolumePlugin;
  readonly claimed?: PersistentVolume | undefined;
  readonly isBlock: boolean;
  readonly isUntypedHostPath: boolean;
}

/** Creates the volumes of pods as directories on this host. */
export class VolumeManager {
  readonly #rootDir: string;
  readonly #records: VolumeRecords;
  readonly #mounted: VolumeObserver;
  readonly #local: LocalPlugin;
  readonly #nfs: NfsPlugin;
  readonly #log: Logger | undefined;
  readonly #plugins: readonly VolumePlugin[];
  /** The volumes of each pod, by uid and by name of the volume. */
  readonly #pods = new Map<string, Map<string, ReadyVolume>>();
  /** The time of the first call of `setUp`, for each value of `#pods`. */
  readonly #firstAttemptsMs = new WeakMap<object, number>();

  /** @param mounted called after each attempt to set up a volume */
  constructor(
    rootDir: string,
    mounted: VolumeObserver = () => undefined,
    otherPlugins: readonly VolumePlugin[] = [],
    log?: Logger,
  ) {
    this.#local = new LocalPlugin(log);
    this.#nfs = new NfsPlugin(rootDir);
    this.#plugins = [...privatePlugins, hostPathPlugin, this.#nfs, this.#local, ...otherPlugins];
    this.#log = log;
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
    const ofPlugins = await Promise.all(this.#plugins.map(async (plugin) => (await plugin.podUids?.()) ?? []));
    return [...(await readdir(dir)), ...ofPlugins.flat()];
  }

  /**
   * Creates or updates the volumes of a pod, except image volumes. Returns their paths on the host by name.
   * @throws {VolumeSetupError} if a volume cannot be set up
   * @throws {VolumePendingError} while a volume is set up in the background
   */
  async setUp(pod: Pod, objects: VolumeSources, context: FieldContext): Promise<Map<string, string>> {
    const { uid = '' } = pod.metadata;
    const ready = this.#pods.get(uid) ?? new Map<string, ReadyVolume>();
    this.#pods.set(uid, ready);
    const firstAttemptMs = this.#firstAttemptsMs.get(ready) ?? performance.now();
    this.#firstAttemptsMs.set(ready, firstAttemptMs);
    const inputs = {
      pod,
      objects,
      context,
      budget: volumeFilesBudget(),
      mountPoints: nestedMountPoints(allContainers(pod)),
    };
    await mkdir(this.dirs(pod).root, { recursive: true, mode: 0o750 });
    // Nobody would tear down the volumes of a pod that has ended in the meantime.
    if (this.#pods.get(uid) !== ready) return new Map();
    const attempts = (pod.spec.volumes ?? []).map(async (volume) => {
      // Image volumes are mounted separately, because their images must first be pulled.
      if (volume.image) return;
      const beganMs = performance.now();
      const isNew = !ready.has(volume.name);
      const observe = (hasFailed: boolean): void => {
        const nowMs = performance.now();
        const totalSeconds = isNew && !hasFailed ? (nowMs - firstAttemptMs) / 1000 : undefined;
        this.#mounted(this.pluginName(pod, volume), (nowMs - beganMs) / 1000, hasFailed, totalSeconds);
      };
      try {
        ready.set(volume.name, await this.#setUpVolume(inputs, volume, claimedVolume(pod, volume, objects)));
        observe(false);
      } catch (error) {
        if (error instanceof VolumePendingError) throw error;
        observe(true);
        throw new VolumeSetupError(volume.name, error);
      }
    });
    // After a failure, the next call can come at once. It must not meet the mounts and writes of this one.
    try {
      await Promise.all(attempts);
    } finally {
      await Promise.allSettled(attempts);
    }
    return new Map([...ready].map(([name, { path }]) => [name, path]));
  }

  /** Returns the volumes of a pod that have been set up, by name. */
  readyVolumes(podUid: string | undefined): ReadonlyMap<string, ReadyVolume> {
    return this.#pods.get(podUid ?? '') ?? new Map();
  }

  /** Returns the name of upstream's volume plugin for a volume, for metrics. */
  pluginName(pod: Pod, volume: Volume): string {
    const known = this.readyVolumes(pod.metadata.uid).get(volume.name)?.plugin ?? this.#findPlugin(volume);
    return (known ?? (volumeClaimNameOf(pod, volume) === undefined ? projectedPlugin : this.#local)).name;
  }

  #findPlugin(volume: Volume, claimed?: PersistentVolume): VolumePlugin | undefined {
    return this.#plugins.find((plugin) => plugin.sourceOf(volume, claimed) !== undefined);
  }

  async #setUpVolume(
    inputs: VolumeInputs,
    volume: Volume,
    claimed: PersistentVolume | undefined,
  ): Promise<ReadyVolume> {
    const plugin = this.#findPlugin(volume, claimed);
    if (plugin === undefined) throw unsupportedError(claimed?.spec ?? volume);
    const isBlock = claimed?.spec.volumeMode === 'Block';
    if (isBlock && !plugin.supportsBlock) throw new VolumeError(noBlockModeMessage(plugin.name));
    if (claimed !== undefined) checkVolumeMode(inputs.pod, volume.name, isBlock);
    const source = plugin.sourceOf(volume, claimed);
    const dir = this.dirs(inputs.pod).volume(plugin.name, volume.name);
    const path = await plugin.setUp(source, { ...inputs, volume, claimed, dir, records: this.#records });
    if (claimed !== undefined && !isBlock && (plugin === this.#local || plugin === this.#nfs))
      await linkClaimedVolume(this.dirs(inputs.pod), claimed.metadata.name, path);
    return { path, plugin, claimed, isBlock, isUntypedHostPath: isUntypedHostPath(volume, claimed) };
  }

  /** Reports whether containers must not write to a volume, whatever their mounts specify. */
  #isReadOnly(pod: Pod, name: string): boolean {
    const volume = pod.spec.volumes?.find((candidate) => candidate.name === name) ?? { name };
    if (volume.image !== undefined || volume.persistentVolumeClaim?.readOnly === true) return true;
    const plugin = this.#findPlugin(volume);
    return plugin?.isReadOnly?.(plugin.sourceOf(volume)) ?? false;
  }

  /** Returns the raw block volumes of one container. */
  devices(pod: Pod, { volumeDevices = [] }: Container): ContainerDevice[] {
    return volumeDevices.map(({ name, devicePath }) => {
      const volume = this.readyVolumes(pod.metadata.uid).get(name);
      if (!volume?.isBlock) throw new VolumeError(`cannot find volume "${name}" to pass into container`);
      return {
        hostPath: volume.path,
        containerPath: devicePath,
        permissions: this.#isReadOnly(pod, name) ? 'r' : 'mrw',
      };
    });
  }

  /** Returns the volume mounts of one container. A symbolic link in a subPath cannot lead out of its volume. */
  async mounts(
    pod: Pod,
    container: Container,
    paths: ReadonlyMap<string, string>,
    env: ReadonlyMap<string, string>,
    images: ReadonlyMap<string, VolumeImage>,
  ): Promise<ContainerMount[]> {
    await this.#labelLocalPathVolumes(pod, container);
    await this.#checkNfsServers(pod, container);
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
      const ready = this.readyVolumes(pod.metadata.uid).get(mount.name);
      if (!subPath && ready?.isUntypedHostPath) await createMissingHostPath(volume);
      const mountPoint = `${this.dirs(pod).root}/volume-subpaths/${mount.name}/${container.name}/${index}`;
      const bind = ready?.plugin === this.#nfs ? bindNfsSubPath : bindSubPath;
      const source = subPath
        ? await bind(volume, subPath, mountPoint, { create: image === undefined }).catch((error: unknown) => {
            throw subPathError(error, mount, container.name);
          })
        : volume;
      mounts.push({
        source,
        target: mount.mountPath,
        readOnly: mount.readOnly === true || this.#isReadOnly(pod, mount.name),
        propagation: propagationOf(mount.mountPropagation),
        relabel: ready && privatePlugins.includes(ready.plugin),
      });
    }
    return mounts;
  }

  async #checkNfsServers(pod: Pod, { volumeMounts = [] }: Container): Promise<void> {
    for (const [name, { path, plugin }] of this.readyVolumes(pod.metadata.uid)) {
      if (plugin !== this.#nfs || !volumeMounts.some((mount) => mount.name === name)) continue;
      await this.#nfs.checkServer(path).catch((error: unknown) => {
        throw new VolumeSetupError(name, error);
      });
    }
  }

  /** Other persistent volumes and paths of the host keep the labels that their owner gave them. */
  async #labelLocalPathVolumes(pod: Pod, { volumeMounts = [] }: Container): Promise<void> {
    for (const [name, { path, claimed }] of this.readyVolumes(pod.metadata.uid)) {
      const isLocalPath = claimed?.metadata.annotations?.[volumeAnnotations.provisionedBy] === localPath.provisioner;
      if (isLocalPath && volumeMounts.some((mount) => mount.name === name)) await labelSharedVolume(path, this.#log);
    }
  }

  /** Removes the volumes of a pod that has ended. Only the termination messages of its containers stay. */
  async release(podUid: string): Promise<void> {
    this.#pods.delete(podUid);
    const paths = new PodPaths(this.#rootDir, podUid);
    // The mount of a subPath would keep its volume busy.
    await this.#nfs.unmountSubPaths(podUid);
    await removeTree(`${paths.root}/volume-subpaths`);
    // These come first, so that an eviction frees space even if a driver hangs or cannot work on the full disk.
    for (const plugin of this.#plugins) if (!plugin.tearDown) await removeTree(paths.volume(plugin.name, ''));
    for (const plugin of this.#plugins) await plugin.tearDown?.(podUid);
    await removeTree(`${paths.root}/volumes`);
  }

  /** Unmounts all volumes of a pod and removes its directory. */
  async remove(podUid: string): Promise<void> {
    await this.release(podUid);
    await removeTree(new PodPaths(this.#rootDir, podUid).root);
  }
}

async function removeTree(root: string): Promise<void> {
  if (!existsSync(root)) return;
  for (const point of await mountsBelow(root)) await unmount(point);
  // If a volume is still mounted, deleting the directory would delete files of the host or of a file server.
  if ((await mountsBelow(root)).length > 0) throw new Error(`volumes below ${root} are still mounted`);
  await rm(root, { recursive: true, force: true });
}

function checkVolumeMode(pod: Pod, volume: string, isBlock: boolean): void {
  const [mode, wrongField] = isBlock
    ? (['Block', 'volumeMounts'] as const)
    : (['Filesystem', 'volumeDevices'] as const);
  if (allContainers(pod).some((container) => container[wrongField]?.some(({ name }) => name === volume)))
    throw new VolumeError(`volume ${volume} has volumeMode ${mode}, but is specified in ${wrongField}`);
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

function unsupportedError(source: Volume | PersistentVolume['spec']): VolumeError {
  const type = Object.keys(source).find((field) => field !== 'name' && !commonFields.has(field)) ?? 'unknown';
  return new VolumeError(noPluginMessage(type));
}

function isUntypedHostPath(volume: Volume, claimed: PersistentVolume | undefined): boolean {
  // An empty directory must never replace the lost data of a provisioned volume.
  if (claimed?.metadata.annotations?.[volumeAnnotations.provisionedBy] !== undefined) return false;
  const { hostPath } = claimed?.spec ?? volume;
  return hostPath !== undefined && !hostPath.type;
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
