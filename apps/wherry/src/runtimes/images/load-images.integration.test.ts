import { createHash } from 'node:crypto';
import { EventEmitter } from 'node:events';
import { tmpdir } from 'node:os';
import { buffer } from 'node:stream/consumers';
import type { Node } from '@wherry/api';
import { notFound } from '@wherry/apimachinery';
import type { Io, Session } from '@wherry/command-line';
import { readTar } from '@wherry/kubectl/tar';
import { pack } from 'tar-stream';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ImageArchive } from './image-archive.ts';
import type { ImageSource } from './image-source.ts';
import { architectureProblem, type NodeImages } from './image.ts';
import { loadImagesOnNode } from './load-images.ts';

const io = { signal: new AbortController().signal } as Io;
let archive: ImageArchive;
let source: ImageSource;

beforeAll(async () => {
  const digest = (text: string): string => `sha256:${createHash('sha256').update(text).digest('hex')}`;
  const saved = pack();
  for (const name of ['base', 'web']) saved.entry({ name }, name);
  saved.entry(
    { name: 'config' },
    JSON.stringify({ architecture: 'amd64', rootfs: { diff_ids: ['base', 'web'].map(digest) } }),
  );
  const manifest = [{ Config: 'config', RepoTags: ['web:1'], Layers: ['base', 'web'] }];
  saved.entry({ name: 'manifest.json' }, JSON.stringify(manifest));
  saved.finalize();
  archive = await ImageArchive.read(saved as AsyncIterable<Buffer>, tmpdir());
  source = { images: archive.images, archive: async () => archive, [Symbol.asyncDispose]: async () => undefined };
});
afterAll(() => archive[Symbol.asyncDispose]());

/** A node as the command line sees it. `load` returns the error message of its engine, if any. */
class FakeNode {
  images: NodeImages = { reusesLayers: true, images: [] };
  /** Contents of the layers in each archive that it received. */
  readonly received: string[][] = [];
  load: (layers: readonly string[]) => string | undefined = () => {
    this.images = { ...this.images, images: archive.images.map((image) => ({ ...image, sizeBytes: 1 })) };
    return undefined;
  };

  readonly session = {
    request: async () => this.images,
    client: async () => ({ webSocket: async () => this.#socket() }),
  } as unknown as Session;

  #socket(): EventEmitter {
    const chunks: Buffer[] = [];
    const send = (message: Buffer, onSent?: () => void): void => {
      if (message[0] === 0) chunks.push(message.subarray(1));
      else void this.#finish(socket, chunks);
      onSent?.();
    };
    const socket = Object.assign(new EventEmitter(), {
      protocol: 'v5.channel.k8s.io',
      bufferedAmount: 0,
      send,
      terminate: () => undefined,
    });
    return socket;
  }

  async #finish(socket: EventEmitter, chunks: readonly Buffer[]): Promise<void> {
    const layers: string[] = [];
    for await (const { name, body } of readTar(
      (async function* () {
        yield* chunks;
      })(),
    ))
      if (name.endsWith('.tar')) layers.push((await buffer(body())).toString());
    this.received.push(layers);
    const message = this.load(layers);
    const status = { kind: 'Status', status: message === undefined ? 'Success' : 'Failure', message };
    socket.emit('message', Buffer.from(`\u0003${JSON.stringify(status)}`));
    socket.emit('close', 1000, Buffer.alloc(0));
  }
}

const readyNode: Node = {
  metadata: { name: 'here' },
  spec: {},
  status: { conditions: [{ type: 'Ready', status: 'True' }] },
} as Node;
const load = (node: FakeNode, object = readyNode) =>
  loadImagesOnNode(node.session, io, object, source, () => undefined);

test('a node receives the layers that it lacks, and nothing the next time', async () => {
  const node = new FakeNode();
  const [image] = archive.images;
  const base = { id: 'sha256:base', names: [], sizeBytes: 1, layers: image?.layers.slice(0, 1) ?? [] };
  node.images = { reusesLayers: true, images: [base] };
  expect(await load(node)).toEqual({ sentBytes: 3, sentLayers: 1, layers: 2 });
  expect(await load(node)).toBe(undefined);
  expect(node.received).toEqual([['web']]);
});

test('an archive for another architecture is recognized', () => {
  expect(architectureProblem(archive.images, 'arm64')).toBe('web:1 is an image for amd64, but the node is arm64');
  expect(architectureProblem(archive.images, 'amd64')).toBeUndefined();
  expect(architectureProblem(archive.images, undefined)).toBeUndefined();
});

test.each(['arm', '', undefined])('an image with the architecture %j suits an arm64 node', (architecture) => {
  expect(architectureProblem([{ id: 'x', names: [], layers: [], architecture }], 'arm64')).toBeUndefined();
});

test('a node whose engine misses a layer after all receives the whole image', async () => {
  const node = new FakeNode();
  const accept = node.load;
  node.images = {
    reusesLayers: true,
    images: [{ id: 'x', names: [], sizeBytes: 1, layers: archive.images[0]?.layers ?? [] }],
  };
  node.load = (layers) => (layers.length === 2 ? accept(layers) : 'layer.tar: no such file or directory');
  expect(await load(node)).toMatchObject({ sentLayers: 2 });
  expect(node.received).toEqual([[], ['base', 'web']]);
});

test('the error of the engine is reported, also if it accepted the images and does not have them', async () => {
  const node = new FakeNode();
  node.load = () => 'no space left on device';
  await expect(load(node)).rejects.toThrow('no space left on device');
  expect(node.received).toHaveLength(1);
  node.load = () => undefined;
  await expect(load(node)).rejects.toThrow('accepted the images, but does not have them');
});

test('a node that does not respond, or whose kubelet is older, is named as the reason', async () => {
  const node = new FakeNode();
  const conditions = [{ type: 'Ready', status: 'Unknown', message: 'Kubelet stopped posting node status.' }];
  const lost = { ...readyNode, status: { conditions } } as Node;
  await expect(load(node, lost)).rejects.toThrow('the node does not respond: Kubelet stopped posting node status.');
  node.session.request = () => Promise.reject(notFound({ group: '', resource: 'nodes' }, 'here'));
  await expect(load(node)).rejects.toThrow('upgrade Wherry on its host');
  expect(node.received).toEqual([]);
});
