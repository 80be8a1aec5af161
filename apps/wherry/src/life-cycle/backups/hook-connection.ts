import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { type BackupHookReply, backupHooks } from '@wherry/api';
import { humanDuration } from '@wherry/basics';
import type { ClusterPaths } from '../../host/paths.ts';

/** The time that the kubelet gets for a reply, in addition to that of a hook. */
const replyMs = 30_000;

/**
 * A connection over which the kubelet runs the hooks of some claims; `backupHooks` describes the messages. Call the
 * methods in their order. A failure of the connection is returned as `unprepared`.
 */
export class HookConnection {
  readonly #socket: Socket;
  readonly #lines: AsyncIterator<string>;

  constructor({ kubeletRoot }: ClusterPaths, signal: AbortSignal | undefined) {
    this.#socket = connect({ path: join(kubeletRoot, backupHooks.folder, 'kubelet.sock'), ...(signal && { signal }) });
    const reader = createInterface(this.#socket);
    this.#lines = reader[Symbol.asyncIterator]();
    // The reader reports errors only until the kubelet has closed the connection.
    this.#socket.on('error', () => reader.close());
  }

  waitForKubelet(): Promise<BackupHookReply> {
    return this.#receive(replyMs);
  }

  runPreHooks(claims: readonly string[]): Promise<BackupHookReply> {
    return this.#ask(claims);
  }

  /** Also ends the connection. */
  runPostHooks(): Promise<BackupHookReply> {
    return this.#ask({}).finally(() => this.#socket.destroy());
  }

  #ask(message: object): Promise<BackupHookReply> {
    if (this.#socket.writable) this.#socket.write(`${JSON.stringify(message)}\n`);
    return this.#receive(backupHooks.maxTimeoutMs + replyMs);
  }

  async #receive(timeoutMs: number): Promise<BackupHookReply> {
    const giveUp = () => this.#socket.destroy(new Error(`no answer within ${humanDuration(timeoutMs)}`));
    const timer = setTimeout(giveUp, timeoutMs);
    try {
      const line = await this.#lines.next();
      if (line.done) throw new Error('the connection ended');
      return JSON.parse(line.value) as BackupHookReply;
    } catch (error) {
      this.#socket.destroy();
      const { message, code = message } = error as NodeJS.ErrnoException;
      return { unprepared: `its pod has hooks, but the kubelet is not available to run them (${code})` };
    } finally {
      clearTimeout(timer);
    }
  }
}
