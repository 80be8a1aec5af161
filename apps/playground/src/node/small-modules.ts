// node:http2, node:os, node:tls, node:url and node:v8
export { cwd as homedir } from './process.ts';
export const constants = {};
export const hostname = (): string => 'playground';
export const tmpdir = (): string => '/tmp';
export const networkInterfaces = (): object => ({});
export const createSecureContext = (): object => ({});
export const { URL } = globalThis;
export const getHeapStatistics = (): object => ({ heap_size_limit: 1 << 30 });

// node:stream/consumers
export const buffer = async (stream: AsyncIterable<Buffer>): Promise<Buffer> =>
  Buffer.concat(await Array.fromAsync(stream));
export const text = async (stream: AsyncIterable<Buffer>): Promise<string> => (await buffer(stream)).toString();

// node:util
export { deepEqual as isDeepStrictEqual } from '@wherry/apimachinery';
export const inspect = (value: unknown): string => JSON.stringify(value);
export const types = { isUint8Array: (value: unknown): boolean => value instanceof Uint8Array };
export function promisify(run: (...args: unknown[]) => void): (...args: unknown[]) => Promise<unknown> {
  return (...args) =>
    new Promise((resolve, reject) =>
      run(...args, (error?: Error, value?: unknown) => (error ? reject(error) : resolve(value))),
    );
}

// pino
const ignore = (): void => undefined;
export const stdSerializers = {};
export const stdTimeFunctions = {};
export const destination = (): object => ({ on: ignore });
export function pino(): object {
  const { debug: warn, error } = console;
  return { trace: ignore, debug: ignore, info: ignore, warn, error, fatal: error, isLevelEnabled: ignore, child: pino };
}

// Files of Wherry
export const deployFile = (name: string): string => `/usr/share/wherry/${name}`;
export async function download(): Promise<never> {
  throw new Error('this page connects to no other site. Save the file, and drop it on the page');
}
