import { once } from 'node:events';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runProbe } from './run-probe.ts';

const requests: Buffer[] = [];
let status = 1;
const server = createServer();
server.on('stream', (stream) => {
  const chunks: Buffer[] = [];
  stream.on('data', (chunk: Buffer) => chunks.push(chunk));
  stream.on('end', () => {
    requests.push(Buffer.concat(chunks));
    stream.respond({ ':status': 200, 'content-type': 'application/grpc' });
    const service = requests.at(-1)?.subarray(7).toString();
    if (service !== 'flood' && service !== 'trickle') return void stream.end(Buffer.from([0, 0, 0, 0, 2, 8, status]));
    const timer = setInterval(() => stream.write(Buffer.alloc(service === 'flood' ? 8192 : 1)), 10);
    stream.on('close', () => clearInterval(timer)).on('error', () => clearInterval(timer));
  });
});
beforeAll(async () => {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
});
afterAll(() => server.close());

function check(service: string, timeoutSeconds = 20) {
  const { port } = server.address() as AddressInfo;
  return runProbe({ ip: '127.0.0.1', container: {} } as never, { grpc: { port, service }, timeoutSeconds } as never);
}

test('the service of a gRPC probe may have a long name', async () => {
  expect(await check('')).toEqual({ ok: true, message: '' });
  expect(await check('short')).toEqual({ ok: true, message: '' });
  expect(await check('n'.repeat(300))).toEqual({ ok: true, message: '' });
  const messages = requests.map((request) => request.subarray(5));
  expect(messages[0]).toHaveLength(0);
  expect(messages[1]).toEqual(Buffer.from('\n\x05short'));
  // 300 is 0b10_0101100.
  expect(messages[2]!.subarray(0, 4)).toEqual(Buffer.from([0x0a, 0b1010_1100, 0b10, 0x6e]));
  expect(requests[2]!.readUInt32BE(1)).toBe(303);
});

test('a service that is not serving fails the probe', async () => {
  status = 2;
  expect(await check('')).toMatchObject({ ok: false, message: expect.stringContaining('NOT_SERVING') });
});

test('an endless response fails the probe by its size or by the timeout', async () => {
  expect(await check('flood')).toEqual({ ok: false, message: 'the response is larger than 10 KiB' });
  expect(await check('trickle', 0.2)).toMatchObject({ ok: false, message: expect.stringContaining('timeout') });
});
