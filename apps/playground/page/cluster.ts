import { createStore } from '@wherry/dashboard/page/state/store.ts';
import { proxy, wrap } from 'comlink';
import { deleteDB } from 'idb';
import type { PageApi, WorkerApi } from '../src/worker/messages.ts';

/** The name of the worker's script, which the build inserts. */
declare const workerFile: string;

/** Playgrounds in different folders of a site have different data. */
export const dataName = `wherry:${new URL('.', location.href).pathname}`;

export const phase = createStore<'starting' | 'running' | 'moved' | 'resetting' | Error>('starting');
export const aheadMs = createStore(0);
export const stoppedParts = createStore<readonly string[]>([]);
export const notices = createStore<readonly string[]>([]);

const maxNotices = 3;
/** Only a worker from a blob inherits the page's content security policy. */
const loader = new Blob([`import ${JSON.stringify(new URL(workerFile, import.meta.url))}`], {
  type: 'text/javascript',
});
const loaderUrl = URL.createObjectURL(loader);
const worker = startWorker();
worker.addEventListener('error', ({ message }) => {
  if (phase.get() === 'starting') end(new Error(message || 'Its program could not be loaded'));
  else warn(`The cluster had an internal error. If it no longer works, reload the page. ${message}`);
});

export const cluster = wrap<WorkerApi>(worker);

export function startWorker(): Worker {
  return new Worker(loaderUrl, { type: 'module' });
}

export function startCluster(page: Pick<PageApi, 'print' | 'edit' | 'share'>): void {
  const all: PageApi = {
    ...page,
    warn,
    setClock: (ms) => aheadMs.set(ms),
    setStopped: (parts) => stoppedParts.set(parts),
    moved: () => end('moved'),
  };
  cluster.start(dataName, proxy(all)).then(() => phase.set('running'), end);
}

/** Deletes the cluster and loads the page again. This needs no answer from the worker. */
export async function reset(): Promise<void> {
  end('resetting');
  // A browser that forbids storage has nothing to delete. After other failures, the next start reports the problem.
  await Promise.allSettled([Promise.try(() => deleteDB(dataName))]);
  if (location.hash.startsWith('#/')) history.replaceState(null, '', location.pathname);
  location.reload();
}

export function warn(message: string): void {
  if (!notices.get().includes(message)) notices.set([...notices.get(), message].slice(-maxNotices));
}

function end(reason: 'moved' | 'resetting' | Error): void {
  worker.terminate();
  phase.set(reason);
}
