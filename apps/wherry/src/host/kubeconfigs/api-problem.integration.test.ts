import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { RestClient } from '@wherry/client';
import { expect, onTestFinished, test } from 'vitest';
import { runCommand } from '../../testing/run-command.ts';
import { findApiProblem } from './api-problem.ts';

/** Starts a server that answers each request with the code, or never. */
async function serve(code?: number): Promise<string> {
  const server = createServer((_, response) => {
    const status = JSON.stringify({ kind: 'Status', apiVersion: 'v1', status: 'Failure', code, message: 'no leader' });
    if (code !== undefined) response.writeHead(code, { 'content-type': 'application/json' }).end(status);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test.each(['addon list', 'addon enable dns', 'addon disable dns', 'image list', 'image load a:1'])(
  '%s points to status if the store has no leader',
  async (line) => {
    const result = await runCommand([...line.split(' '), `--server=${await serve(500)}`], { folder: tmpdir() });
    expect(result).toMatchObject({ code: 1, err: expect.stringContaining('run "wherry status" on a control plane') });
  },
);

test('silence is a problem of the API, but a missing permission is not', async () => {
  await using silent = new RestClient({ servers: [await serve()] });
  expect(await findApiProblem(silent, 100)).toBe('no answer within 0.1 s');
  await using strict = new RestClient({ servers: [await serve(403)] });
  expect(await findApiProblem(strict, 50_000)).toBeUndefined();
});
