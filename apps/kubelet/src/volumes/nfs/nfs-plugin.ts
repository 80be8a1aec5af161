import { basename } from 'node:path';
import { isSharedVolume, localPath, nfsFailureOf, type PersistentVolume, type Volume } from '@wherry/api';
import { isMounted } from '../disk/mounts.ts';
import { PodPaths } from '../disk/pod-paths.ts';
import { VolumeError } from '../disk/volume-error.ts';
import type { VolumePlugin, VolumeRequest } from '../volume-plugin.ts';
import { detachBelow, mountNfs, mountPointsIn, removeMountPoint, type NfsSource } from './mount.ts';
import { askServer, outputOf } from './run-on-nfs.ts';
import { createSharedFolder } from './shared-folder.ts';

interface MountFailure {
  readonly error: unknown;
  readonly sinceMs: number;
  readonly retryAtMs: number;
}

const maxRetryDelayMs = 60_000;

/** Provides the volumes of type nfs, which include shared volumes. Only child processes access their files. */
export class NfsPlugin implements VolumePlugin<NfsSource> {
  readonly name = 'nfs';
  readonly #rootDir: string;
  /** The running mounts by directory. A pod tries all its volumes again as soon as one of them has failed. */
  readonly #mounting = new Map<string, Promise<void>>();
  readonly #failures = new Map<string, MountFailure>();

  constructor(rootDir: string) {
    this.#rootDir = rootDir;
  }

  sourceOf(volume: Volume, claimed?: PersistentVolume): NfsSource | undefined {
    return (claimed?.spec ?? volume).nfs;
  }

  isReadOnly({ readOnly }: NfsSource): boolean {
    return readOnly === true;
  }

  async setUp(source: NfsSource, { dir, claimed }: VolumeRequest): Promise<string> {
    const mounting =
      this.#mounting.get(dir) ?? this.#mount(source, dir, claimed).finally(() => this.#mounting.delete(dir));
    this.#mounting.set(dir, mounting);
    await mounting;
    return dir;
  }

  /**
   * Call this before a container with the volume is created. The runtime would wait for the server without a limit.
   * @throws {VolumeError} if the server is away
   */
  async checkServer(dir: string): Promise<void> {
    outputOf(await askServer(dir), 'the NFS volume is not available');
  }

  /** Keeps the kubelet from measuring the path itself. */
  usage(): Promise<undefined> {
    return Promise.resolve(undefined);
  }

  async unmountSubPaths(podUid: string): Promise<void> {
    const paths = new PodPaths(this.#rootDir, podUid);
    for (const dir of await mountPointsIn(paths.volume(this.name, '')))
      await detachBelow(`${paths.root}/volume-subpaths/${basename(dir)}`);
  }

  async tearDown(podUid: string): Promise<void> {
    const folder = new PodPaths(this.#rootDir, podUid).volume(this.name, '');
    const running = [...this.#mounting].filter(([dir]) => dir.startsWith(`${folder}/`));
    await Promise.allSettled(running.map(([, mounting]) => mounting));
    for (const dir of await mountPointsIn(folder)) await removeMountPoint(dir);
    for (const dir of this.#failures.keys()) if (dir.startsWith(`${folder}/`)) this.#failures.delete(dir);
  }

  /** A waiting pod asks every two seconds, and an attempt runs several programs. So the delay grows while they fail. */
  async #mount(source: NfsSource, dir: string, claimed: PersistentVolume | undefined): Promise<void> {
    const last = this.#failures.get(dir);
    if (last !== undefined && performance.now() < last.retryAtMs) throw last.error;
    try {
      await mountVolume(source, dir, claimed);
      this.#failures.delete(dir);
    } catch (error) {
      const nowMs = performance.now();
      const sinceMs = last?.sinceMs ?? nowMs;
      this.#failures.set(dir, { error, sinceMs, retryAtMs: nowMs + Math.min(nowMs - sinceMs, maxRetryDelayMs) });
      throw error;
    }
  }
}

async function mountVolume(source: NfsSource, dir: string, claimed: PersistentVolume | undefined): Promise<void> {
  if (await isMounted(dir)) return;
  if (claimed !== undefined && isSharedVolume(claimed)) await mountSharedVolume(source, dir, claimed);
  else await mountNfs(source, dir, claimed?.spec.mountOptions ?? []);
}

/** A used volume gets no new folder, because its pods would start without their data. */
async function mountSharedVolume(source: NfsSource, dir: string, { metadata, spec }: PersistentVolume): Promise<void> {
  const { mountOptions = [], claimRef } = spec;
  const claim = `${claimRef?.namespace}/${claimRef?.name}`;
  const isNew = metadata.annotations?.[localPath.usedAnnotation] === 'false';
  // The name of a volume has no dot, so no container can mount the whole export.
  if (isNew) await createSharedFolder({ ...source, mountOptions }, claim, `${dir}.export`);
  await mountNfs(source, dir, mountOptions).catch((error: Error) => {
    if (isNew || nfsFailureOf(error.message) !== 'no-folder') throw error;
    const advice =
      'export its folder to this node or restore it, or delete the claim and the pod to get an empty volume';
    throw new VolumeError(`the volume was in use, so it is not created again: ${advice}: ${error.message}`);
  });
}
