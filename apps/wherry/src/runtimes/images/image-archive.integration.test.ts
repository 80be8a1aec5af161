import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { pack } from 'tar-stream';
import { beforeEach, expect, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { ImageArchive } from './image-archive.ts';

let dir: string;
beforeEach(() => {
  dir = temporaryFolder();
});

const layers = ['first layer', 'second layer'.repeat(10_000)];
const digests = layers.map((text) => `sha256:${createHash('sha256').update(text).digest('hex')}`);
const config = JSON.stringify({ rootfs: { type: 'layers', diff_ids: [digests[0], digests[1], digests[0]] } });
const manifest = [
  { Config: 'c.json', RepoTags: ['docker.io/shop/web:1'], Layers: ['a/layer.tar', 'b', 'c/layer.tar'] },
];

/** An archive as an engine before version 25 writes it: the third layer is a link to the first one. */
async function savedImage(changes: { readonly manifest?: unknown; readonly config?: string } = {}): Promise<Buffer> {
  const archive = pack();
  archive.entry({ name: 'a/layer.tar' }, layers[0] ?? '');
  archive.entry({ name: 'b' }, layers[1] ?? '');
  archive.entry({ name: 'c/layer.tar', type: 'symlink', linkname: '../a/layer.tar' });
  archive.entry({ name: 'c.json' }, changes.config ?? config);
  archive.entry({ name: 'manifest.json' }, JSON.stringify(changes.manifest ?? manifest));
  archive.finalize();
  return buffer(archive as AsyncIterable<Buffer>);
}

async function* pieces(data: Buffer): AsyncGenerator<Buffer> {
  for (let at = 0; at < data.length; at += 1000) yield data.subarray(at, at + 1000);
}

const read = (data: Buffer): Promise<ImageArchive> => ImageArchive.read(pieces(data), dir);

/** Unpacks an archive with the tar command. Returns the contents of its files in their order. */
function unpack(data: Buffer): Map<string, string> {
  const options = { input: data, encoding: 'utf8', maxBuffer: 1 << 24 } as const;
  const names = execFileSync('tar', ['tf', '-'], options).trim().split('\n');
  return new Map(names.map((name) => [name, execFileSync('tar', ['xOf', '-', name], options)]));
}

test('an archive contains images with their ids, names and layers', async () => {
  const saved = await savedImage();
  for (const data of [saved, gzipSync(saved), zstdCompressSync(saved)]) {
    await using archive = await read(data);
    const id = `sha256:${createHash('sha256').update(config).digest('hex')}`;
    const [first, second] = digests;
    expect(archive.images).toMatchObject([{ id, names: ['shop/web:1'], layers: [first, second, first] }]);
    expect(readdirSync(dir)).toEqual([]);
  }
});

test('an archive for a node has the chosen layers once, and the manifest last', async () => {
  await using archive = await read(await savedImage());
  const files = async (chosen: readonly string[]): Promise<[string[], number]> => {
    const { data, sizeBytes } = archive.pack(new Set(chosen));
    const found = unpack(await buffer(data));
    const [image] = JSON.parse(found.get('manifest.json') ?? '') as typeof manifest;
    const { Config = '', RepoTags, Layers = [] } = image ?? {};
    expect([found.get(Config), RepoTags, Layers.length]).toEqual([config, ['shop/web:1'], 3]);
    expect([...found.keys()].slice(-2)).toEqual([Config, 'manifest.json']);
    return [Layers.flatMap((name) => found.get(name) ?? []), sizeBytes];
  };
  const [first = '', second = ''] = layers;
  expect(await files(digests)).toEqual([[first, second, first], first.length + second.length]);
  expect(await files(digests.slice(1))).toEqual([[second], second.length]);
  expect(await files([])).toEqual([[], 0]);
});

test('a file that is not an image archive is rejected, and leaves nothing behind', async () => {
  const saved = await savedImage();
  const cases: [Buffer, string][] = [
    [Buffer.alloc(0), 'unexpected EOF'],
    [Buffer.from('a text'), 'unexpected EOF'],
    [saved.subarray(0, 5000), 'unexpected EOF'],
    [gzipSync(saved).subarray(0, 300), 'unexpected end of file'],
    [Buffer.alloc(1024), 'it has no file manifest.json; create the archive with "docker save"'],
    [await savedImage({ manifest: {} }), 'its manifest.json has no list of images'],
    [await savedImage({ manifest: [{ Config: 'c.json' }] }), 'its manifest.json has no list of images'],
    [await savedImage({ manifest: [{ ...manifest[0], Layers: ['x'] }] }), 'different numbers of layers'],
    [await savedImage({ manifest: [{ ...manifest[0], Layers: ['x', 'y', 'z'] }] }), 'it has no file x'],
    [await savedImage({ config: '{}' }), 'the configuration of an image has no list of layers'],
  ];
  for (const [data, message] of cases) await expect(read(data)).rejects.toThrow(message);
  expect(readdirSync(dir)).toEqual([]);
});
