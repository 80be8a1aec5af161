import { once } from 'node:events';
import { mkdtempDisposable, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { isConnectionError } from '../../runtime-error.ts';
import { createDockerClient } from './docker-client.ts';

test('no container is started in an engine that is shutting down', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'engine-'));
  const socket = join(folder.path, 'docker.sock');
  await using engine = createServer((_request, response) => response.writeHead(204).end()).listen(socket);
  await once(engine, 'listening');
  const container = createDockerClient(`unix://${socket}`).getContainer('app');
  await container.start();
  // Docker removes its socket first, and serves open connections until all containers have stopped.
  await rm(socket);
  await expect(container.start()).rejects.toSatisfy(isConnectionError);
});

test('a call survives if the kubelet is busy for more than five seconds while it connects', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'engine-'));
  const socket = join(folder.path, 'docker.sock');
  await using engine = createServer((_request, response) => response.end('OK')).listen(socket);
  await once(engine, 'listening');
  // The call begins in the last phase of the event loop, so timers run before the connection is reported.
  await setImmediate();
  const answer = createDockerClient(`unix://${socket}`, 120_000).ping();
  // The library opens its socket in a later microtask.
  await new Promise((resolve) => process.nextTick(resolve));
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5_100);
  expect(String(await answer)).toBe('OK');
});
