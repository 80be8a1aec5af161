import { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { defaultPauseImage } from '../container-config.ts';
import { ignoreNotFound, waitForSuccess } from './engine/engine-error.ts';
import { createPauseProgram } from './pause-elf.ts';
import { createTar } from './tar.ts';

/** Makes sure that the image for the pod sandbox exists. The kubelet builds the default image, and pulls any other. */
export async function ensurePauseImage(docker: Docker, image: string): Promise<void> {
  if (await docker.getImage(image).inspect().catch(ignoreNotFound)) return;
  if (image !== defaultPauseImage) return waitForSuccess((await docker.pull(image)) as Readable, `pull of ${image}`);
  const arch = process.arch;
  if (arch !== 'x64' && arch !== 'arm64') throw new Error(`no pause program for the architecture ${arch}`);
  const archive = Readable.from([createTar('pause', 0o755, createPauseProgram(arch))]);
  const [repo, tag] = image.split(':');
  const changes = ['ENTRYPOINT ["/pause"]', 'LABEL io.wherry=true'];
  await waitForSuccess(
    (await docker.importImage(archive, { repo, tag, changes })) as unknown as Readable,
    `import of ${image}`,
  );
}
