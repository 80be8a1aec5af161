import { once } from 'node:events';
import { mkdtemp, rm, truncate, writeFile } from 'node:fs/promises';
import { createServer, request, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from '@wherry/harness/wait';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { NodeLogs } from './node-logs.ts';

/** Shorter than the time limit of a query, which would end it too. */
const soonMs = 10_000;
const journalctl = `#!/bin/sh
case "$*" in
  --field=*) printf 'endless.service\\ncrashing.service\\n' ;;
  *crashing*) echo first; kill -KILL $$ ;;
  *) exec yes ;;
esac
`;

let dir: string;
beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), 'node-log-clients-'));
  await writeFile(join(dir, 'journalctl'), journalctl, { mode: 0o700 });
  await writeFile(join(dir, 'large'), '');
  await truncate(join(dir, 'large'), 2 ** 30);
  vi.stubEnv('PATH', `${dir}:${process.env['PATH']}`);
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await rm(dir, { recursive: true });
});

/** Sends a query from a client that does not read the answer. */
async function sendQuery(query: string) {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const client = request({ host: '127.0.0.1', port, path: `/logs/?query=${query}` }, (answer) => answer.pause());
  // A request that ends before its response reports a reset.
  client.on('error', (error) => expect(error).toMatchObject({ code: 'ECONNRESET' })).end();
  const [incoming, response] = (await once(server, 'request')) as [IncomingMessage, ServerResponse];
  const logs = new NodeLogs({ dir, containerLogs: () => [] }, { enableSystemLogQuery: true });
  return { client, response, serve: () => logs.serve(incoming, response) };
}

async function expectEnd(query: Promise<void>): Promise<void> {
  let hasEnded = false;
  void Promise.allSettled([query]).then(() => (hasEnded = true));
  await eventually('the query has ended', () => hasEnded, soonMs);
}

test.each(['endless', '/large'])('the query %s ends if its client leaves before the answer', async (query) => {
  const { client, response, serve } = await sendQuery(query);
  client.destroy();
  await once(response, 'close');
  await expectEnd(serve());
});

test.each(['endless', '/large'])('the query %s ends if its client leaves during the answer', async (query) => {
  const { client, serve } = await sendQuery(query);
  client.once('response', () => client.destroy());
  await expectEnd(serve());
});

test('the time limit ends the query of a file whose client does not read', async () => {
  const deadline = new AbortController();
  using _timeout = vi.spyOn(AbortSignal, 'timeout').mockReturnValue(deadline.signal);
  const { response, serve } = await sendQuery('/large');
  const query = serve();
  await eventually(() => response.writableNeedDrain);
  deadline.abort();
  await expectEnd(query);
});

test('the output of a killed journalctl is not served as complete', async () => {
  const { serve } = await sendQuery('crashing');
  await expect(serve()).rejects.toThrow('SIGKILL');
});
