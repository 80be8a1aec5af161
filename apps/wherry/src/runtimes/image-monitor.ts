import { once } from 'node:events';
import type { ClientRequest, IncomingMessage } from 'node:http';
import { protocolAt } from '../host/choose-runtime.ts';
import { findMissingImages, requestDocker } from './missing-images.ts';

const timeoutMs = 10_000;
const eventsPath = `/events?filters=${encodeURIComponent('{"type":["image"]}')}`;

/** Finds lost images. It asks Docker again only after an event about an image. CRI has no such events. */
export class ImageMonitor implements Disposable {
  /** The request for events, which ends with the first one. */
  #events: ClientRequest | undefined;
  /** The endpoint and the names, if all images were there after the start of that request. */
  #complete: string | undefined;

  /** @param mayAsk whether the runtime may get a request now */
  async hasLostImages(endpoint: string, names: readonly string[], mayAsk: () => boolean): Promise<boolean> {
    const key = JSON.stringify([endpoint, names]);
    if (this.#complete === key && this.#events?.destroyed === false) return false;
    this[Symbol.dispose]();
    if (!mayAsk()) return false;
    if ((await protocolAt(endpoint, timeoutMs)) === 'docker') await this.#subscribe(endpoint);
    const missing = await findMissingImages(endpoint, names);
    if (missing === undefined) return false;
    if (missing.length === 0) this.#complete = key;
    return missing.length > 0;
  }

  [Symbol.dispose](): void {
    this.#events?.destroy();
    this.#complete = undefined;
  }

  async #subscribe(endpoint: string): Promise<void> {
    const request = requestDocker(endpoint, eventsPath);
    const end = (): void => void request.destroy();
    this.#events = request.on('error', end);
    const signal = AbortSignal.timeout(timeoutMs);
    const [response] = (await once(request, 'response', { signal })) as [IncomingMessage];
    response.on('data', end).on('close', end);
  }
}
