import {
  commandNames,
  Machine,
  Pipe,
  socketPair,
  Space,
  toBytes,
  type Network,
  type SpawnOptions,
} from '@wherry/shell';
import { Processor, type Cluster } from '@wherry/standalone/for-playground';
import type { PageApi } from '../messages.ts';
import { childProcesses } from '../../node/child-process.ts';
import { files } from '../../node/fs.ts';
import { apiserverPort, findServer, isLocal } from '../../node/net.ts';
import { complete } from './complete.ts';
import { jq } from './jq.ts';
import { createKubectl } from './kubectl.ts';
import { explainMissing, explainUnreachable, missingTools } from './missing-tools.ts';
import { createPagePrograms } from './page-programs.ts';

const environment = { HOME: '/root', PS1: '\x1b[1;36m\\w $\x1b[m ', TERM: 'xterm' };
const greeting = 'Type \x1b[1mhelp\x1b[m, or try:\r\n  kubectl create deployment web --image=nginx\r\n\r\n';
const { signal: never } = new AbortController();

/** As on the machine of `wherry play`, only NodePorts, Ingresses, port-forward and proxy lead into the cluster. */
const network: Network = {
  addresses: ['127.0.0.1'],
  query: () => 'outside',
  ping: (address) => (isLocal(address) ? 'answered' : 'outside'),
  servesHttps: (port) => port === apiserverPort,
  listen: () => undefined,
  connect(address, port) {
    if (!isLocal(address)) return 'outside';
    const server = findServer(address, port);
    if (!server) return 'refused';
    const [near, far] = socketPair();
    server.accept(far);
    return near;
  },
};

/** The user's shell. It starts again when it has ended. */
export class Terminal {
  readonly #keyboard = new Pipe();
  readonly #screen = new Pipe();
  readonly #size = { columns: 80, rows: 24 };
  readonly #machine: Machine;
  readonly #processor: Processor;

  constructor(clock: Cluster['clock'], page: PageApi) {
    const kubectl = createKubectl('kubectl', this.#size, () => clock.now());
    const wherry = createKubectl('wherry', this.#size, () => clock.now());
    const programs = new Map(Object.entries({ kubectl, wherry, k: kubectl, jq, ...createPagePrograms(page) }));
    const names = [...commandNames, ...programs.keys()];
    // The shell reports a missing tool to `onNotSimulated`. Other names are "not found".
    const hasCommand = (name: string): boolean => names.includes(name) || missingTools.includes(name);
    this.#machine = new Machine({
      hostname: 'playground',
      memory: new Space(64 << 20),
      files,
      network,
      clock,
      programs,
      hasCommand,
      absentCommands: missingTools,
    });
    this.#processor = new Processor(clock);
    childProcesses.shell = {
      run: (command, env, pipes) => this.#run(command, env, pipes && { ...pipes, tty: false }),
      explainMissing: (name) => explainMissing(`the command ${name}`),
    };
    void this.#showScreen(page);
    void this.#runShells(names);
  }

  type(keys: string): Promise<void> {
    return this.#keyboard.write(toBytes(keys), never);
  }

  resize(columns: number, rows: number): void {
    Object.assign(this.#size, { columns, rows });
  }

  async #showScreen(page: PageApi): Promise<void> {
    for (;;) {
      const bytes = await this.#screen.read(never);
      if (bytes === undefined) return;
      await page.print(Buffer.from(bytes, 'latin1'));
    }
  }

  async #runShells(names: readonly string[]): Promise<never> {
    // Only the first shell reads the file, so that an `exit` in it cannot lock the user out.
    if (files.stat('/root/.bashrc')) await this.type('source ~/.bashrc\r');
    for (;;) {
      await this.#screen.write(greeting, never);
      await this.#run(['bash'], environment, {
        stdin: this.#keyboard,
        columns: () => this.#size.columns,
        rows: () => this.#size.rows,
        complete: (line, cwd) => complete(line, cwd, names),
      });
      this.#machine.killAll();
    }
  }

  async #run(command: string[], env: Record<string, string>, more?: Partial<SpawnOptions>): Promise<number> {
    const stdout = this.#screen;
    const stderr = this.#screen;
    const step = this.#processor.createStep(() => undefined);
    let noted: Promise<void> | undefined;
    const process = this.#machine.spawn({
      stdout,
      stderr,
      tty: true,
      ...more,
      cwd: '/root',
      command: command.map(toBytes),
      env: new Map(Object.entries(env).map(([name, value]) => [name, toBytes(value)])),
      // A loop must not write notes faster than the screen shows them.
      step: () => noted ?? step(),
      onNotSimulated(what, kind) {
        const note = kind === 'network' ? explainUnreachable(what) : explainMissing(what);
        noted = stderr.write(`${note}\n`.replaceAll('\n', '\r\n'), never).then(() => {
          noted = undefined;
        });
      },
    });
    if (typeof process === 'string') throw new Error(process);
    return process.exited;
  }
}
