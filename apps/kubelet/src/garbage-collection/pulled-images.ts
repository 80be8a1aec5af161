import { stat } from 'node:fs/promises';
import { readRecord } from '../files.ts';
import { RecordFile } from '../images/record-file.ts';
import { fullImageName } from '../images/registry-address.ts';
import type { Logger } from '../logger.ts';
import { withDefaultTag } from '../runtime/image-name.ts';
import type { ImageService, ImageEventHandler, ImageEvent } from '../runtime/image-service.ts';
import { createPullRecord, type PulledImage } from './unused-images.ts';

/**
 * Records in a file which images this kubelet has pulled, because it may remove only these. If another user of the
 * runtime pulls, loads or tags one of them, the kubelet deletes its record and keeps the image.
 */
export class PulledImages {
  readonly #service: ImageService;
  readonly #file: RecordFile;
  readonly #log: Logger;
  readonly #records = new Map<string, PulledImage>();
  /** Time of the last processed event. */
  #sinceMs: number;
  /** Number of this kubelet's own pulls whose event has not arrived yet, by image name. */
  readonly #expected = new Map<string, number>();

  private constructor(service: ImageService, file: string, log: Logger, sinceMs: number) {
    this.#service = service;
    this.#file = new RecordFile(file, () => this.all);
    this.#log = log;
    this.#sinceMs = sinceMs;
  }

  static async open(service: ImageService, file: string, log: Logger, nowMs: number): Promise<PulledImages> {
    // An image without a record counts as the user's, and is never removed.
    const records = await readRecord<PulledImage[]>(file, (all) => all.every(({ id }) => typeof id === 'string'), log);
    // The file was written after this kubelet's last pull, so later events come from other users of the runtime.
    const images = new PulledImages(service, file, log, records === undefined ? nowMs : (await stat(file)).mtimeMs);
    for (const image of records ?? []) images.#records.set(image.id, image);
    return images;
  }

  get all(): readonly PulledImage[] {
    return [...this.#records.values()];
  }

  /** Runs a pull. If the image was not on this node before, records it. */
  async record(image: string, nowMs: number, pull: () => Promise<void>): Promise<void> {
    const key = fullImageName(withDefaultTag(image));
    const before = await this.#service.list();
    this.#expected.set(key, (this.#expected.get(key) ?? 0) + 1);
    try {
      await pull();
    } catch (error) {
      // A failed pull has no event.
      this.#takeExpected(key);
      throw error;
    }
    try {
      const found = await this.#service.status(image);
      const record = found && createPullRecord(this.#records, before, found, nowMs);
      if (record === undefined) return;
      this.#records.set(record.id, record);
      await this.#file.write();
    } catch (error) {
      // The image can be used, but it will never be removed as unused.
      this.#log.warn({ image, err: error }, 'pulled image not recorded');
    }
  }

  async forget(id: string): Promise<void> {
    if (this.#records.delete(id)) await this.#file.write();
  }

  /**
   * Follows the image events until the signal is aborted.
   * @param loaded called with the id of each image that was loaded from an archive
   */
  follow(signal: AbortSignal, loaded: (id: string) => Promise<void>): Promise<void> {
    const handler: ImageEventHandler = {
      resume: () => {
        this.#expected.clear();
        return this.#sinceMs;
      },
      received: (event) =>
        void Promise.all([this.notice(event), event.action === 'load' && loaded(event.name)]).catch((error: unknown) =>
          this.#log.warn({ image: event.name, err: error }, 'image event not processed'),
        ),
      failed: (error) => this.#log.debug({ err: error }, 'image events are not available'),
    };
    return this.#service.followEvents(handler, signal);
  }

  /** Processes an event: deletes the record of the image if the event comes from another user of the runtime. */
  async notice({ action, name, timeMs }: ImageEvent): Promise<void> {
    this.#sinceMs = timeMs;
    if (action === 'pull' && this.#takeExpected(fullImageName(name))) return;
    // The image may have been removed in the meantime.
    const found = await this.#service.status(name);
    if (found !== undefined) await this.forget(found.id);
  }

  #takeExpected(key: string): boolean {
    const count = this.#expected.get(key) ?? 0;
    if (count > 1) this.#expected.set(key, count - 1);
    else this.#expected.delete(key);
    return count > 0;
  }
}
