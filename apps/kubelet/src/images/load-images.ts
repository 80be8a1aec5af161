import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type Docker from 'dockerode';
import { engineMessage, findStreamError } from '../runtime/docker/engine/engine-error.ts';
import { failureStatus, successStatus } from '../server/session-status.ts';
import type { RemoteSession } from '../server/remote-session.ts';

/**
 * Loads the image archive that `wherry image load` sends as standard input. If the client disconnects before the end,
 * the request to Docker is aborted, and no image is loaded.
 */
export async function serveImageLoad(docker: Docker, session: RemoteSession, onLoaded: () => void): Promise<void> {
  try {
    if (session.stdin === undefined) throw new Error('the image archive is missing');
    const options = { quiet: true, abortSignal: session.disconnected };
    const output = (await docker.loadImage(session.stdin, options)) as Readable;
    const failure = findStreamError(await text(output));
    if (failure !== undefined) throw new Error(failure);
    onLoaded();
    await session.finish(successStatus);
  } catch (error) {
    await session.finish(failureStatus(engineMessage(error)));
  }
}
