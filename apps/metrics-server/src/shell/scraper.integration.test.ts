import type { Logger } from '@wherry/daemon';
import { expect, onTestFinished, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { UsageStore } from '../core/usage-store.ts';
import { kubeletMetrics, nodeWithKubelet } from '../testing/fake-kubelet.ts';
import { maxConcurrentScrapes, Scraper } from './scraper.ts';

interface Read {
  readonly name: string;
  readonly signal: AbortSignal;
  respond(text: string): void;
  fail(error: Error): void;
}

/** A scraper whose requests are answered by the test. */
function createScraper() {
  const reads: Read[] = [];
  const logged: string[] = [];
  const results: string[] = [];
  const log = (level: string) => (_fields: object, message: string) => void logged.push(`${level}: ${message}`);
  const usage = new UsageStore(15_000);
  const scraper = new Scraper({
    usage,
    resolutionMs: 15_000,
    log: { info: log('info'), warn: log('warn'), debug: log('debug') } as unknown as Logger,
    metrics: {
      scraped: (node, succeeded) => void results.push(`${node} ${succeeded}`),
      forget: (node) => void results.push(`${node} forgotten`),
    },
    node: (name) => nodeWithKubelet(name, 1),
    read: ({ metadata }, signal) =>
      new Promise((respond, fail) => void reads.push({ name: metadata.name, signal, respond, fail })),
  });
  onTestFinished(() => scraper.stop());
  return { scraper, usage, reads, logged, results };
}

const node = { cpuCores: 1, memoryBytes: 1 };

test('of 500 nodes 50 are read at once, and the others when places become free', async () => {
  const { scraper, reads, usage } = createScraper();
  for (let index = 0; index < 500; index++) scraper.follow(`node-${index}`);
  await eventually(() => expect(reads).toHaveLength(maxConcurrentScrapes));
  for (let done = 0; done < 500; done++) {
    await eventually(() => expect(reads.length).toBeGreaterThan(done));
    expect(reads.length - done).toBeLessThanOrEqual(maxConcurrentScrapes);
    // A failure frees a place like a success.
    if (done % 2 === 0) reads[done]!.fail(new Error('no response'));
    else reads[done]!.respond(kubeletMetrics(1_000, node));
  }
  expect(new Set(reads.map(({ name }) => name)).size).toBe(500);
  expect(usage.counts().nodes).toBe(0);
});

test('a node that is removed is not read to the end, and leaves no metrics', async () => {
  const { scraper, reads, usage, results } = createScraper();
  scraper.follow('a');
  await eventually(() => expect(reads).toHaveLength(1));
  scraper.unfollow('a');
  expect(reads[0]!.signal.aborted).toBe(true);
  reads[0]!.respond(kubeletMetrics(1_000, node, { 'ns/web/app': node }));
  await Promise.resolve();
  expect(results).toEqual(['a forgotten']);
  expect(usage.podUsage('ns/web', 0)).toBeUndefined();
});

test('only the first failure of a node is a warning', async () => {
  const { scraper, reads, logged } = createScraper();
  scraper.follow('a');
  for (const count of [1, 2]) {
    await eventually(() => expect(reads).toHaveLength(count));
    reads.at(-1)!.fail(new Error('no response'));
  }
  await eventually(() => expect(logged).toHaveLength(2));
  expect(logged).toEqual(['warn: metrics of node not read', 'debug: metrics of node not read']);
});
