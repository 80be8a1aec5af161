import { IncomingMessage } from 'node:http';
import { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { expect, test } from 'vitest';
import { Http2Request } from './http2/request.ts';
import { readBody } from './read-body.ts';

const options = Buffer.from('{"dryRun":["All"]}');
const disconnected = { code: 400, message: 'the client closed the connection' };

function http2Request(isComplete: boolean) {
  const head = { method: 'DELETE', url: '/', headers: {}, fields: [] };
  const request = new Http2Request(head, {} as TLSSocket, 65_535, () => undefined);
  request.receive(options);
  if (isComplete) request.finish();
  return request as Http2Request & IncomingMessage;
}

test('a body that arrived while the request waited is returned', async () => {
  expect(await readBody(http2Request(true))).toEqual(options);
});

test('a request that was cancelled while it waited is rejected, and does not run without its body', async () => {
  const request = http2Request(true);
  request.abort();
  await expect(readBody(request)).rejects.toMatchObject(disconnected);
});

test('a request whose client has left does not wait for the rest of its body', async () => {
  const request = http2Request(false);
  request.abort();
  await expect(readBody(request)).rejects.toMatchObject(disconnected);
  await expect(readBody(new IncomingMessage(new Socket()).destroy())).rejects.toMatchObject(disconnected);
});
