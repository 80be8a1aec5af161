import { fromBytes, readFileOf, toBytes, type Program } from '@wherry/shell';
import type { JqMessage, JqRequest, JqResult } from '../../jq/messages.ts';
import { parseJqArguments } from './jq-arguments.ts';

/** The name of the script of jq's worker, which the build inserts. */
declare const jqFile: string;
declare class Worker {
  constructor(url: string, options: { type: 'module' });
  onmessage: (event: { data: JqMessage }) => void;
  onerror: (event: Event) => void;
  postMessage(request: JqRequest): void;
  terminate(): void;
}

const maxDownloadMs = 60_000;
const maxRunMs = 10_000;
const failures = {
  download: 'could not be loaded. Check your connection and try again, or reload the page',
  memory: 'the filter needs more memory than this tab gives it',
  time: `the filter was stopped after ${maxRunMs / 1000} seconds`,
};

/** Only one worker runs at a time, because each can take 256 MiB. */
let lastRun: Promise<unknown> = Promise.resolve();

/** Runs the real jq when its input has ended. */
export const jq: Program = async (process) => {
  // Only "wherry lesson verify" runs this code outside a browser.
  if (!('Worker' in globalThis)) {
    await process.printError('jq: it runs only in a browser. Use "kubectl get -o jsonpath" in a solution\n');
    return 127;
  }
  const env = Object.fromEntries(Array.from(process.env, ([name, value]) => [name, fromBytes(value)]));
  const parsed = parseJqArguments(process.args.map(fromBytes), env);
  if ('unsupported' in parsed) {
    process.notSimulated(`the option ${parsed.unsupported} of jq`);
    return 2;
  }
  const { filter, flags, files } = parsed;
  let input = '';
  for (const name of files) input += Buffer.from(await readFileOf(process, toBytes(name)), 'latin1').toString();
  const run = lastRun.then(() => runInWorker({ input, filter, flags }, process.signal));
  lastRun = Promise.allSettled([run]);
  const { stdout, stderr, exitCode } = await run;
  await process.print(Buffer.from(stdout).toString('latin1'));
  await process.printError(Buffer.from(stderr).toString('latin1'));
  return exitCode;
};

async function runInWorker(request: JqRequest, signal: AbortSignal): Promise<JqResult> {
  signal.throwIfAborted();
  const { promise, resolve, reject } = Promise.withResolvers<JqResult>();
  const fail = (reason: keyof typeof failures): void =>
    resolve({ stdout: '', stderr: `jq: ${failures[reason]}\n`, exitCode: 2 });
  // Only a worker from a blob inherits the content security policy.
  const loader = `import ${JSON.stringify(new URL(jqFile, import.meta.url))}`;
  const url = URL.createObjectURL(new Blob([loader], { type: 'text/javascript' }));
  const worker = new Worker(url, { type: 'module' });
  let timer = setTimeout(() => fail('download'), maxDownloadMs);
  worker.onerror = (event) => {
    // The page would otherwise report an error of the cluster.
    event.preventDefault();
    fail('download');
  };
  worker.onmessage = ({ data }) => {
    if (data === 'started') {
      clearTimeout(timer);
      timer = setTimeout(() => fail('time'), maxRunMs);
    } else if ('failure' in data) {
      console.debug('jq failed:', data.detail);
      fail(data.failure);
    } else {
      resolve(data);
    }
  };
  signal.addEventListener('abort', () => reject(signal.reason));
  worker.postMessage(request);
  try {
    return await promise;
  } finally {
    clearTimeout(timer);
    worker.terminate();
    URL.revokeObjectURL(url);
  }
}
