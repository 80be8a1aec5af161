import { existsSync } from 'node:fs';
import { stat, mkdir, realpath } from 'node:fs/promises';
import { localPath, volumeAnnotations, type PersistentVolume, type Volume } from '@wherry/api';
import { ignoreMissing } from '@wherry/basics';
import type { Logger } from '../logger.ts';
import { growFilesystem, mountDevice } from './disk/device-filesystem.ts';
import { isMounted } from './disk/mounts.ts';
import { VolumeError } from './disk/volume-error.ts';
import { setVolumeGroup } from './disk/volume-group.ts';
import { hostPathPlugin } from './host-path.ts';
import type { VolumePlugin, VolumeRequest } from './volume-plugin.ts';

interface LocalSource {
  readonly path: string;
  readonly claimed: PersistentVolume;
}

/**
 * A PersistentVolume in an existing directory or block device of this host. The file system of a device is mounted in
 * the directory of each of its pods, so the last pod's end frees the device without any record.
 */
export class LocalPlugin implements VolumePlugin<LocalSource> {
  readonly name = 'local-volume';
  readonly supportsBlock = true;
  /** The running calls of setUp(), with the uids of their pods. */
  readonly #running = new Map<Promise<string>, string | undefined>();
  /** The last mount of each device, by its number. Two pods must not both find it blank. */
  readonly #mounts = new Map<number, Promise<void>>();
  readonly #log: Logger | undefined;

  constructor(log?: Logger) {
    this.#log = log;
  }

  sourceOf(_: Volume, claimed?: PersistentVolume): LocalSource | undefined {
    return claimed?.spec.local && { path: claimed.spec.local.path, claimed };
  }

  setUp(source: LocalSource, request: VolumeRequest): Promise<string> {
    const result = this.#setUp(source, request);
    this.#running.set(result, request.pod.metadata.uid);
    return result.finally(() => this.#running.delete(result));
  }

  /** A device that is mounted while the pod's directory is being deleted would lose its files. */
  async tearDown(podUid: string): Promise<void> {
    await Promise.allSettled([...this.#running].filter(([, uid]) => uid === podUid).map(([result]) => result));
  }

  /** Directories and raw devices grow without the kubelet. */
  async expand({ path }: LocalSource, volumePath: string): Promise<void> {
    if (volumePath !== path) await growFilesystem(await realpath(path), volumePath);
  }

  async #setUp({ path, claimed }: LocalSource, request: VolumeRequest): Promise<string> {
    const { dir, records } = request;
    // The directory of a local-path volume is created and limited in the same way for both of its types.
    if (claimed.metadata.annotations?.[volumeAnnotations.provisionedBy] === localPath.provisioner)
      await hostPathPlugin.setUp({ path }, request);
    const found = await stat(path).catch(ignoreMissing);
    if (found === undefined) throw new VolumeError(`path "${path}" does not exist`);
    if (claimed.spec.volumeMode === 'Block') {
      if (found.isBlockDevice()) return path;
      throw new VolumeError(`path "${path}" is not a block device`);
    }
    if (found.isBlockDevice()) {
      const mounted = Promise.allSettled([this.#mounts.get(found.rdev)]).then(() =>
        mountOnce({ path, claimed }, request),
      );
      this.#mounts.set(found.rdev, mounted);
      await mounted;
      await setGroupOnce(dir, `${dir}.group`, request);
      return dir;
    }
    if (!found.isDirectory()) throw new VolumeError(`path "${path}" is not a directory or a block device`);
    // For pods that an older kubelet started, `dir` itself is the marker.
    if (!existsSync(dir)) await setGroupOnce(path, `${dir}.group`, request, this.#log);
    await records.write(claimed, path);
    return path;
  }
}

async function mountOnce({ path, claimed }: LocalSource, request: VolumeRequest): Promise<void> {
  const { dir } = request;
  if (await isMounted(dir)) return;
  const { local, mountOptions: options = [] } = claimed.spec;
  await mountDevice({
    device: await realpath(path),
    dir,
    fsType: local?.fsType,
    options,
    isReadOnly: isReadOnly(request),
  });
}

/** The group is set only before the first container of the pod starts. The empty folder `marker` records that. */
async function setGroupOnce(path: string, marker: string, request: VolumeRequest, log?: Logger): Promise<void> {
  const { fsGroup, fsGroupChangePolicy } = request.pod.spec.securityContext ?? {};
  if (fsGroup === undefined || isReadOnly(request) || existsSync(marker)) return;
  await setVolumeGroup(path, fsGroup, fsGroupChangePolicy, log);
  await mkdir(marker, { recursive: true });
}

function isReadOnly({ volume, claimed }: VolumeRequest): boolean {
  return volume.persistentVolumeClaim?.readOnly === true || claimed?.spec.mountOptions?.includes('ro') === true;
}
