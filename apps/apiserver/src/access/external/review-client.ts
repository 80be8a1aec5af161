import { setTimeout as sleep } from 'node:timers/promises';
import { decode, isMap, type ObjectSchema, type Typed } from '@wherry/apimachinery';
import { formatDuration } from '@wherry/basics';
import { ConnectionError, deadline, loadKubeconfig, RestClient, type ClientConfig } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import { connectVerified } from '@wherry/pki/verify';

interface ReviewClientOptions<Status> {
  readonly kubeconfig: string;
  readonly apiVersion: string;
  readonly kind: string;
  /** The schema of the field `status` in responses. */
  readonly status: ObjectSchema & Typed<Status>;
  /** The status in requests. Webhooks may fill it in and return the review. */
  readonly emptyStatus: Status;
  readonly timeoutMs: number | undefined;
  readonly log: Logger;
}

/** The cause of the error for a webhook that has not answered in time. */
export class ReviewTimeout extends Error {}

/** A failure after which the review is sent again. */
class TemporaryFailure extends Error {}

const defaultTimeoutMs = 30_000;
/** The delays before upstream's four retries. */
const retryDelaysMs = [500, 750, 1_125, 1_688];
const temporaryStatusCodes = new Set([429, 500, 504]);
/** Flow control does not limit reviews, because it needs their result. Further reviews fail at once. */
const maxRunning = 1_000;
const maxResponseBytes = 1024 * 1024;
const logIntervalMs = 10_000;

/**
 * Posts TokenReviews or SubjectAccessReviews to the server of a kubeconfig. Redirects are not followed (CVE-2020-8561).
 * Errors never quote a response, because it can repeat the token of the review.
 */
export class ReviewClient<Status> {
  readonly #options: ReviewClientOptions<Status>;
  readonly #config: ClientConfig;
  readonly #timeoutMs: number;
  readonly #path: string;
  readonly #url: string;
  #client: RestClient | undefined;
  #running = 0;
  #isClosed = false;
  #loggedAtMs = Number.NEGATIVE_INFINITY;

  /** @throws {Error} for an invalid kubeconfig */
  constructor(options: ReviewClientOptions<Status>) {
    this.#options = options;
    this.#timeoutMs = options.timeoutMs ?? defaultTimeoutMs;
    this.#config = {
      ...loadKubeconfig({ path: options.kubeconfig }).config,
      connectTls: connectVerified,
      userAgent: 'kube-apiserver',
    };
    this.#client = new RestClient(this.#config);
    const { origin, pathname } = new URL(this.#client.servers[0]!);
    const query = `?timeout=${formatDuration(this.#timeoutMs)}`;
    // The client puts the path of the server's URL in front.
    this.#path = pathname === '/' ? `/${query}` : query;
    this.#url = origin + pathname + query;
  }

  /** Sends a review and returns its status. @throws {Error} if there is no valid response within the time limit */
  async review(spec: object): Promise<Status> {
    const { apiVersion, kind, emptyStatus: status } = this.#options;
    const limit = deadline(undefined, this.#timeoutMs, () => new ReviewTimeout('context deadline exceeded'));
    this.#running++;
    try {
      if (this.#running > maxRunning) throw new Error(`more than ${maxRunning} reviews are waiting for the webhook`);
      const body = Buffer.from(JSON.stringify({ kind, apiVersion, metadata: {}, spec, status }));
      return this.#statusOf(await this.#postWithRetries(body, limit.signal));
    } catch (thrown) {
      const cause = (limit.signal.aborted ? limit.signal.reason : thrown) as Error;
      const message = `Post ${JSON.stringify(this.#url)}: ${cause.message}`;
      this.#logFailure(message);
      throw new Error(message, { cause });
    } finally {
      limit.done();
      this.#running--;
      if (this.#isClosed) this.close();
    }
  }

  /** Closes the connection as soon as no review is running. Requests that began before a reload still get answers. */
  close(): void {
    this.#isClosed = true;
    if (this.#running > 0) return;
    this.#client?.close();
    this.#client = undefined;
  }

  async #postWithRetries(body: Buffer, signal: AbortSignal): Promise<string> {
    for (const delayMs of retryDelaysMs) {
      try {
        return await this.#post(body, signal);
      } catch (error) {
        // A connection can be lost because the webhook has just closed it as idle.
        const isTemporary = error instanceof TemporaryFailure || (error instanceof ConnectionError && error.sent);
        if (!isTemporary) throw error;
      }
      await sleep(delayMs, undefined, { signal });
    }
    return this.#post(body, signal);
  }

  async #post(body: Buffer, signal: AbortSignal): Promise<string> {
    const headers = { accept: 'application/json, */*', 'content-type': 'application/json' };
    this.#client ??= new RestClient(this.#config);
    const response = await this.#client.forward({ method: 'POST', path: this.#path, headers, body, signal });
    const chunks: Buffer[] = [];
    let size = 0;
    for await (const chunk of response.body as AsyncIterable<Buffer>) {
      size += chunk.length;
      if (size > maxResponseBytes) throw new Error(`the response has more than ${maxResponseBytes} bytes`);
      chunks.push(chunk);
    }
    const { status } = response;
    if (status >= 200 && status <= 206) return Buffer.concat(chunks).toString();
    const message = `the server responded with the status code ${status}`;
    throw temporaryStatusCodes.has(status) ? new TemporaryFailure(message) : new Error(message);
  }

  #statusOf(text: string): Status {
    const { kind, status } = this.#options;
    const invalid = `the response is not a ${kind}`;
    let review: unknown;
    try {
      review = JSON.parse(text);
    } catch {
      // The message of the parser quotes the response.
      throw new Error(invalid);
    }
    // As in upstream, the kind may be missing.
    if (!isMap(review) || (review['kind'] || kind) !== kind) throw new Error(invalid);
    const { object, errors } = decode(status, review['status']);
    if (errors.length > 0) throw new Error(`${invalid}: ${errors[0]}`);
    return object;
  }

  /** A webhook that is down fails for every request, so not all failures are logged. */
  #logFailure(reason: string): void {
    if (performance.now() - this.#loggedAtMs < logIntervalMs) return;
    this.#loggedAtMs = performance.now();
    this.#options.log.error({ kind: this.#options.kind, reason }, 'webhook request failed');
  }
}
