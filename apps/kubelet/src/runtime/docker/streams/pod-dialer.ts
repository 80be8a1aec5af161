import { spawn, type ChildProcess } from 'node:child_process';
import { Socket } from 'node:net';

interface Helper {
  readonly child: ChildProcess;
  readonly waiting: Map<number, { resolve(socket: Socket): void; reject(error: Error): void }>;
  timer: NodeJS.Timeout | undefined;
  errors: string;
}

const idleMs = 30_000;
const answerTimeoutMs = 20_000;
const maxWaiting = 200;
const connectTimeoutMs = 10_000;
const script = new URL('./connect-inside.ts', import.meta.url).pathname;

/**
 * Opens connections to the localhost of pods, for port-forward. A helper process in the pod's network namespace
 * connects, and passes the open socket to the kubelet. There is one helper for each sandbox, which ends when it is
 * idle.
 */
export class PodDialer {
  readonly #helpers = new Map<string, Helper>();
  #nextId = 0;

  /** Connects to a port on the localhost of the node, for pods in the host network. */
  dialHost(port: number): Promise<Socket> {
    return new Promise((resolve, reject) => {
      const socket = new Socket({ allowHalfOpen: true });
      socket.setTimeout(connectTimeoutMs, () => socket.destroy(new Error(`connect to port ${port}: timed out`)));
      // If localhost has several addresses, the error has no message, and contains one error for each.
      const failed = (error: Error): void => reject(error instanceof AggregateError ? error.errors[0] : error);
      socket.once('error', failed);
      socket.connect(port, 'localhost', () => {
        socket.setTimeout(0);
        socket.off('error', failed);
        resolve(socket);
      });
    });
  }

  /**
   * Connects to a port on the localhost of a pod.
   * @param pid a process in the pod's network namespace
   */
  dial(sandboxId: string, pid: number, port: number): Promise<Socket> {
    const helper = this.#helper(sandboxId, pid);
    if (helper.waiting.size >= maxWaiting) return Promise.reject(new Error('too many pending connections'));
    const id = this.#nextId++;
    clearTimeout(helper.timer);
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => settle(() => reject(new Error('timed out'))), answerTimeoutMs);
      const settle = (finish: () => void): void => {
        clearTimeout(timer);
        helper.waiting.delete(id);
        if (helper.waiting.size === 0) this.#stopWhenIdle(helper);
        finish();
      };
      helper.waiting.set(id, {
        resolve: (socket) => settle(() => resolve(socket)),
        reject: (error) => settle(() => reject(error)),
      });
      helper.child.send({ id, port }, (error) => {
        if (error) helper.waiting.get(id)?.reject(error);
      });
    });
  }

  close(): void {
    for (const { child } of this.#helpers.values()) child.kill('SIGKILL');
  }

  #stopWhenIdle(helper: Helper): void {
    clearTimeout(helper.timer);
    helper.timer = setTimeout(() => {
      if (helper.child.connected) helper.child.disconnect();
    }, idleMs);
    helper.timer.unref();
  }

  #helper(sandboxId: string, pid: number): Helper {
    const known = this.#helpers.get(sandboxId);
    if (known?.child.connected) return known;
    const args = ['-t', String(pid), '-n', '--', process.execPath, script];
    const child = spawn('nsenter', args, { stdio: ['ignore', 'ignore', 'pipe', 'ipc'] });
    const helper: Helper = { child, waiting: new Map(), timer: undefined, errors: '' };
    this.#helpers.set(sandboxId, helper);
    const onEnd = (why: string): void => {
      clearTimeout(helper.timer);
      if (this.#helpers.get(sandboxId) === helper) this.#helpers.delete(sandboxId);
      for (const { reject } of helper.waiting.values()) reject(new Error(why));
    };
    child.stderr?.on('data', (chunk: Buffer) => {
      helper.errors = (helper.errors + chunk.toString()).slice(-1_000);
    });
    child.once('error', (error) => onEnd(error.message));
    child.once('exit', () => onEnd(`cannot enter the network namespace of the pod: ${helper.errors.trim()}`));
    child.on('message', (message, handle) => {
      const { id, error } = message as { id: number; error?: string };
      const request = helper.waiting.get(id);
      if (!(handle instanceof Socket)) return request?.reject(new Error(error ?? 'no connection'));
      handle.allowHalfOpen = true;
      if (request === undefined) handle.destroy();
      else request.resolve(handle);
    });
    return helper;
  }
}
