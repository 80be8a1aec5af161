import { posix } from 'node:path';
import type { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { readStream } from '@wherry/basics';
import type { ContainerCreateOptions } from 'dockerode';
import { ignoreIfGone, ignoreNotFound } from './engine/engine-error.ts';
import type { ImageAccounts } from './settings/container-groups.ts';
import { readTarEntry } from '../tar.ts';

const maxLinks = 5;
/** The author of an image decides the size of its files, and the kubelet keeps them in memory. */
const maxArchiveBytes = 4 << 20;

/**
 * Reads /etc/passwd and /etc/group of an image. Docker can read files only from containers, so a container is created
 * for this and removed afterwards.
 * @param labels labels of the pod for the container, so that it is removed with the pod if the kubelet is killed in the
 * meantime
 */
export async function readImageAccounts(
  docker: Docker,
  imageId: string,
  labels: Readonly<Record<string, string>>,
): Promise<ImageAccounts> {
  const options: ContainerCreateOptions = {
    Image: imageId,
    // Docker requires a command if the image defines none. The container never starts.
    Entrypoint: ['/'],
    Labels: { ...labels },
    HostConfig: { NetworkMode: 'none' },
  };
  const container = await docker.createContainer(options);
  try {
    const [passwd, group] = await Promise.all([readFile(container, '/etc/passwd'), readFile(container, '/etc/group')]);
    return { passwd, group };
  } finally {
    await ignoreIfGone(container.remove({ force: true, v: true }));
  }
}

/** Reads a file of the container, and follows symbolic links. Returns '' if it does not exist. */
async function readFile(container: Docker.Container, path: string, links = 0): Promise<string> {
  const archive = await container.getArchive({ path }).catch(ignoreNotFound);
  const tooLarge = `${path} of the image is larger than 4 MiB`;
  const entry = archive && (await readTarEntry(await readStream(archive as Readable, maxArchiveBytes, tooLarge)));
  if (entry?.link === undefined || links === maxLinks) return entry?.data.toString() ?? '';
  return readFile(container, posix.resolve(posix.dirname(path), entry.link), links + 1);
}
