import fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Socket, socketPair } from '../kernel/streams.ts';
import { header, type HttpRequest } from './http-message.ts';
import { requestHttp, serveHttp } from './http.ts';

const { signal } = new AbortController();
const get = { method: 'GET', path: '/', headers: [], body: '' };
const mirror = async ({ headers, body }: HttpRequest) => ({ status: 200, headers, body });
const chunked = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n';

function receiving(parts: string[], endless?: string): Socket {
  const rest = [...parts];
  return { read: async () => rest.shift() ?? endless, write() {}, end() {}, close() {} };
}

test('any body arrives unchanged, and a response to HEAD has only its length', async () => {
  const bodies = fc
    .tuple(fc.uint8Array(), fc.nat(9000))
    .map(([bytes, count]) => String.fromCharCode(...bytes).repeat(count));
  await fc.assert(
    fc.asyncProperty(bodies, fc.constantFrom('POST', 'HEAD'), async (body, method) => {
      const [near, far] = socketPair();
      const [response] = await Promise.all([
        requestHttp(near, { ...get, method, body }, signal),
        serveHttp(far, mirror, signal),
      ]);
      expect(response?.body).toBe(method === 'HEAD' ? '' : body);
      expect(header(response!, 'content-length')).toBe(String(body.length));
    }),
  );
});

test('no input makes the parser reject, and the size of the reads does not matter', async () => {
  const start = fc.constantFrom('', chunked, 'HTTP/1.0 200\n', 'PUT / HTTP/1.1\r\n');
  const part = fc.oneof(
    fc.constantFrom('\r\n', '\n', 'Content-Length: ', '1', '-1', '0\r\n', '1\r\na\r\n'),
    fc.string(),
  );
  await fc.assert(
    fc.asyncProperty(start, fc.array(part), async (start, parts) => {
      const bytes = start + parts.join('');
      await serveHttp(receiving([bytes]), mirror, signal);
      const whole = await requestHttp(receiving([bytes]), get, signal);
      expect(await requestHttp(receiving(bytes.split('')), get, signal)).toEqual(whole);
    }),
    { numRuns: 500 },
  );
});

test('chunks are joined, and an incomplete body is no response', async () => {
  expect((await requestHttp(receiving([chunked, '1\r\na\r\n2;x\r\nbc\r\n0\r\n\r\n']), get, signal))?.body).toBe('abc');
  expect(await requestHttp(receiving([chunked, '2\r\na']), get, signal)).toBeUndefined();
});

test.each([
  ['', 'a'],
  ['HTTP/1.1 200 OK\n', 'a: b\n'],
  ['HTTP/1.1 200 OK\n\n', 'a'],
  ['PUT / HTTP/1.1\nContent-Length: 999999999\n\n', 'a'],
])('an endless message after %j is rejected', async (start, filler) => {
  expect(await requestHttp(receiving([start], filler.repeat(4096)), get, signal)).toBeUndefined();
  await serveHttp(receiving([start], filler.repeat(4096)), () => expect.unreachable(), signal);
});

test('an abort ends both sides while the answer is pending', async () => {
  const [near, far] = socketPair();
  const controller = new AbortController();
  const served = serveHttp(far, () => new Promise(() => controller.abort()), controller.signal);
  expect(await Promise.all([requestHttp(near, get, controller.signal), served])).toEqual([undefined, undefined]);
});
