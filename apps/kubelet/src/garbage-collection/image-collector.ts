import type { EventRecorder } from '@wherry/client';
import { nodeReference } from '../events.ts';
import type { Logger } from '../logger.ts';
import type { ImageService } from '../runtime/image-service.ts';
import type { FilesystemUsage } from '../stats/filesystem.ts';
import type { PulledImages } from './pulled-images.ts';
import { bytesToFree, unusedImages, usedPercent, type ImageRemovalPolicy, type UnusedImage } from './unused-images.ts';

/** Interval between collections of images, as in upstream. */
export const imageCollectionPeriodMs = 300_000;

export type ImageRemovalReason = 'age' | 'space';

export interface ImageCollectorOptions {
  readonly imageService: ImageService;
  readonly pulled: PulledImages;
  readonly policy: ImageRemovalPolicy;
  readonly nodeName: string;
  readonly recorder: EventRecorder;
  readonly log: Logger;
  readonly now: () => number;
  /** Measures the filesystem with the images. Returns undefined if this host has no access to it. */
  filesystem(): Promise<FilesystemUsage | undefined>;
  removed(reason: ImageRemovalReason): void;
}

/**
 * Removes unused images when they are too old or the disk is nearly full. It removes only images that this kubelet
 * pulled.
 */
export class ImageCollector {
  readonly #options: ImageCollectorOptions;
  readonly #startedAtMs: number;
  /** Time at which a container last used an image, by image id. */
  readonly #lastUsed = new Map<string, number>();

  constructor(options: ImageCollectorOptions) {
    this.#options = options;
    this.#startedAtMs = options.now();
  }

  async collect(): Promise<void> {
    const { policy, pulled, now, log, recorder, nodeName } = this.#options;
    if (pulled.all.length === 0) return;
    const images = await this.#removeOld(await this.#unused());
    const filesystem = await this.#options.filesystem();
    if (filesystem === undefined) return;
    const wanted = bytesToFree(filesystem, policy);
    if (wanted === 0) return;
    const freed = await this.#free(wanted, images, now());
    log.info({ wantedBytes: wanted, freedBytes: freed }, 'removed unused images');
    if (freed >= wanted) return;
    const message =
      `Insufficient free disk space on the node's image filesystem (${usedPercent(filesystem)}% of ${formatSize(filesystem.capacityBytes)} used). ` +
      `Failed to free sufficient space by deleting unused images (freed ${freed} bytes). ` +
      'Investigate disk usage, as it could be used by active images, logs, volumes, or other data.';
    recorder.event(nodeReference(nodeName), 'Warning', 'FreeDiskSpaceFailed', message);
  }

  /** Removes all unused images that are older than the minimum age. */
  async removeUnused(): Promise<void> {
    await this.#free(Number.POSITIVE_INFINITY, await this.#unused(), this.#options.now());
  }

  async #unused(): Promise<UnusedImage[]> {
    const { imageService, pulled, now } = this.#options;
    const [listed, used] = await Promise.all([imageService.list(), imageService.listUsed()]);
    const existing = new Set(listed.map(({ id }) => id));
    for (const { id } of pulled.all) {
      if (used.has(id)) this.#lastUsed.set(id, now());
      else if (!existing.has(id)) await this.#forget(id);
    }
    return unusedImages(pulled.all, listed, used, this.#lastUsed);
  }

  /** Removes images that have been unused for too long, and returns the others. */
  async #removeOld(images: readonly UnusedImage[]): Promise<UnusedImage[]> {
    const { maxAgeMs } = this.#options.policy;
    const nowMs = this.#options.now();
    // This kubelet knows only uses since it started, so it must first have run for the maximum age.
    if (maxAgeMs === 0 || nowMs - this.#startedAtMs <= maxAgeMs) return [...images];
    const remaining: UnusedImage[] = [];
    for (const image of images)
      if (nowMs - image.lastUsedMs <= maxAgeMs || !(await this.#remove(image, 'age'))) remaining.push(image);
    return remaining;
  }

  /** Removes images until enough space is free. Returns the number of freed bytes. */
  async #free(wantedBytes: number, images: readonly UnusedImage[], nowMs: number): Promise<number> {
    let freed = 0;
    for (const image of images) {
      if (freed >= wantedBytes) break;
      if (nowMs - image.pulledAtMs < this.#options.policy.minAgeMs) continue;
      if (await this.#remove(image, 'space')) freed += image.sizeBytes;
    }
    return freed;
  }

  async #remove({ id, tags }: UnusedImage, reason: ImageRemovalReason): Promise<boolean> {
    const { imageService, log, removed } = this.#options;
    try {
      // The runtime refuses to remove an image that a new container uses in the meantime.
      for (const name of tags.length === 0 ? [id] : tags) await imageService.remove(name);
    } catch (error) {
      log.warn({ image: id, err: error }, 'image not removed');
      return false;
    }
    await this.#forget(id);
    removed(reason);
    return true;
  }

  async #forget(id: string): Promise<void> {
    this.#lastUsed.delete(id);
    await this.#options.pulled.forget(id);
  }
}

/** Formats a size as in upstream's message. */
function formatSize(bytes: number): string {
  if (bytes < 1024) return `${bytes} B`;
  const units = ['KiB', 'MiB', 'GiB', 'TiB'];
  const exponent = Math.min(Math.floor(Math.log2(bytes) / 10), units.length);
  return `${(bytes / 1024 ** exponent).toFixed(1)} ${units[exponent - 1]}`;
}
