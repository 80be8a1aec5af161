type Callback = (...args: unknown[]) => void;

const immediates = new Set<{ run(): void }>();
/** A message arrives in the next turn of the event loop. Browsers delay nested timers by 4 ms. */
const turns = new MessageChannel();
let isTurnRequested = false;
turns.port1.start();
turns.port1.addEventListener('message', () => {
  const [first] = immediates;
  if (first) immediates.delete(first);
  isTurnRequested = immediates.size > 0;
  if (isTurnRequested) turns.port2.postMessage(0);
  first?.run();
});

export const globalTimers = {
  setTimeout: withTimerObject(globalThis.setTimeout),
  setInterval: withTimerObject(globalThis.setInterval),
  setImmediate(callback: Callback, ...args: unknown[]): object {
    const immediate = { run: () => callback(...args), unref: () => immediate };
    immediates.add(immediate);
    if (!isTurnRequested) turns.port2.postMessage(0);
    isTurnRequested = true;
    return immediate;
  },
  clearImmediate: (immediate: { run(): void }): boolean => immediates.delete(immediate),
};

export function setImmediate(): Promise<unknown> {
  return new Promise((resolve) => globalTimers.setImmediate(resolve));
}

export function setTimeout<T>(delayMs: number, value: T, { signal }: { signal?: AbortSignal } = {}): Promise<T> {
  return new Promise((resolve, reject) => {
    const end = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', end);
      if (signal?.aborted) reject(new DOMException('The operation was aborted', 'AbortError'));
      else resolve(value);
    };
    const timer = globalThis.setTimeout(end, delayMs);
    signal?.addEventListener('abort', end);
    if (signal?.aborted) end();
  });
}

/** The browser's `clearTimeout` accepts the object, because it converts its argument to a number. */
function withTimerObject(start: (callback: Callback, delayMs: number, ...args: unknown[]) => unknown) {
  return (callback: Callback, delayMs = 0, ...args: unknown[]): object => {
    let id = 0;
    const timer = {
      ref: () => timer,
      unref: () => timer,
      refresh() {
        clearTimeout(id);
        id = start(callback, Math.ceil(delayMs), ...args) as number;
        return timer;
      },
      [Symbol.toPrimitive]: () => id,
      [Symbol.dispose]: () => clearTimeout(id),
    };
    return timer.refresh();
  };
}
