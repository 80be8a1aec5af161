import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { MessageChannel, Worker } from 'node:worker_threads';
import { proxy, wrap, type Endpoint, type Remote } from 'comlink';
import type { Files } from '../src/build/serve.ts';
import type { PageApi, WorkerApi } from '../src/worker/messages.ts';

/**
 * The worker of the playground in a thread. Its script has none of Node's modules, so a lesson reaches no file and no
 * address of this machine.
 */
export interface ThreadCluster extends AsyncDisposable {
  readonly worker: Remote<WorkerApi>;
  /** Rejects if the thread fails, for example at its memory limit. */
  readonly failed: Promise<never>;
  /** Returns the time of the cluster. */
  nowMs(): number;
}

const maxHeapMb = 1_024;

/** Gives the thread the globals of a browser's worker, whose timers are numbers. */
const loader = `
const { port, script } = require('node:worker_threads').workerData;
for (const name of ['addEventListener', 'removeEventListener', 'postMessage']) globalThis[name] = port[name].bind(port);
for (const name of ['Timeout', 'Interval']) {
  const set = globalThis['set' + name];
  const clear = globalThis['clear' + name];
  globalThis['set' + name] = (...args) => Number(set(...args));
  globalThis['clear' + name] = (timer) => clear(Number(timer));
}
import(script);
`;

export async function startThreadCluster(files: Files): Promise<ThreadCluster> {
  await using resources = new AsyncDisposableStack();
  const folder = await mkdtemp(join(tmpdir(), 'wherry-lesson-'));
  const path = join(folder, 'worker.mjs');
  const { port1, port2: port } = new MessageChannel();
  try {
    await writeFile(path, files.get(files.keys().find((name) => name.startsWith('page/worker-'))!)!);
    const thread = new Worker(loader, {
      eval: true,
      workerData: { port, script: pathToFileURL(path).href },
      transferList: [port],
      resourceLimits: { maxOldGenerationSizeMb: maxHeapMb },
      // The daemons log failures that are normal in a lesson.
      stdout: true,
      stderr: true,
    });
    thread.stdout.resume();
    thread.stderr.resume();
    resources.defer(async () => void (await thread.terminate()));
    const failed = new Promise<never>((_, reject) => thread.once('error', reject));
    const worker = wrap<WorkerApi>(port1 as unknown as Endpoint);
    let aheadMs = 0;
    const setClock = (ms: number): void => {
      aheadMs = ms;
    };
    await Promise.race([worker.start('', proxy({ ...absentPage, setClock })), failed]);
    const started = resources.move();
    return { worker, failed, nowMs: () => Date.now() + aheadMs, [Symbol.asyncDispose]: () => started.disposeAsync() };
  } finally {
    await rm(folder, { recursive: true });
  }
}

const needsPerson = async (): Promise<never> => {
  throw new Error('this command needs a person, so a solution cannot use it');
};

/** Nobody sees the terminal, and the only warning is that the cluster is not saved. */
const absentPage: Omit<PageApi, 'setClock'> = {
  print: async () => undefined,
  edit: needsPerson,
  share: needsPerson,
  setStopped: () => undefined,
  warn: () => undefined,
  moved: () => undefined,
};
