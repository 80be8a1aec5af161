import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';

const timeoutMs = 600_000;

/** The process of hollow-nodes.ts, which simulates all nodes of a cluster. */
export class NodesProcess implements Disposable {
  readonly #child: ChildProcess;

  constructor(kubeconfig: string) {
    this.#child = fork(fileURLToPath(new URL('./hollow-nodes.ts', import.meta.url)), [kubeconfig], {
      execArgv: ['--max-semi-space-size=64'],
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
  }

  get isRunning(): boolean {
    return this.#child.connected;
  }

  /** Resolves when the nodes exist. */
  async add(names: readonly string[]): Promise<void> {
    this.#child.send(names);
    await once(this.#child, 'message', { signal: AbortSignal.timeout(timeoutMs) });
  }

  [Symbol.dispose](): void {
    this.#child.kill('SIGKILL');
  }
}
