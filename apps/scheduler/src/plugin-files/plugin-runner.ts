import { Worker } from 'node:worker_threads';
import type { Pod } from '@wherry/api';
import type { NodeInfo } from '@wherry/scheduling';
import type { PluginFile } from '../configuration/configuration.ts';
import type { PluginMethod, PluginReply, PluginThreadData } from './messages.ts';
import { SentNodes } from './sent-nodes.ts';

const script = new URL('./plugin-thread.ts', import.meta.url);
const startTimeoutMs = 30_000;
/** Memory limit of a thread. A plugin that exceeds it ends only its thread, and not the scheduler. */
const maxHeapMebibytes = 256;

interface Thread {
  readonly worker: Worker;
  readonly copies: SentNodes;
}

export interface NodePluginCall {
  readonly node: NodeInfo;
  /** Keys of pods that are hidden from the plugin, because a preemption would delete them. */
  readonly withoutPods?: readonly string[];
}

/**
 * Runs a plugin file in its own thread, one call after another. A thread that does not answer in time is stopped, even
 * in an endless loop. The next call starts a new thread.
 */
export class PluginRunner {
  readonly #file: PluginFile;
  readonly #parallelism: number;
  #thread: Thread | undefined;
  #lastCall: Promise<unknown> = Promise.resolve();

  constructor(file: PluginFile, parallelism: number) {
    this.#file = file;
    this.#parallelism = parallelism;
  }

  /**
   * Loads the file in a new thread. Returns the methods of the plugin. @throws {Error} if the file has no valid plugin
   */
  async start(signal: AbortSignal): Promise<readonly PluginMethod[]> {
    const { path, args } = this.#file;
    const workerData: PluginThreadData = { path, args, parallelism: this.#parallelism };
    const worker = new Worker(script, { workerData, resourceLimits: { maxOldGenerationSizeMb: maxHeapMebibytes } });
    // Without a listener, an error between two calls would end the scheduler. The next call reports that the thread
    // ended.
    worker.on('error', () => undefined);
    worker.once('exit', () => {
      if (this.#thread?.worker === worker) this.#thread = undefined;
    });
    try {
      const reply = await this.#reply(worker, startTimeoutMs, signal);
      if (!('methods' in reply)) throw new Error('the thread of the plugin sent an unknown message');
      this.#thread = { worker, copies: new SentNodes() };
      return reply.methods;
    } catch (error) {
      await worker.terminate();
      throw error;
    }
  }

  /**
   * Calls a method of the plugin for each node. Returns the results in the same order. @throws {Error} if the plugin
   * throws or takes too long
   */
  async call(
    method: PluginMethod,
    pod: Pod,
    calls: readonly NodePluginCall[],
    signal: AbortSignal,
  ): Promise<readonly (string | number | undefined)[]> {
    const result = this.#lastCall.then(async () => {
      signal.throwIfAborted();
      if (this.#thread === undefined) await this.start(signal);
      const { worker, copies } = this.#thread as unknown as Thread;
      const nodes = calls.map(({ node, withoutPods }) => ({ name: node.name, ...(withoutPods && { withoutPods }) }));
      worker.postMessage({ method, pod, nodes, updates: copies.updatesFor(calls.map(({ node }) => node)) });
      const reply = await this.#reply(worker, this.#file.timeoutMs, signal);
      if ('results' in reply && reply.results.length === calls.length) return reply.results;
      throw new Error('the thread of the plugin sent an unknown message');
    });
    // The caller handles the error. The next call only waits for the end of this one.
    this.#lastCall = result.catch(() => undefined);
    return result;
  }

  async stop(): Promise<void> {
    await this.#thread?.worker.terminate();
  }

  /**
   * Waits for the next message of the thread. Stops the thread if it sends no message in time.
   * @throws {Error} if the thread has stopped or reports an error
   */
  async #reply(worker: Worker, timeoutMs: number, signal: AbortSignal): Promise<PluginReply> {
    const { promise, resolve, reject } = Promise.withResolvers<PluginReply>();
    const fail = (error: Error): void => {
      reject(error);
      if (this.#thread?.worker === worker) this.#thread = undefined;
      void worker.terminate();
    };
    const timer = setTimeout(() => fail(new Error(`no result after ${timeoutMs / 1_000}s`)), timeoutMs);
    const onExit = (code: number): void => fail(new Error(`the thread of the plugin ended with code ${code}`));
    const onAbort = (): void => fail(signal.reason as Error);
    worker.once('message', resolve);
    worker.once('error', fail);
    worker.once('exit', onExit);
    signal.addEventListener('abort', onAbort, { once: true });
    try {
      const reply = await promise;
      if (!('error' in reply)) return reply;
      const error = new Error(reply.error);
      // The stack shows the line in the plugin file.
      if (reply.stack !== undefined) error.stack = reply.stack;
      throw error;
    } finally {
      clearTimeout(timer);
      worker.off('message', resolve);
      worker.off('error', fail);
      worker.off('exit', onExit);
      signal.removeEventListener('abort', onAbort);
    }
  }
}
