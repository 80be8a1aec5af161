import { once } from 'node:events';
import { mkdtempDisposable, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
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
