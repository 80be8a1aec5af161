import type { Logger } from '@wherry/daemon';

/**
 * Stops and starts parts of the control plane.
 * A part that starts again has forgotten everything, like a new process.
 */
export interface Components {
  stop(name: 'scheduler' | 'controllers'): Promise<void>;
  start(name: 'scheduler' | 'controllers'): Promise<void>;
}

type Work = (signal: AbortSignal) => Promise<void>;

/** Scheduler, controllers and simulated nodes, which run until the cluster stops. */
export class RunningComponents implements Components, AsyncDisposable {
  readonly #log: Logger;
  readonly #running = new Map<string, { readonly stop: AbortController; readonly ended: Promise<void> }>();
  readonly #restartable = new Map<string, () => Promise<Work>>();

  constructor(log: Logger) {
    this.#log = log;
  }

  run(name: string, work: Work): void {
    const stop = new AbortController();
    const ended = work(stop.signal).catch((error: unknown) => {
      // The component was stopped during its start.
      if (!stop.signal.aborted || (error as Error).name !== 'AbortError') throw error;
    });
    // The dispose method throws the error again. Without this handler it would be an unhandled rejection until then.
    ended.catch((error: unknown) => this.#log.error({ err: error, component: name }, 'component ended'));
    this.#running.set(name, { stop, ended });
  }

  /** Runs a component that `stop` and `start` accept. With `isStopped`, it waits for `start`. */
  async runRestartable(name: string, prepare: () => Promise<Work>, isStopped = false): Promise<void> {
    this.#restartable.set(name, prepare);
    if (!isStopped) return this.run(name, await prepare());
    const stop = new AbortController();
    stop.abort();
    this.#running.set(name, { stop, ended: Promise.resolve() });
  }

  async start(name: string): Promise<void> {
    const { prepare, stop, ended } = this.#find(name);
    if (!stop.signal.aborted) return;
    const prepared = ended.then(prepare);
    this.run(name, async (signal) => {
      const work = await prepared;
      await work(signal);
    });
    await prepared;
  }

  async stop(name: string): Promise<void> {
    const { stop, ended } = this.#find(name);
    stop.abort();
    await ended;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#restartable.clear();
    for (const { stop } of this.#running.values()) stop.abort();
    const results = await Promise.allSettled(this.#running.values().map(({ ended }) => ended));
    const reasons = results.filter((result) => result.status === 'rejected').map(({ reason }) => reason);
    if (reasons.length > 0) throw new AggregateError(reasons, 'a component of the cluster has failed');
  }

  #find(name: string) {
    const prepare = this.#restartable.get(name);
    const running = this.#running.get(name);
    if (!prepare || !running) throw new Error(`this cluster has no component ${JSON.stringify(name)}`);
    return { prepare, ...running };
  }
}
