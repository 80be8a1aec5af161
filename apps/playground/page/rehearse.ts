import type { RehearsalReport } from '@wherry/rehearsal/report';
import { wrap } from 'comlink';
import type { WorkerApi } from '../src/worker/messages.ts';
import { cluster, startWorker } from './cluster.ts';

const timeoutMs = 120_000;
/** The copy keeps to the timeout itself, but only after its script has loaded. */
const overtimeMs = 30_000;

/** Plays the loss of a node in a second worker, which shares nothing with the cluster and can be ended at any time. */
export async function rehearse(node: string, signal: AbortSignal): Promise<RehearsalReport> {
  const source = await cluster.readSource();
  signal.throwIfAborted();
  const worker = startWorker();
  const { promise, resolve, reject } = Promise.withResolvers<RehearsalReport>();
  signal.addEventListener('abort', () => reject(signal.reason));
  worker.addEventListener('error', ({ message }) => reject(new Error(message || 'Its program could not be loaded.')));
  wrap<WorkerApi>(worker)
    .rehearse({ source, change: { action: 'lose', nodes: [node] }, timeoutMs })
    .then(resolve, reject);
  const timer = setTimeout(() => reject(new Error('The copy did not finish in time.')), timeoutMs + overtimeMs);
  try {
    return await promise;
  } finally {
    clearTimeout(timer);
    worker.terminate();
  }
}
