import type { Image } from '../runtime/image-service.ts';
import type { FilesystemUsage } from '../stats/filesystem.ts';

/** An image that this kubelet pulled, and that was not on the node before. `tags` are those that the pull created. */
export interface PulledImage {
  readonly id: string;
  readonly tags: readonly string[];
  readonly pulledAtMs: number;
}

export interface ImageRemovalPolicy {
  /** Disk usage in percent at which the removal of images starts. */
  readonly highPercent: number;
  /** Disk usage in percent at which the removal of images stops. */
  readonly lowPercent: number;
  /** Minimum age of images that are removed to free disk space. */
  readonly minAgeMs: number;
  /** Time after which an unused image is removed, even if enough disk space is free. 0 disables this. */
  readonly maxAgeMs: number;
}

export interface UnusedImage extends PulledImage {
  readonly sizeBytes: number;
  readonly lastUsedMs: number;
}

/**
 * Returns the images that may be removed. The one that has been unused for the longest time comes first. Images with a
 * tag that this kubelet did not create are kept, because another user of the runtime needs them. Images from which
 * other images were built are kept too.
 * @param used ids of the images that any container on this host uses
 * @param lastUsed time of the last use by image id; images that were never used are missing
 */
export function unusedImages(
  pulled: Iterable<PulledImage>,
  listed: readonly Image[],
  used: ReadonlySet<string>,
  lastUsed: ReadonlyMap<string, number>,
): UnusedImage[] {
  const byId = new Map(listed.map((image) => [image.id, image]));
  const parents = new Set(listed.map(({ parentId }) => parentId));
  const found: UnusedImage[] = [];
  for (const record of pulled) {
    const { id, pulledAtMs } = record;
    const image = byId.get(id);
    if (image === undefined || used.has(id) || parents.has(id)) continue;
    const { tags } = image;
    if (!tags.every((tag) => record.tags.includes(tag))) continue;
    found.push({ id, tags, pulledAtMs, sizeBytes: image.sizeBytes, lastUsedMs: lastUsed.get(id) ?? pulledAtMs });
  }
  return found.sort((a, b) => a.lastUsedMs - b.lastUsedMs || a.pulledAtMs - b.pulledAtMs);
}

/** Returns the number of bytes to free, or 0 if the disk usage is below the high threshold. */
export function bytesToFree(
  { capacityBytes, availableBytes }: Pick<FilesystemUsage, 'capacityBytes' | 'availableBytes'>,
  { highPercent, lowPercent }: ImageRemovalPolicy,
): number {
  if (usedPercent({ capacityBytes, availableBytes }) < highPercent) return 0;
  return Math.max(Math.floor((capacityBytes * (100 - lowPercent)) / 100) - availableBytes, 0);
}

export function usedPercent({
  capacityBytes,
  availableBytes,
}: Pick<FilesystemUsage, 'capacityBytes' | 'availableBytes'>): number {
  return 100 - Math.floor((availableBytes * 100) / capacityBytes);
}

/**
 * Returns the record for an image after a pull, or undefined if the image was on the node before. Tags that another
 * program had created before the pull are not recorded, so an image with such a tag is never removed.
 * @param known records of earlier pulls by image id
 * @param before the images before the pull
 */
export function createPullRecord(
  known: ReadonlyMap<string, PulledImage>,
  before: readonly Image[],
  pulled: Image,
  nowMs: number,
): PulledImage | undefined {
  const { id } = pulled;
  const record = known.get(id);
  if (record === undefined && before.some((image) => image.id === id)) return undefined;
  const foreign = before.flatMap((image) => image.tags.filter((tag) => !known.get(image.id)?.tags.includes(tag)));
  const tags = pulled.tags.filter((tag) => !foreign.includes(tag));
  return { id, tags, pulledAtMs: record?.pulledAtMs ?? nowMs };
}
