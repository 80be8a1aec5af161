import { once } from 'node:events';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryFolder } from '../testing/temporary-folder.ts';
import { listeningRuntime, protocolAt } from './choose-runtime.ts';

test('a runtime that accepts connections without answering is preferred to a missing one', async () => {
  const directory = temporaryFolder();
  const server = createServer((socket) => socket.destroy()).listen(join(directory, 'broken.sock'));
  onTestFinished(() => {
    server.close();
  });
  await once(server, 'listening');
  const [missing, broken] = [`unix://${directory}/missing.sock`, `unix://${directory}/broken.sock`];

  await expect(protocolAt(broken)).rejects.toThrow('no container runtime answers');
  expect(await listeningRuntime([missing, broken])).toBe(broken);
  expect(await listeningRuntime([missing])).toBeUndefined();
});
