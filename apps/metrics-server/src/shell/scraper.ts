import type { Node } from '@wherry/api';
import { ConcurrencyLimit, pause } from '@wherry/basics';
import type { Logger } from '@wherry/daemon';
import { parseSamples } from '../core/parse-samples.ts';
import { scrapeDelayMs, type ScrapeHistory } from '../core/scrape-delay.ts';
import type { UsageStore } from '../core/usage-store.ts';
import type { ScrapeMetrics } from './metrics.ts';

export interface ScraperOptions {
  readonly usage: UsageStore;
  readonly resolutionMs: number;
  readonly log: Logger;
  readonly metrics: ScrapeMetrics;
  /** Returns the current state of a node. */
  node(name: string): Node | undefined;
  /** Reads the metrics of a node from its kubelet. */
  read(node: Node, signal: AbortSignal): Promise<string>;
}

/**
 * Maximum number of kubelets that are read at the same time. It limits the memory and the TLS handshakes in large
 * clusters.
 */
export const maxConcurrentScrapes = 50;

/**
 * Reads metrics from the kubelets of all nodes periodically. Each node has its own schedule, so a slow node does not
 * delay others.
 */
export class Scraper {
  readonly #options: ScraperOptions;
  readonly #followed = new Map<string, AbortController>();
  readonly #scrapes = new ConcurrencyLimit(maxConcurrentScrapes);

  constructor(options: ScraperOptions) {
    this.#options = options;
  }

  /** Reads the metrics of a node periodically until `unfollow` is called. */
  follow(name: string): void {
    if (this.#followed.has(name)) return;
    const removed = new AbortController();
    this.#followed.set(name, removed);
    void this.#run(name, removed.signal);
  }

  unfollow(name: string): void {
    this.#followed.get(name)?.abort();
    this.#followed.delete(name);
    this.#options.usage.remove(name);
    this.#options.metrics.forget(name);
  }

  stop(): void {
    for (const name of this.#followed.keys()) this.unfollow(name);
  }

  async #run(name: string, signal: AbortSignal): Promise<void> {
    let history: ScrapeHistory = { successes: 0, failures: 0 };
    while (!signal.aborted) {
      history = await this.#scrapes.run(() => this.#scrape(name, history, signal));
      const delayMs = scrapeDelayMs(history, this.#options.resolutionMs);
      // The sleep only fails when the signal aborts, which ends the loop.
      await pause(delayMs, signal);
    }
  }

  async #scrape(name: string, history: ScrapeHistory, signal: AbortSignal): Promise<ScrapeHistory> {
    const { usage, metrics, log, read } = this.#options;
    const node = this.#options.node(name);
    if (node === undefined || signal.aborted) return history;
    const startMs = performance.now();
    try {
      const samples = parseSamples(await read(node, signal), Date.now());
      if (signal.aborted) return history;
      usage.add(name, samples, performance.now());
      metrics.scraped(name, true, performance.now() - startMs);
      if (history.failures > 0) log.info({ node: name }, 'kubelet responds again');
      return { successes: history.successes + 1, failures: 0 };
    } catch (error) {
      if (signal.aborted) return history;
      metrics.scraped(name, false, performance.now() - startMs);
      const failures = history.failures + 1;
      // A node that is down for long is logged at its first failure, and then only in detail.
      log[failures === 1 ? 'warn' : 'debug']({ node: name, failures, err: error }, 'metrics of node not read');
      return { successes: 0, failures };
    }
  }
}
