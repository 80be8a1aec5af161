import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findRuntimeProtocol } from './runtime-socket.ts';

const settings = '\0\0\x06\x04\0\0\0\0\0\0\x05\0\0\x40\0';
const notFound = 'HTTP/1.0 404 Not Found\r\n\r\n404 page not found\n';

async function protocolOf(forHttp1: string, forHttp2 = forHttp1): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'socket-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await using server = createServer((socket) =>
    socket.once('data', (data) => socket.end(String(data).startsWith('PRI') ? forHttp2 : forHttp1)),
  );
  await once(server.listen(join(folder, 's')), 'listening');
  return await findRuntimeProtocol(`unix://${folder}/s`);
}

test('Docker, containerd, and CRI-O with its two versions of HTTP are told apart', async () => {
  expect(await protocolOf('HTTP/1.0 200 OK\r\nApi-Version: 1.52\r\n\r\nOK', settings)).toBe('docker');
  expect(await protocolOf(settings)).toBe('cri');
  expect(await protocolOf(notFound, settings)).toBe('cri');
});

test('the error for any other socket shows its answer', async () => {
  await expect(protocolOf(notFound)).rejects.toThrow(
    'the socket belongs neither to Docker nor to a CRI runtime; its answer begins with "HTTP/1.0 404 Not Found"',
  );
  await expect(protocolOf('SSH-2.0-OpenSSH\r\n')).rejects.toThrow('begins with "SSH-2.0-OpenSSH"');
  await expect(protocolOf('')).rejects.toThrow('closed without an answer');
});
