import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { nodes } from '@wherry/api';
import { createLogger } from '@wherry/daemon';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { DockerImages } from '../runtime/docker/docker-images.ts';
import { createDockerClient } from '../runtime/docker/engine/docker-client.ts';
import { KubeletServer, type KubeletServerOptions } from '../server/server.ts';

const layers = ['sha256:1', 'sha256:2'];
/** Answers of the engine to GET requests. An image without an answer was removed after it was listed. */
const answers: Record<string, unknown> = {
  '/info': { DriverStatus: [['Backing Filesystem', 'extfs']] },
  '/images/json': [{ Id: 'sha256:a' }, { Id: 'sha256:removed' }],
  '/images/sha256:a/json': { Id: 'sha256:a', RepoTags: ['web:1'], Size: 5, RootFS: { Type: 'layers', Layers: layers } },
};

const dir = mkdtempSync(join(tmpdir(), 'wherry-engine-'));
const stop = new AbortController();
/** How often pods that wait for an image were told to look again. */
let retried = 0;
let onLoad: (request: IncomingMessage) => Promise<string>;
const engine = createServer((request, response) => {
  if (request.method === 'POST') {
    void onLoad(request).then(
      (output) => response.end(output),
      () => response.destroy(),
    );
    return;
  }
  const answer = answers[(request.url ?? '').split('?')[0] ?? ''];
  response.writeHead(answer === undefined ? 404 : 200, { 'content-type': 'application/json' });
  response.end(JSON.stringify(answer ?? { message: 'No such image' }));
});
let cluster: TestApiserver;

beforeAll(async () => {
  await once(engine.listen(join(dir, 'socket')), 'listening');
  cluster = await startTestApiserver();
  const { cert, key } = cluster.serving;
  const docker = createDockerClient(join(dir, 'socket'));
  const imageService = new DockerImages({ docker, dockerWithoutTimeout: docker });
  const parts = { client: cluster.client, nodeName: 'here', imageService, runtime: { info: { imageFsPath: '' } } };
  const manager = { retryImages: () => retried++ };
  const common = { host: '127.0.0.1', port: 0, cert, key, clientCa: cluster.config.ca, log: createLogger('test') };
  const configuration = { streamingConnectionIdleTimeout: 0 };
  const options = { ...common, parts, manager, configuration };
  const server = new KubeletServer(options as unknown as KubeletServerOptions);
  await server.listen(stop.signal);
  await cluster.client.resource(nodes).create({ metadata: { name: 'here' }, spec: {} });
  const status = {
    addresses: [{ type: 'InternalIP', address: '127.0.0.1' }],
    daemonEndpoints: { kubeletEndpoint: { Port: server.port } },
  };
  await cluster.client.resource(nodes).patch('here', { status }, { type: 'merge', subresource: 'status' });
});
afterAll(async () => {
  stop.abort();
  await cluster?.close();
  engine.close();
  rmSync(dir, { recursive: true });
});

const proxy = '/api/v1/nodes/here/proxy';

/** Sends an archive in the way of standard input. Returns the status of the kubelet. */
async function load(archive: Buffer): Promise<unknown> {
  const socket = await cluster.client.webSocket(`${proxy}/images/load`, {}, ['v5.channel.k8s.io']);
  let status = '';
  socket.on('message', (data: Buffer) => (status += data.toString('utf8', 1)));
  for (let at = 0; at < archive.length; at += 65_536)
    socket.send(Buffer.concat([Buffer.from([0]), archive.subarray(at, at + 65_536)]));
  socket.send(Buffer.from([255, 0]));
  await once(socket, 'close');
  return JSON.parse(status);
}

test('the images of a node have the digests of their layers', async () => {
  const get = (): Promise<unknown> => cluster.client.request({ method: 'GET', path: `${proxy}/images` });
  const images = [{ id: 'sha256:a', names: ['web:1'], sizeBytes: 5, layers }];
  expect(await get()).toEqual({ reusesLayers: true, images });
  answers['/info'] = { DriverStatus: [['driver-type', 'io.containerd.snapshotter.v1']] };
  expect(await get()).toEqual({ reusesLayers: false, images });
});

test('an archive reaches the engine through the apiserver, and the client receives the result', async () => {
  const archive = Buffer.alloc(3_000_001, 'archive');
  onLoad = async (request) => {
    expect(request.url).toBe('/images/load?quiet=true');
    return (await buffer(request)).equals(archive) ? '{"stream":"Loaded image: web:1\\n"}\r\n' : '{"error":"damaged"}';
  };
  expect(await load(archive)).toMatchObject({ status: 'Success' });
  expect(retried).toBe(1);
  onLoad = async (request) => {
    await buffer(request);
    return '{"errorDetail":{"message":"no space left on device"},"error":"no space left on device"}\r\n';
  };
  expect(await load(archive)).toMatchObject({ status: 'Failure', message: 'no space left on device' });
  expect(retried).toBe(1);
});

test('the request to the engine is broken off if the client disconnects', async () => {
  const { promise: received, resolve: onReceived } = Promise.withResolvers<void>();
  const { promise: outcome, resolve: onOutcome } = Promise.withResolvers<string>();
  onLoad = async (request) => {
    request.once('data', () => onReceived());
    const end = await buffer(request).then(
      () => 'complete',
      () => 'broken off',
    );
    onOutcome(end);
    return '';
  };
  const socket = await cluster.client.webSocket(`${proxy}/images/load`, {}, ['v5.channel.k8s.io']);
  socket.send(Buffer.alloc(1000));
  await received;
  socket.terminate();
  expect(await outcome).toBe('broken off');
});

test('protocols that cannot transmit the end of an archive are refused', async () => {
  const connection = cluster.client.webSocket(`${proxy}/images/load`, {}, ['v4.channel.k8s.io']);
  await expect(connection).rejects.toThrow('client supports [v4.channel.k8s.io], server accepts [v5.channel.k8s.io]');
});
