import { Readable } from 'node:stream';
import { ownImageName } from '@wherry/api/pod-logic';
import type Docker from 'dockerode';
import { flushImageStore, isDockerImageDamaged } from '@wherry/host/image-damage';
import type { RuntimeInfo } from '../container-runtime.ts';
import { ignoreNotFound, waitForSuccess } from './engine/engine-error.ts';
import { createPauseLayer } from '../pause-elf.ts';

/** Provides the image for the pod sandbox. One under wherry/ is built if it is missing or damaged. Any other is pulled. */
export async function ensurePauseImage(
  docker: Docker,
  { sandboxImage: image, imageFsPath }: RuntimeInfo,
): Promise<void> {
  const isOwn = ownImageName(image) !== undefined;
  const mustReplace = isOwn && (await isDockerImageDamaged(docker.getImage(image)));
  if (!mustReplace && (await docker.getImage(image).inspect().catch(ignoreNotFound))) return;
  if (!isOwn) return waitForSuccess((await docker.pull(image)) as Readable, `pull of ${image}`);
  const archive = Readable.from([await createPauseLayer()]);
  const changes = ['ENTRYPOINT ["/pause"]', 'LABEL io.wherry=true'];
  await waitForSuccess(
    (await docker.importImage(archive, { repo: image, changes })) as unknown as Readable,
    `import of ${image}`,
  );
  await flushImageStore(imageFsPath);
}
