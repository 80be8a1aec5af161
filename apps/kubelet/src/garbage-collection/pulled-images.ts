import { mkdir, readFile, rename, stat, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import type Docker from 'dockerode';
import { engineStatusCode } from '../runtime/docker/engine/engine-error.ts';
import { followEngineEvents, type EngineEvent } from '../runtime/docker/engine/events.ts';
import { withDefaultTag } from '../images/image-name.ts';
import { fullImageName } from '../images/registry-address.ts';
import type { Logger } from '../logger.ts';
import { createPullRecord, type PulledImage } from './unused-images.ts';

/** Events about images. If this kubelet did not cause them, another program may need the image. */
const imageEvents = ['pull', 'load', 'tag'];

/**
 * Records in a file which images this kubelet has pulled, because it may remove only these. If another user of Docker
 * pulls, loads or tags one of them, the kubelet deletes its record and keeps the image.
 */
export class PulledImages {
  readonly #docker: Docker;
  readonly #file: string;
  readonly #log: Logger;
  readonly #records = new Map<string, PulledImage>();
  /** Time of the last processed event, in seconds since the epoch. */
  #since: number;
  /** Number of this kubelet's own pulls whose event has not arrived yet, by image name. */
  readonly #expected = new Map<string, number>();
  #writing: Promise<void> = Promise.resolve();

  private constructor(docker: Docker, file: string, log: Logger, since: number) {
    this.#docker = docker;
    this.#file = file;
    this.#log = log;
    this.#since = since;
  }

  static async open(docker: Docker, file: string, log: Logger, nowMs: number): Promise<PulledImages> {
    try {
      // The file was written after this kubelet's last pull, so later events come from other users of Docker.
      const images = new PulledImages(docker, file, log, (await stat(file)).mtimeMs / 1000);
      for (const image of JSON.parse(await readFile(file, 'utf8')) as PulledImage[])
        images.#records.set(image.id, image);
      return images;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
      return new PulledImages(docker, file, log, nowMs / 1000);
    }
  }

  get all(): readonly PulledImage[] {
    return [...this.#records.values()];
  }

  /** Runs a pull. If the image was not on this node before, records it. */
  async record(image: string, nowMs: number, pull: () => Promise<void>): Promise<void> {
    const name = withDefaultTag(image);
    const key = fullImageName(name);
    const before = await this.#docker.listImages();
    this.#expected.set(key, (this.#expected.get(key) ?? 0) + 1);
    try {
      await pull();
    } catch (error) {
      // A failed pull has no event.
      this.#takeExpected(key);
      throw error;
    }
    try {
      const record = createPullRecord(this.#records, before, await this.#docker.getImage(name).inspect(), nowMs);
      if (record === undefined) return;
      this.#records.set(record.id, record);
      await this.#write();
    } catch (error) {
      // The image can be used, but it will never be removed as unused.
      this.#log.warn({ image, err: error }, 'pulled image not recorded');
    }
  }

  async forget(id: string): Promise<void> {
    if (this.#records.delete(id)) await this.#write();
  }

  /**
   * Follows Docker's image events until the signal is aborted.
   * @param loaded called with the id of each image that was loaded from an archive
   */
  follow(signal: AbortSignal, loaded: (id: string) => Promise<void>): Promise<void> {
    return followEngineEvents(
      this.#docker,
      {
        connect: () => {
          this.#expected.clear();
          return Promise.resolve({ since: this.#since + 1e-6, filters: { type: ['image'], event: imageEvents } });
        },
        opened: () => undefined,
        received: (event) =>
          void Promise.all([this.notice(event), event.Action === 'load' && loaded(event.Actor.ID)]).catch(
            (error: unknown) => this.#log.warn({ image: event.Actor.ID, err: error }, 'image event not processed'),
          ),
        failed: (error) => this.#log.debug({ err: error }, 'image events are not available'),
      },
      signal,
    );
  }

  /** Processes an event: deletes the record of the image if the event comes from another user of Docker. */
  async notice({ Action: action, Actor: { ID: name }, timeNano }: EngineEvent): Promise<void> {
    this.#since = timeNano / 1e9;
    if (action === 'pull' && this.#takeExpected(fullImageName(name))) return;
    try {
      await this.forget((await this.#docker.getImage(name).inspect()).Id);
    } catch (error) {
      // The image was removed in the meantime.
      if (engineStatusCode(error) !== 404) throw error;
    }
  }

  #takeExpected(key: string): boolean {
    const count = this.#expected.get(key) ?? 0;
    if (count > 1) this.#expected.set(key, count - 1);
    else this.#expected.delete(key);
    return count > 0;
  }

  /** Writes the file. Writes run one after another, and each replaces the file atomically. */
  #write(): Promise<void> {
    const write = async (): Promise<void> => {
      await mkdir(dirname(this.#file), { recursive: true });
      await writeFile(`${this.#file}.new`, JSON.stringify(this.all), { mode: 0o600 });
      await rename(`${this.#file}.new`, this.#file);
    };
    const written = this.#writing.then(write);
    // The caller receives the error. The next write must still run.
    this.#writing = written.catch(() => undefined);
    return written;
  }
}
