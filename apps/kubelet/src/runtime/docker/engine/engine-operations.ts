import type Docker from 'dockerode';
import type { OperationObserver } from '../../container-config.ts';
import { engineStatusCode, toEngineError } from './engine-error.ts';

/** Requests of Docker's API, and the operation of the Container Runtime Interface (CRI) that each corresponds to. */
const operations: readonly (readonly [method: string, path: RegExp, operation: string])[] = [
  ['POST', /^\/containers\/create/, 'create_container'],
  ['POST', /^\/containers\/[^/]+\/start/, 'start_container'],
  ['POST', /^\/containers\/[^/]+\/stop/, 'stop_container'],
  ['POST', /^\/containers\/[^/]+\/update/, 'update_container_resources'],
  ['POST', /^\/containers\/[^/]+\/exec/, 'exec'],
  ['POST', /^\/containers\/[^/]+\/attach/, 'attach'],
  ['DELETE', /^\/containers\//, 'remove_container'],
  ['GET', /^\/containers\/json/, 'list_containers'],
  ['GET', /^\/containers\/[^/]+\/json/, 'container_status'],
  ['POST', /^\/images\/create/, 'pull_image'],
  ['DELETE', /^\/images\//, 'remove_image'],
  ['GET', /^\/images\/json/, 'list_images'],
  ['GET', /^\/images\/.+\/json/, 'image_status'],
  ['GET', /^\/info/, 'status'],
  ['GET', /^\/version/, 'version'],
];

/**
 * Returns the name of the CRI operation for a request to Docker, as in upstream's metrics. Returns undefined if there
 * is no such operation.
 */
export function criOperation(method: string, path: string): string | undefined {
  return operations.find(([wanted, pattern]) => wanted === method && pattern.test(path))?.[2];
}

/** Makes a client report its requests to `observe`, and fail with a RuntimeError after an error response. */
export function interceptRequests(client: Docker, observe?: OperationObserver, timeoutMs?: number): void {
  const dial = client.modem.dial.bind(client.modem);
  client.modem.dial = (options, callback) => {
    const operation = criOperation(options.method ?? '', options.path ?? '');
    const beganMs = performance.now();
    dial(options, (error, result) => {
      const tookMs = performance.now() - beganMs;
      if (error && timeoutMs) explainTimeout(error, tookMs, timeoutMs);
      // 304 and 404 are expected: the kubelet stops containers that have just exited, and inspects containers that have
      // just been removed.
      const hasFailed = Boolean(error) && ![304, 404].includes(engineStatusCode(error) ?? 0);
      if (operation !== undefined) observe?.(operation, tookMs / 1000, hasFailed);
      callback?.(error && toEngineError(error), result);
    });
  };
}

/** At its time limit, the library closes the connection. Node reports that as if the engine had hung up. */
function explainTimeout(error: NodeJS.ErrnoException, tookMs: number, timeoutMs: number): void {
  // Timers count whole milliseconds, so they can fire slightly early.
  if (error.code === 'ECONNRESET' && tookMs >= timeoutMs - 2)
    error.message = `Docker did not answer within ${timeoutMs / 1000}s`;
}
