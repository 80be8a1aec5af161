import { Readable } from 'node:stream';
import { ownImageName } from '@wherry/api/pod-logic';
import type Docker from 'dockerode';
import { ignoreNotFound, waitForSuccess } from './engine/engine-error.ts';
import { createPauseLayer } from '../pause-elf.ts';

/** Makes sure that the image for the pod sandbox exists. The kubelet builds one under wherry/, and pulls any other. */
export async function ensurePauseImage(docker: Docker, image: string): Promise<void> {
  if (await docker.getImage(image).inspect().catch(ignoreNotFound)) return;
  if (ownImageName(image) === undefined)
    return waitForSuccess((await docker.pull(image)) as Readable, `pull of ${image}`);
  const archive = Readable.from([await createPauseLayer()]);
  const changes = ['ENTRYPOINT ["/pause"]', 'LABEL io.wherry=true'];
  await waitForSuccess(
    (await docker.importImage(archive, { repo: image, changes })) as unknown as Readable,
    `import of ${image}`,
  );
}
