import { readFileSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import https from 'node:https';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { ApiserverProcess } from '../../harness/control-plane/apiserver-process.ts';
import { eventually } from '../../harness/wait.ts';
import type { Work } from './work-counter.ts';

export interface Request {
  readonly method: string;
  readonly path: string;
  readonly body?: string | Buffer;
  readonly headers?: Readonly<Record<string, string>>;
}

export interface Answer {
  readonly status: number;
  /** The beginning of the body. */
  readonly text: string;
  readonly bytes: number;
}

const counter = fileURLToPath(new URL('./work-counter.ts', import.meta.url));
const keptBytes = 256 * 1024;
/** The unit of the times in /proc. */
const tickMs = 10;

/** An apiserver process with a heap of 1 GB. */
export class MeasuredApiserver implements AsyncDisposable {
  readonly #process: ApiserverProcess;
  readonly #agent = new https.Agent({ keepAlive: true });
  readonly #workFile: string;

  private constructor(process: ApiserverProcess) {
    this.#process = process;
    this.#workFile = join(process.folder, 'work.json');
  }

  /** @param countsWork enables countWork(), which makes the apiserver slower */
  static async start(countsWork: boolean): Promise<MeasuredApiserver> {
    const server = new MeasuredApiserver(await ApiserverProcess.prepare());
    const nodeOptions = `--max-old-space-size=1024${countsWork ? ` --import=${counter}` : ''}`;
    // On a busy machine, the last of many large requests waits for minutes.
    await server.#process.start({ NODE_OPTIONS: nodeOptions, WORK_FILE: server.#workFile }, ['--request-timeout=20m']);
    return server;
  }

  send({ method, path, body, headers }: Request, agent: https.Agent | false = this.#agent): Promise<Answer> {
    return new Promise((resolve, reject) => {
      const options = { ...this.#process.identity, host: '127.0.0.1', agent, method, path, headers };
      const request = https.request(options, (response) => {
        let text = '';
        let bytes = 0;
        response.on('data', (part: Buffer) => {
          if (bytes < keptBytes) text += part.toString();
          bytes += part.length;
        });
        response.on('end', () => resolve({ status: response.statusCode!, text, bytes }));
        response.on('error', reject);
      });
      request.on('error', reject);
      request.end(body);
    });
  }

  /** Returns the work that the apiserver does while a function runs. */
  async countWork<T>(run: () => Promise<T>): Promise<{ result: T; work: Work }> {
    await this.#takeWork();
    return { result: await run(), work: await this.#takeWork() };
  }

  async #takeWork(): Promise<Work> {
    await rm(this.#workFile, { force: true });
    process.kill(this.#process.pid!, 'SIGUSR2');
    const read = async () => JSON.parse(await readFile(this.#workFile, 'utf8')) as Work;
    return eventually(read, 300_000);
  }

  /**
   * Asks for /readyz again and again while a function runs, each time on a new connection like a probe. Returns the
   * most CPU time that the apiserver's event loop used during one of these requests.
   */
  async longestWait<T>(run: () => Promise<T>): Promise<{ result: T; waitMs: number }> {
    let waitMs = 0;
    let isOver = false;
    const probe = async (): Promise<void> => {
      for (let isLast = false; !isLast; await sleep(20)) {
        isLast = isOver;
        const before = this.#cpuMs();
        await this.send({ method: 'GET', path: '/readyz' }, false);
        waitMs = Math.max(waitMs, this.#cpuMs() - before);
      }
    };
    const [result] = await Promise.all([run().finally(() => (isOver = true)), probe()]);
    return { result, waitMs };
  }

  #cpuMs(): number {
    const { pid } = this.#process;
    const [user, system] = readFileSync(`/proc/${pid}/task/${pid}/stat`, 'utf8')
      .split(') ')[1]!
      .split(' ')
      .slice(11, 13);
    return (Number(user) + Number(system)) * tickMs;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#agent.destroy();
    await this.#process[Symbol.asyncDispose]();
  }
}
