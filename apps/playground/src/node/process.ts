export const env: Record<string, string> = {};
export const argv: string[] = [];
export const platform = 'browser';
export const arch = 'js';
export const version = '';
export const versions = { node: version, v8: version };

export const cwd = (): string => '/root';
export const uptime = (): number => performance.now() / 1000;
export const emitWarning = (message: string): void => console.warn(message);

export function nextTick(callback: (...args: unknown[]) => void, ...args: unknown[]): void {
  queueMicrotask(() => callback(...args));
}

export function hrtime([seconds, nanoseconds] = [0, 0]): number[] {
  return [0, (uptime() - seconds) * 1e9 - nanoseconds];
}
