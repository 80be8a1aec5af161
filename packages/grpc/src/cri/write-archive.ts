import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { pack } from 'tar-stream';
import type { ImageConfiguration } from './images.ts';

/** Content that can be read several times, so that a large one need not be in memory. */
export interface Content {
  readonly bytes: number;
  read(): Iterable<Buffer> | AsyncIterable<Buffer>;
}

/** An uncompressed tar archive with its digest. */
export interface Layer extends Content {
  readonly hash: string;
}

export interface TarFile extends Content {
  readonly name: string;
  readonly mode?: number;
}

export interface NewImage {
  readonly names: readonly string[];
  readonly configuration: ImageConfiguration;
  /** The lowest layer is first. */
  readonly layers: readonly Layer[];
}

export function toLayer(data: Buffer): Layer {
  return { bytes: data.length, read: () => [data], hash: createHash('sha256').update(data).digest('hex') };
}

/** Returns a layer that reads the files again whenever it is written. */
export async function layerOfFiles(files: readonly TarFile[]): Promise<Layer> {
  const hash = createHash('sha256');
  let bytes = 0;
  for await (const chunk of writeTar(files) as AsyncIterable<Buffer>) {
    hash.update(chunk);
    bytes += chunk.length;
  }
  return { bytes, read: () => writeTar(files), hash: hash.digest('hex') };
}

/** Returns an archive of images for this host, in the format of `docker save`. A shared layer is in it only once. */
export function writeImageArchive(images: readonly NewImage[]): Readable {
  const files = new Map<string, Content>();
  const manifest = images.map(({ names, configuration, layers }) => {
    const config = toLayer(
      Buffer.from(
        JSON.stringify({
          architecture: process.arch === 'x64' ? 'amd64' : process.arch,
          os: 'linux',
          config: configuration,
          rootfs: { type: 'layers', diff_ids: layers.map(({ hash }) => `sha256:${hash}`) },
        }),
      ),
    );
    for (const layer of layers) files.set(`${layer.hash}.tar`, layer);
    files.set(`${config.hash}.json`, config);
    return { Config: `${config.hash}.json`, RepoTags: names, Layers: layers.map(({ hash }) => `${hash}.tar`) };
  });
  files.set('manifest.json', toLayer(Buffer.from(JSON.stringify(manifest))));
  return writeTar([...files].map(([name, content]) => ({ name, ...content })));
}

/** The time of the files is fixed, so that equal files give equal digests. */
function writeTar(files: readonly TarFile[]): Readable {
  const archive = pack();
  const addFiles = async (): Promise<void> => {
    for (const { name, mode = 0o644, bytes, read } of files)
      await pipeline(Readable.from(read()), archive.entry({ name, mode, size: bytes, mtime: new Date(0) }));
    archive.finalize();
  };
  async function* chunks(): AsyncGenerator<Buffer> {
    addFiles().catch((error: Error) => archive.destroy(error));
    yield* archive as AsyncIterable<Buffer>;
  }
  return Readable.from(chunks(), { objectMode: false });
}
