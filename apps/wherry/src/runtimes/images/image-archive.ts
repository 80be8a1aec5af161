import { createHash, randomUUID } from 'node:crypto';
import { type FileHandle, open, unlink } from 'node:fs/promises';
import { join, posix } from 'node:path';
import type { Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { CliError } from '@wherry/command-line';
import { readTar, TarError } from '@wherry/kubectl/tar';
import { pack } from 'tar-stream';
import { familiarName, type Image } from './image.ts';

/** Image in an archive. The image ID is the digest of the image's configuration. */
export interface ArchivedImage extends Image {
  readonly config: Buffer;
  /** Files of the archive, in the order of the layers. */
  readonly files: readonly ArchivedFile[];
}

interface ArchivedFile {
  readonly offset: number;
  readonly sizeBytes: number;
}

/** An entry of manifest.json. */
interface ManifestEntry {
  readonly Config: string;
  readonly RepoTags: readonly string[] | null;
  readonly Layers: readonly string[];
}

const chunkBytes = 256 * 1024;
/** Maximum size of manifest.json and of an image's configuration, which are held in memory. */
const maxDocumentBytes = 16 << 20;
const maxLinks = 8;

/**
 * Archive that `docker save` wrote. It is kept in a file, because the list of its images comes last, and because
 * several nodes need different parts of it.
 */
export class ImageArchive implements AsyncDisposable {
  readonly images: readonly ArchivedImage[];
  readonly #file: FileHandle;

  private constructor(file: FileHandle, images: readonly ArchivedImage[]) {
    this.#file = file;
    this.images = images;
  }

  /**
   * Copies an archive to a file in `folder` that has no name and disappears with this process. The archive may be
   * compressed. @throws {CliError} if it is not an image archive
   */
  static async read(source: AsyncIterable<Uint8Array>, folder: string): Promise<ImageArchive> {
    const path = join(folder, `wherry-images-${randomUUID()}`);
    const file = await open(path, 'wx+', 0o600);
    try {
      await unlink(path);
      const members = await readMembers(copyTo(file, decompress(source)));
      return new ImageArchive(file, await readImages(file, members));
    } catch (error) {
      await file.close();
      if (error instanceof TarError) throw new CliError(`this is not an image archive: ${error.message}`);
      throw error;
    }
  }

  /** Returns an archive for `docker load` that contains only the given layers, and the total size of these layers. */
  pack(layers: ReadonlySet<string>): { readonly sizeBytes: number; readonly data: AsyncIterable<Buffer> } {
    const files = new Map<string, ArchivedFile>();
    for (const image of this.images)
      for (const [index, digest] of image.layers.entries())
        if (layers.has(digest)) files.set(digest, image.files[index] as ArchivedFile);
    const sizeBytes = files.values().reduce((total, file) => total + file.sizeBytes, 0);
    return { sizeBytes, data: this.#write(files) };
  }

  #write(files: ReadonlyMap<string, ArchivedFile>): AsyncIterable<Buffer> {
    const archive = pack();
    const write = async (): Promise<void> => {
      for (const [digest, { offset, sizeBytes: size }] of files)
        await pipeline(readRange(this.#file, offset, size), archive.entry({ name: layerFile(digest), size }));
      for (const { id, config } of this.images) archive.entry({ name: configFile(id) }, config);
      // The manifest comes last, so that an engine loads nothing from an incomplete archive.
      archive.entry({ name: 'manifest.json' }, JSON.stringify(this.images.map(manifestEntry)));
      archive.finalize();
    };
    write().catch((error: Error) => archive.destroy(error));
    return archive as AsyncIterable<Buffer>;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#file.close();
  }
}

function manifestEntry({ id, names, layers }: Image): ManifestEntry {
  return { Config: configFile(id), RepoTags: names, Layers: layers.map(layerFile) };
}

function layerFile(digest: string): string {
  return `${digest.replace('sha256:', '')}.tar`;
}

function configFile(id: string): string {
  return `${id.replace('sha256:', '')}.json`;
}

async function* readRange(file: FileHandle, offset: number, sizeBytes: number): AsyncGenerator<Buffer> {
  for (let done = 0; done < sizeBytes; ) {
    const length = Math.min(chunkBytes, sizeBytes - done);
    const { bytesRead, buffer } = await file.read(Buffer.alloc(length), 0, length, offset + done);
    if (bytesRead === 0) throw new Error('the image archive ends too early');
    done += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}

async function* copyTo(file: FileHandle, source: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const chunk of source) {
    await file.writeFile(chunk);
    yield chunk;
  }
}

/** Decompresses an archive if it is compressed with gzip or zstd, which `docker load` accepts too. */
async function* decompress(source: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const chunks = source[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  while (head.length < 4) {
    const { done, value } = await chunks.next();
    if (done) break;
    head = Buffer.concat([head, value]);
  }
  const all = async function* (): AsyncGenerator<Uint8Array> {
    yield head;
    yield* { [Symbol.asyncIterator]: () => chunks };
  };
  const decoder = decoderFor(head);
  if (decoder === undefined) return yield* all();
  const fed = pipeline(all(), decoder);
  // `fed` is awaited after the output. An error must not be an unhandled rejection until then.
  fed.catch(() => undefined);
  yield* decoder as AsyncIterable<Buffer>;
  await fed;
}

/** Recognizes gzip and zstd by their first bytes. */
function decoderFor(head: Buffer): Transform | undefined {
  const magic = head.toString('hex', 0, 4);
  if (magic.startsWith('1f8b')) return createGunzip();
  if (magic === '28b52ffd') return createZstdDecompress();
  return undefined;
}

type Member = ArchivedFile & { readonly target: string | undefined };

async function readMembers(source: AsyncIterable<Uint8Array>): Promise<ReadonlyMap<string, Member>> {
  const members = new Map<string, Member>();
  for await (const { name, type, linkName, offset, sizeBytes } of readTar(source)) {
    const path = posix.normalize(name);
    // Engines before 25 write a layer that occurs twice as a link to the first one.
    const target = type === 'symlink' ? posix.join(posix.dirname(path), linkName) : undefined;
    if (type === 'file' || type === 'symlink') members.set(path, { offset, sizeBytes, target });
  }
  return members;
}

async function readImages(file: FileHandle, members: ReadonlyMap<string, Member>): Promise<ArchivedImage[]> {
  const find = (name: string): ArchivedFile => {
    let member = members.get(posix.normalize(name));
    for (let links = 0; member?.target !== undefined && links < maxLinks; links++) member = members.get(member.target);
    if (member === undefined || member.target !== undefined)
      throw new CliError(`this is not an image archive: it has no file ${name}; create the archive with "docker save"`);
    return member;
  };
  const read = async (name: string): Promise<Buffer> => {
    const { offset, sizeBytes } = find(name);
    if (sizeBytes > maxDocumentBytes) throw new CliError(`this is not an image archive: ${name} is too large`);
    return Buffer.concat(await Array.fromAsync(readRange(file, offset, sizeBytes)));
  };
  const images: ArchivedImage[] = [];
  for (const { Config, RepoTags, Layers } of parseManifest(await read('manifest.json'))) {
    const config = await read(Config);
    const { layers, architecture } = parseConfig(config);
    if (layers.length !== Layers.length)
      throw new CliError(`this is not an image archive: ${Config} and manifest.json have different numbers of layers`);
    const id = `sha256:${createHash('sha256').update(config).digest('hex')}`;
    images.push({
      id,
      names: (RepoTags ?? []).map(familiarName),
      layers,
      architecture,
      config,
      files: Layers.map(find),
    });
  }
  return images;
}

function parseManifest(text: Buffer): readonly ManifestEntry[] {
  const manifest = parseJson(text) as Partial<ManifestEntry>[] | undefined;
  const isEntry = (entry: Partial<ManifestEntry> | null): entry is ManifestEntry =>
    typeof entry?.Config === 'string' && isListOfStrings(entry.Layers) && isListOfStrings(entry.RepoTags ?? []);
  if (Array.isArray(manifest) && manifest.length > 0 && manifest.every(isEntry)) return manifest;
  throw new CliError('this is not an image archive: its manifest.json has no list of images');
}

function parseConfig(config: Buffer): Pick<Image, 'layers' | 'architecture'> {
  const parsed = parseJson(config) as { rootfs?: { diff_ids?: unknown }; architecture?: unknown } | undefined;
  const layers = parsed?.rootfs?.diff_ids;
  const architecture = typeof parsed?.architecture === 'string' ? parsed.architecture : undefined;
  if (isListOfStrings(layers)) return { layers, architecture };
  throw new CliError('this is not an image archive: the configuration of an image has no list of layers');
}

function isListOfStrings(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((item) => typeof item === 'string');
}

function parseJson(text: Buffer): unknown {
  try {
    return JSON.parse(text.toString('utf8'));
  } catch {
    return undefined;
  }
}
