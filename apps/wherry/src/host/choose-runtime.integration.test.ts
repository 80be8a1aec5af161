import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { listeningRuntime, protocolAt } from './choose-runtime.ts';

test('a runtime that accepts connections without answering is preferred to a missing one', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'runtime-'));
  const server = createServer((socket) => socket.destroy()).listen(join(directory, 'broken.sock'));
  onTestFinished(() => {
    server.close();
    rmSync(directory, { recursive: true });
  });
  await once(server, 'listening');
  const [missing, broken] = [`unix://${directory}/missing.sock`, `unix://${directory}/broken.sock`];

  await expect(protocolAt(broken)).rejects.toThrow('does not answer');
  expect(await listeningRuntime([missing, broken])).toBe(broken);
  expect(await listeningRuntime([missing])).toBeUndefined();
});
