import type { Writable } from 'node:stream';

/** Writes data. Resolves when the stream accepts more data or is closed. */
export async function writeToClient(to: Writable | undefined, data: Buffer): Promise<void> {
  if (to === undefined || to.destroyed || to.write(data)) return;
  await new Promise<void>((resolve) => {
    const done = (): void => {
      to.off('drain', done);
      to.off('close', done);
      resolve();
    };
    to.once('drain', done);
    to.once('close', done);
  });
}
