import { once } from 'node:events';
import { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { engineStatusCode } from './engine/engine-error.ts';
import { createPauseProgram } from './pause-elf.ts';
import { createTar } from './tar.ts';

/** Name of the default image for the pod sandbox, which the kubelet builds itself. */
export const defaultPauseImage = 'wherry/pause:1';

/** Makes sure that the image for the pod sandbox exists. The kubelet builds the default image, and pulls any other. */
export async function ensurePauseImage(docker: Docker, image: string): Promise<void> {
  if (await isPresent(docker, image)) return;
  if (image !== defaultPauseImage) {
    await waitForSuccess((await docker.pull(image)) as Readable);
    return;
  }
  const arch = process.arch;
  if (arch !== 'x64' && arch !== 'arm64') throw new Error(`no pause program for the architecture ${arch}`);
  const archive = Readable.from([createTar('pause', 0o755, createPauseProgram(arch))]);
  const [repo, tag] = image.split(':');
  const changes = ['ENTRYPOINT ["/pause"]', 'LABEL io.wherry=true'];
  await waitForSuccess((await docker.importImage(archive, { repo, tag, changes })) as unknown as Readable);
}

async function isPresent(docker: Docker, image: string): Promise<boolean> {
  try {
    await docker.getImage(image).inspect();
    return true;
  } catch (error) {
    if (engineStatusCode(error) === 404) return false;
    throw error;
  }
}

/** Reads the progress stream of a pull or import to its end. Throws if the last line reports an error. */
async function waitForSuccess(stream: Readable): Promise<void> {
  let tail = '';
  stream.on('data', (chunk: Buffer) => {
    tail = (tail + chunk.toString()).slice(-4096);
  });
  await once(stream, 'end');
  const failure = /"error":"((?:[^"\\]|\\.)*)"/.exec(tail);
  if (failure !== null) throw new Error(failure[1]);
}
