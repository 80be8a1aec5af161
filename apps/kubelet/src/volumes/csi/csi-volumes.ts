import { join, relative } from 'node:path';
import { uniqueVolumeName, type Node } from '@wherry/api';
import { pause } from '@wherry/basics';
import type { Plugin } from '../../plugins/plugin-handler.ts';
import type { CsiOptions } from '../csi-options.ts';
import { VolumeError, VolumePendingError } from '../disk/volume-error.ts';
import { ServiceAccountTokens } from '../objects/tokens.ts';
import type { VolumeRequest, VolumeUsage } from '../volume-plugin.ts';
import { Drivers } from './drivers.ts';
import { readOrRebuildStates } from './lost-states.ts';
import { describeVolume } from './pod-volume.ts';
import { StateFile } from './state-file.ts';
import { UsageCache } from './usage-cache.ts';
import { VolumeWorker, type WorkerParts } from './volume-worker.ts';
import { VolumesInUse } from './volumes-in-use.ts';

/** Time for which the worker of a pod waits for a new volume. After that it is free, and is woken when the volume is ready. */
const firstWaitMs = 5_000;
/** Time for running drivers to register again, after the kubelet has reached the apiserver. */
const startMs = 5_000;

/** The CSI volumes and drivers of this node. Each volume has a worker, which is independent of the workers of pods. */
export class CsiVolumes {
  readonly #parts: WorkerParts;
  readonly #workers = new Map<string, VolumeWorker>();
  readonly #usage: UsageCache;
  #nodeUid: string | undefined;
  #startedAtMs = Number.POSITIVE_INFINITY;

  static async open(options: CsiOptions): Promise<CsiVolumes> {
    const volumes = new CsiVolumes(options);
    for (const file of await readOrRebuildStates(options.rootDir, options.log)) volumes.#addWorker(file);
    return volumes;
  }

  private constructor(options: CsiOptions) {
    const { client, log } = options;
    const inUse = new VolumesInUse({
      client,
      log,
      inUse: () => [...this.#workers.values()].filter((worker) => worker.needsAttachment).map(({ name }) => name),
      changed: () => this.#workers.forEach((worker) => worker.attachmentsChanged()),
    });
    // A token is renewed when its volume is published again.
    const tokens = new ServiceAccountTokens(client, log, () => undefined);
    const isStarting = (): boolean => performance.now() < this.#startedAtMs + startMs;
    this.#parts = { ...options, drivers: new Drivers(options), inUse, tokens, isStarting };
    this.#usage = new UsageCache(this.#parts);
  }

  async register(plugin: Plugin, gone: AbortSignal): Promise<void> {
    await this.#parts.drivers.register(plugin, gone);
    for (const worker of this.#workers.values()) if (worker.driver === plugin.name) worker.driverRegistered();
  }

  followNode(node: Node): void {
    this.#startedAtMs = Math.min(this.#startedAtMs, performance.now());
    if (node.metadata.uid !== this.#nodeUid) this.#parts.drivers.rewrite();
    this.#nodeUid = node.metadata.uid;
    this.#parts.inUse.follow(node);
  }

  /** @throws {VolumePendingError} until the volume is published */
  async setUp({ pod, volume: podVolume, claimed }: VolumeRequest): Promise<string> {
    const volume = describeVolume(pod, podVolume, claimed);
    if (volume === undefined) throw new VolumeError('the volume has no CSI source');
    const { driver, volumeHandle } = volume.source;
    const name = uniqueVolumeName(volume.source);
    if ((this.#workerAt(volume.targetPath)?.name ?? name) !== name)
      throw new VolumeError(`the pod has another CSI volume with the name ${volume.name}`);
    const worker =
      this.#workers.get(name) ??
      this.#addWorker(new StateFile(this.#parts.rootDir, { driver, volumeHandle, targets: [] }));
    const known = worker.user(volume.targetPath);
    const user = known ?? worker.add(volume);
    if (known?.isReady) worker.refresh(volume.targetPath);
    if (known === undefined) {
      const attempted = new AbortController();
      void user.attempted.promise.then(() => attempted.abort());
      await pause(firstWaitMs, attempted.signal);
    }
    if (!user.isReady) throw new VolumePendingError(() => user.isReady);
    return join(this.#parts.rootDir, volume.targetPath);
  }

  async tearDown(podUid: string): Promise<void> {
    const removals = [...this.#workers.values()].flatMap((worker) =>
      [...worker.targets].filter(([, uid]) => uid === podUid).map(([path]) => worker.remove(path)),
    );
    await Promise.all(removals);
    this.#parts.tokens.forget(podUid);
  }

  /** Reports whether a registered driver has yet to unpublish a volume of these pods, or to unstage an unused one. */
  hasPendingUnmounts(podUids: ReadonlySet<string>): boolean {
    return this.#workers.values().some(({ driver, targets }) => {
      if (this.#parts.drivers.find(driver) === undefined) return false;
      return targets.size === 0 || targets.values().some((uid) => podUids.has(uid));
    });
  }

  podUids(): string[] {
    return [...this.#workers.values()].flatMap((worker) => [...worker.targets.values()]);
  }

  async usage(path: string): Promise<VolumeUsage | undefined> {
    const targetPath = relative(this.#parts.rootDir, path);
    const volume = this.#workerAt(targetPath)?.user(targetPath)?.volume;
    return volume && (await this.#usage.read(volume));
  }

  #workerAt(targetPath: string): VolumeWorker | undefined {
    return this.#workers.values().find((worker) => worker.targets.has(targetPath));
  }

  #addWorker(file: StateFile): VolumeWorker {
    const worker: VolumeWorker = new VolumeWorker(this.#parts, file, () => {
      this.#workers.delete(worker.name);
      this.#parts.inUse.update();
    });
    this.#workers.set(worker.name, worker);
    return worker;
  }
}
