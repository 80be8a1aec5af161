import type { TLSSocket } from 'node:tls';
import { RestClient } from '@wherry/client';
import { eventually } from '@wherry/harness/wait';
import { createCa, issue } from '@wherry/pki';
import type { FastifyInstance } from 'fastify';
import { expect, onTestFinished, test } from 'vitest';
import { createApp, listen } from './listen.ts';

test('a client that connected before the start of its certificate is accepted afterwards', async () => {
  const ca = await createCa('test');
  const serving = await issue(ca, { commonName: 'server', ipAddresses: ['127.0.0.1'], usages: ['server'] });
  const app = createApp({ ...serving, clientCa: ca.cert, requestTimeoutMs: 10_000, takesUpgrade: () => false });
  (app as FastifyInstance).get('/', (request) => ({ verified: (request.raw.socket as TLSSocket).authorized }));
  const listener = await listen(app, { host: '127.0.0.1', port: 0, reusePort: false });
  onTestFinished(() => listener.close(0));
  // Certificates are backdated by five minutes, so this one starts in five seconds. TLS ignores a fake clock.
  const early = await issue(ca, { commonName: 'kubelet', usages: ['client'], now: new Date(Date.now() + 305_000) });
  await using client = new RestClient({ servers: [`https://127.0.0.1:${listener.port}`], ca: ca.cert, ...early });
  const ask = () => client.request({ method: 'GET', path: '/' });

  expect(await ask()).toEqual({ verified: false });
  await eventually(async () => expect(await ask()).toEqual({ verified: true }));
});
