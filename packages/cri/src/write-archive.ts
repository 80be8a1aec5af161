import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { pack } from 'tar-stream';
import type { ImageConfiguration } from './images.ts';

/** An uncompressed tar archive with its digest. */
export interface Layer {
  readonly data: Buffer;
  readonly hash: string;
}

export interface NewImage {
  readonly names: readonly string[];
  readonly configuration: ImageConfiguration;
  /** The lowest layer is first. */
  readonly layers: readonly Layer[];
}

export function toLayer(data: Buffer): Layer {
  return { data, hash: createHash('sha256').update(data).digest('hex') };
}

/** Returns an archive of images for this host, in the format of `docker save`. A shared layer is in it only once. */
export function writeImageArchive(images: readonly NewImage[]): Readable {
  const files = new Map<string, Buffer>();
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
    for (const { hash, data } of layers) files.set(`${hash}.tar`, data);
    files.set(`${config.hash}.json`, config.data);
    return { Config: `${config.hash}.json`, RepoTags: names, Layers: layers.map(({ hash }) => `${hash}.tar`) };
  });
  const archive = pack();
  for (const [name, data] of files) archive.entry({ name }, data);
  archive.entry({ name: 'manifest.json' }, JSON.stringify(manifest));
  archive.finalize();
  return Readable.from(archive as AsyncIterable<Buffer>, { objectMode: false });
}
