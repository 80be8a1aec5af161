import { createRequire } from 'node:module';
import type { TimerOptions } from 'node:timers';
import type { Random } from '../world/random.ts';
import type { Scheduler } from '../world/scheduler.ts';

const startMs = Date.parse('2030-01-01T00:00:00Z');
const realRequire = createRequire(import.meta.url);

/** Each run replaces both. The timers of the run before then never fire. */
export interface World {
  scheduler: Scheduler;
  random: Random;
}

type Callback = (...values: unknown[]) => void;

/**
 * Returns replacements for the globals that give access to time and chance, and a `require` that replaces them in Node's
 * modules. They are parameters of the bundle, so nothing changes for the rest of the process.
 */
export function createGlobals(world: World) {
  const now = (): number => startMs + Math.floor(world.scheduler.nowMs);
  const start = (repeats: boolean, callback: Callback, delayMs = 1, ...values: unknown[]): VirtualTimer => {
    // As in Node, a delay outside of this range means one millisecond.
    const isValid = delayMs >= 1 && delayMs < 2 ** 31;
    return new VirtualTimer(world.scheduler, isValid ? delayMs : 1, repeats, () => callback(...values));
  };
  const clear = (timer: VirtualTimer | undefined): void => timer?.close();
  const timeout = (delayMs: number): AbortSignal => {
    const controller = new AbortController();
    world.scheduler.after(delayMs, undefined, () => controller.abort(new DOMException('timed out', 'TimeoutError')));
    return controller.signal;
  };
  const modules = createModules(world);
  return {
    setTimeout: start.bind(undefined, false),
    setInterval: start.bind(undefined, true),
    setImmediate: (callback: Callback, ...values: unknown[]) =>
      new VirtualTimer(world.scheduler, 0, false, () => callback(...values)),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
    Date: new Proxy(Date, {
      construct: (_target, values) => Reflect.construct(Date, values.length === 0 ? [now()] : values),
      get: (_target, name) => (name === 'now' ? now : Reflect.get(Date, name)),
    }),
    performance: { now: () => world.scheduler.nowMs, timeOrigin: startMs },
    Math: Object.setPrototypeOf({ random: () => world.random.float() }, Math),
    AbortSignal: Object.setPrototypeOf({ timeout, any }, AbortSignal),
    require(name: string): unknown {
      const replaced = modules[name.replace(/^node:/, '')];
      return replaced === undefined ? realRequire(name) : { ...realRequire(name), ...replaced };
    },
  };
}

function createModules(world: World): Record<string, object> {
  const randomBytes = (length: number): Buffer => Buffer.from(Array.from({ length }, () => world.random.below(256)));
  const hex = (): string =>
    world.random
      .below(2 ** 32)
      .toString(16)
      .padStart(8, '0');
  const sleep = (delayMs: number, value: unknown, { signal }: TimerOptions = {}): Promise<unknown> =>
    new Promise((resolve, reject) => {
      const timer = world.scheduler.after(delayMs, undefined, () => {
        signal?.removeEventListener('abort', abort);
        resolve(value);
      });
      const abort = (): void => {
        timer.cancel();
        reject(new DOMException('The operation was aborted', { name: 'AbortError', cause: signal?.reason }));
      };
      if (signal?.aborted) abort();
      else signal?.addEventListener('abort', abort, { once: true });
    });
  return {
    'timers/promises': {
      setTimeout: (delayMs: number, value: unknown, options?: TimerOptions) =>
        sleep(Math.max(1, delayMs), value, options),
      setImmediate: (value: unknown, options?: TimerOptions) => sleep(0, value, options),
    },
    crypto: {
      randomBytes,
      randomInt: (from: number, to?: number) =>
        to === undefined ? world.random.below(from) : from + world.random.below(to - from),
      randomUUID: () => `${hex()}-${hex().slice(4)}-4000-8000-0000${hex()}`,
    },
    os: { hostname: () => 'host' },
    // These functions finish in other threads, at a moment that no seed decides.
    zlib: forbidden('createGzip', 'deflateRaw'),
    tls: forbidden('connect'),
    worker_threads: forbidden('Worker'),
  };
}

/** Node keeps its combined signals until they abort, and with their listeners all clusters of earlier runs. */
function any(signals: readonly AbortSignal[]): AbortSignal {
  const controller = new AbortController();
  const abort = (): void => {
    for (const signal of signals) signal.removeEventListener('abort', abort);
    controller.abort(signals.find(({ aborted }) => aborted)?.reason);
  };
  for (const signal of signals) signal.addEventListener('abort', abort);
  if (signals.some(({ aborted }) => aborted)) abort();
  return controller.signal;
}

function forbidden(...names: string[]): object {
  const refuse = (name: string) =>
    function (): never {
      throw new Error(`${name} must not be used in a simulation`);
    };
  return Object.fromEntries(names.map((name) => [name, refuse(name)]));
}

/** Has the methods of Node's Timeout. */
class VirtualTimer {
  readonly #start: () => { cancel(): void };
  #event: { cancel(): void } | undefined;

  constructor(scheduler: Scheduler, delayMs: number, repeats: boolean, callback: () => void) {
    this.#start = () =>
      scheduler.after(delayMs, undefined, () => {
        if (repeats) this.refresh();
        callback();
      });
    this.#event = this.#start();
  }

  refresh(): this {
    if (this.#event === undefined) return this;
    this.#event.cancel();
    this.#event = this.#start();
    return this;
  }

  close(): void {
    this.#event?.cancel();
    this.#event = undefined;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}
