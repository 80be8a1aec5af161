import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer as createHttpServer } from 'node:http';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { selectApiVersion, createDockerClient } from './docker-client.ts';

test('a call to an engine that does not answer fails after the time limit', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'engine-'));
  const silent = createServer().listen(join(dir, 'docker.sock'));
  await once(silent, 'listening');
  const docker = createDockerClient(`unix://${join(dir, 'docker.sock')}`, 50);
  await expect(docker.listContainers()).rejects.toMatchObject({
    message: 'Docker did not answer within 0.05s',
    code: 'ECONNRESET',
  });
  silent.close();
  await rm(dir, { recursive: true });
});

test.each([
  ['1.41', '1.12', '1.41'],
  ['1.51', '1.24', '1.51'],
  ['1.60', '1.44', '1.51'],
  ['1.100', '1.60', '1.60'],
])('for an engine that supports API versions up to %s and from %s, version %s is used', (newest, oldest, expected) => {
  expect(selectApiVersion(newest, oldest)).toBe(expected);
});

test('the environment variables of a new container are in the body of the request, and not in its URL', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'engine-'));
  const received: (string | undefined)[] = [];
  const engine = createHttpServer((request, response) => {
    void text(request).then((body) => {
      received.push(request.url, body);
      response.writeHead(201).end('{"Id":"1"}');
    });
  }).listen(join(dir, 'docker.sock'));
  await once(engine, 'listening');
  await createDockerClient(`unix://${join(dir, 'docker.sock')}`).createContainer({ name: 'c', Env: ['KEY=hunter2'] });
  expect(received).toEqual(['/containers/create?name=c', '{"Env":["KEY=hunter2"]}']);
  engine.close();
  await rm(dir, { recursive: true });
});
