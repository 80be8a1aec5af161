import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type { RestClient } from '@wherry/client';
import { wherry } from '../../harness/programs.ts';
import { start } from '../../harness/run.ts';

/** The requests with which the steps of a move begin, and their number among the requests that match. */
export const points = {
  'first-copy': [/\/receive$/, 1],
  eviction: [/\/eviction$/, 1],
  'last-copy': [/\/receive$/, 2],
  activation: [/\/activate$/, 1],
  'old-object': [/^PATCH .*persistentvolumes/, 1],
  'new-object': [/^POST .*persistentvolumes$/, 2],
  'clean-up': [/\/clean-up$/, 1],
  policy: [/^PATCH .*\.replacement$/, 1],
} as const;

/** Runs `wherry` through a proxy, and returns when the proxy holds back the request of a point. */
export async function runUntil(client: RestClient, point: keyof typeof points, args: string[]) {
  const [pattern, number] = points[point];
  const reached = Promise.withResolvers<void>();
  const opened = Promise.withResolvers<void>();
  let matches = 0;
  let hasCopied = false;
  const proxy = await startProxy(client, async ({ method, url }) => {
    // A move back to a node begins with a clean-up there.
    hasCopied ||= url!.endsWith('/receive');
    if (!hasCopied || !pattern.test(`${method} ${url}`) || ++matches !== number) return;
    reached.resolve();
    await opened.promise;
  });
  const server = `--server=http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const command = start(wherry, [...args, server, '--kubeconfig=/dev/null']);
  void command.exited.then(() => {
    proxy.close();
    reached.reject(new Error(`the command ended before the point ${point}:\n${command.output()}`));
  });
  await reached.promise;
  return { ...command, open: opened.resolve };
}

async function startProxy(client: RestClient, wait: (request: IncomingMessage) => Promise<void>) {
  const server = createServer((request, response) => {
    const forward = async () => {
      const body = await buffer(request);
      await wait(request);
      const headers = { 'content-type': request.headers['content-type'] ?? 'application/json' };
      const sent = { method: request.method!, path: request.url!, headers, signal: AbortSignal.timeout(120_000) };
      const answer = await client.forward({ ...sent, body: body.length > 0 ? body : undefined });
      response.writeHead(answer.status, { 'content-type': 'application/json' }).end(await buffer(answer.body));
    };
    forward().catch(() => response.destroy());
  });
  server.on('upgrade', (request, socket) => {
    const { upgrade, 'wherry-move-secret': secret } = request.headers;
    const forward = async () => {
      await wait(request);
      const other = await client.upgrade(request.url!, upgrade!, { headers: { 'wherry-move-secret': secret! } });
      socket.write(`HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${upgrade}\r\n\r\n`);
      pipeline(socket, other.socket, socket, () => other.socket.destroy());
    };
    socket.on('error', () => socket.destroy());
    forward().catch((error: Error) => socket.end(`HTTP/1.1 503 Failed\r\n\r\n${error.message}`));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server;
}
