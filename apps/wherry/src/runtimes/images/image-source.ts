import { open } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Readable } from 'node:stream';
import { CliError, type Io } from '@wherry/command-line';
import Docker from 'dockerode';
import { ImageArchive } from './image-archive.ts';
import type { Image } from './image.ts';

/** Images to load. Images from a Docker engine are saved to an archive when the first node needs a layer. */
export interface ImageSource extends AsyncDisposable {
  readonly images: readonly Image[];
  archive(): Promise<ImageArchive>;
}

/** Default folder for archives. /tmp is not used, because it is in memory on many hosts. */
const defaultFolder = '/var/tmp';

/** Opens an image archive. @param path file that `docker save` wrote, or `-` for standard input */
export async function openImageArchive(path: string, io: Io): Promise<ImageSource> {
  const read = async (): Promise<ImageArchive> => {
    const input = path === '-' ? io.stdin : (await open(resolve(io.cwd, path))).createReadStream();
    return ImageArchive.read(input, folderOf(io));
  };
  const archive = await read().catch((error: Error) => {
    throw new CliError(`${path}: ${error.message}`);
  });
  return {
    images: archive.images,
    archive: () => Promise.resolve(archive),
    [Symbol.asyncDispose]: () => archive[Symbol.asyncDispose](),
  };
}

/** Finds images in the local Docker engine, or the one of DOCKER_HOST. @throws {CliError} if one does not exist */
export async function findEngineImages(names: readonly string[], io: Io): Promise<ImageSource> {
  const docker = new Docker();
  const images: Image[] = [];
  for (const name of names) images.push(await inspect(docker, name));
  let archive: Promise<ImageArchive> | undefined;
  return {
    images,
    archive: () => (archive ??= save(docker, images, io)),
    [Symbol.asyncDispose]: async () => (await archive?.catch(() => undefined))?.[Symbol.asyncDispose](),
  };
}

async function inspect(docker: Docker, name: string): Promise<Image> {
  const { Id, RepoTags, RootFS, Architecture } = await docker
    .getImage(name)
    .inspect()
    .catch((error: Error & { statusCode?: number }) => {
      if (error.statusCode === 404)
        throw new CliError(`the local Docker engine has no image ${name}; build or pull it first`);
      throw new CliError(`unable to read the image ${name} from the local Docker engine: ${error.message}`);
    });
  const tags = RepoTags ?? [];
  const named = tags.filter((tag) => tag === name || tag === `${name}:latest`);
  // If `name` is an ID, a digest, or contains the registry of Docker Hub, no tag equals it. Then all tags are used.
  if (tags.length === 0)
    throw new CliError(`the image ${name} has no name that a pod could use; give it one with "docker tag"`);
  return { id: Id, names: named.length > 0 ? named : tags, layers: RootFS.Layers ?? [], architecture: Architecture };
}

async function save(docker: Docker, images: readonly Image[], io: Io): Promise<ImageArchive> {
  const query = new URLSearchParams();
  for (const { names } of images) for (const name of names) query.append('names', name);
  const call = {
    // docker-modem removes the last character of a path with a query.
    path: `/images/get?${query.toString()}&`,
    method: 'GET',
    isStream: true,
    abortSignal: io.signal,
    statusCodes: { 200: true, 404: 'no such image', 500: 'server error' },
  };
  const stream = await new Promise<Readable>((done, fail) =>
    docker.modem.dial(call, (error: unknown, found: unknown) =>
      error ? fail(error as Error) : done(found as Readable),
    ),
  );
  return ImageArchive.read(stream, folderOf(io));
}

function folderOf(io: Io): string {
  return io.env['TMPDIR'] || defaultFolder;
}
