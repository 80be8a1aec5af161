import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { createConnection, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { type ReceiveOptions, receiveFolder } from '../receive-folder.ts';
import { sendFolder } from '../send-folder.ts';

/** Both sides of a copy in one process: from `source` to `disk/target`, below one folder. */
export class FolderCopy {
  readonly dir: string;
  /** The bytes that the source sent, and its errors, in the last call. */
  sentBytes = 0;
  sourceErrors: string[] = [];
  #senders: Promise<unknown>[] = [];

  constructor(dir: string) {
    this.dir = dir;
    for (const name of ['source', 'disk/target', 'work']) mkdirSync(join(dir, name), { recursive: true });
  }

  async receive(options: Partial<ReceiveOptions> = {}): Promise<void> {
    this.sentBytes = 0;
    this.sourceErrors = [];
    try {
      await receiveFolder({
        path: join(this.dir, 'disk/target'),
        workDir: join(this.dir, 'work'),
        isFinal: true,
        reserveBytes: 0,
        connect: (request) => this.connect(request),
        onProgress: () => undefined,
        signal: new AbortController().signal,
        ...options,
      });
    } finally {
      await this.waitForSource();
    }
  }

  async connect(request: string, signal: AbortSignal = new AbortController().signal): Promise<Socket> {
    const [client, stream] = await this.socketPair();
    const sender = sendFolder({ path: join(this.dir, 'source'), request, stream, signal })
      .catch((error: Error) => this.sourceErrors.push(error.message))
      .finally(() => {
        this.sentBytes += stream.bytesWritten;
      });
    this.#senders.push(sender);
    return client;
  }

  async waitForSource(): Promise<void> {
    await Promise.all(this.#senders.splice(0));
  }

  async socketPair(): Promise<[Socket, Socket]> {
    const path = join(this.dir, 'socket');
    const server = createServer().listen(path);
    const client = createConnection(path);
    const [[accepted]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
    server.close();
    return [client, accepted];
  }
}
