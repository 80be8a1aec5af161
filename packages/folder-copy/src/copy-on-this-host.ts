import { type Duplex, duplexPair } from 'node:stream';
import { receiveFolder, type ReceiveOptions } from './receive-folder.ts';
import { sendFolder } from './send-folder.ts';

/** Runs both sides of a final copy in this process. The source is only read, by the same confined rsync as in a move. */
export async function copyOnThisHost(
  source: string,
  target: Omit<ReceiveOptions, 'connect' | 'isFinal'>,
): Promise<void> {
  const senders: Promise<unknown>[] = [];
  async function connect(request: string): Promise<Duplex> {
    const [near, far] = duplexPair();
    near.once('close', () => far.destroy());
    far.once('close', () => near.destroy());
    // The receiver throws the errors of a sender.
    senders.push(Promise.allSettled([sendFolder({ path: source, request, stream: far, signal: target.signal })]));
    return near;
  }
  try {
    await receiveFolder({ ...target, connect, isFinal: true });
  } catch (error) {
    throw new Error((error as Error).message.replace(/^on the (source|target) node, /, ''), { cause: error });
  } finally {
    await Promise.all(senders);
  }
}
