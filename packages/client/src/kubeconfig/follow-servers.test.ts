import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { sendJson, startFakeServer } from '../testing/fake-server.ts';
import { followServers, type FollowServersOptions, nextServers } from './follow-servers.ts';
import { clusterEntryOf } from './kubeconfig-file.ts';
import { RestClient } from '../rest/rest-client.ts';
import { readServerList, writeServerList } from './server-list.ts';

const silent = { info: () => undefined, debug: () => undefined };

test('keeps the first server of a client before the announced ones', () => {
  expect(nextServers(['b'], ['a', 'b', 'c'])).toEqual(['b', 'a', 'c']);
  expect(nextServers(['b', 'a'], ['a', 'b'])).toBeUndefined();
  expect(nextServers(['local'], ['balancer'])).toEqual(['local', 'balancer']);
  expect(nextServers(['a', 'b', 'c'], ['a', 'b'])).toEqual(['a', 'b']);
  expect(nextServers(['a'], [])).toBeUndefined();
});

test('adds a new server to client and kubeconfig, and fails over to it', async () => {
  let announced: readonly string[] = [];
  const first = await startFakeServer((request, response) => {
    const kubeconfig = JSON.stringify({ clusters: [{ name: '', cluster: clusterEntryOf(announced) }] });
    if (request.url?.includes('cluster-info') === true) sendJson(response, 200, { data: { kubeconfig } });
    else sendJson(response, 200, { from: 'a' });
  });
  await using second = await startFakeServer((_request, response) => sendJson(response, 200, { from: 'b' }));
  const folder = mkdtempSync(join(tmpdir(), 'wherry-servers-'));
  const kubeconfig = join(folder, 'kubeconfig');
  const cluster = { server: first.config.servers[0], 'certificate-authority-data': 'kept' };
  writeFileSync(
    kubeconfig,
    JSON.stringify({
      clusters: [{ name: 'c', cluster }],
      contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
      users: [{ name: 'u', user: { token: 'kept' } }],
      'current-context': 'x',
    }),
  );
  const complete = readFileSync(kubeconfig);
  rmSync(kubeconfig);
  await using client = new RestClient(first.config);
  const stop = new AbortController();
  const following = followServers(client, { kubeconfig, signal: stop.signal, log: silent, periodMs: 5 });
  const read = () => client.request({ method: 'GET', path: '/r' });
  expect(await read()).toEqual({ from: 'a' });
  announced = [...first.config.servers, ...second.config.servers];
  await eventually(() => client.servers.length === 2);
  // It could not be updated so far, because it did not exist.
  writeFileSync(kubeconfig, complete);
  await eventually(() => readFileSync(kubeconfig, 'utf8').includes(second.config.servers[0] as string));
  expect(client.servers).toEqual(announced);
  expect(JSON.parse(readFileSync(kubeconfig, 'utf8'))).toMatchObject({
    clusters: [{ name: 'c', cluster: { ...clusterEntryOf(announced), 'certificate-authority-data': 'kept' } }],
    users: [{ name: 'u', user: { token: 'kept' } }],
  });
  await first.close();
  expect(await read()).toEqual({ from: 'b' });
  stop.abort();
  await following;
  rmSync(folder, { recursive: true });
});

test('changes nothing without cluster-info or without a CA', async () => {
  let requestCount = 0;
  await using server = await startFakeServer((_request, response) => {
    requestCount++;
    sendJson(response, 403, { kind: 'Status', reason: 'Forbidden', code: 403 });
  });
  await using client = new RestClient(server.config);
  const stop = new AbortController();
  const following = followServers(client, { signal: stop.signal, log: silent, periodMs: 5 });
  await eventually(() => requestCount > 1);
  expect(client.servers).toEqual(server.config.servers);
  stop.abort();
  await following;
  await using trusting = new RestClient({ servers: server.config.servers, insecureSkipTlsVerify: true });
  await followServers(trusting, { signal: new AbortController().signal, log: silent, periodMs: 5 });
});

test('stays on a working server that is no longer announced, and later fails over to an announced one', async () => {
  const first = await startFakeServer((_request, response) => sendJson(response, 200, { from: 'a' }));
  await using second = await startFakeServer((_request, response) => sendJson(response, 200, { from: 'b' }));
  await using client = new RestClient(first.config);
  const read = () => client.request({ method: 'GET', path: '/r' });
  await read();
  client.useServers(second.config.servers);
  expect(await read()).toEqual({ from: 'a' });
  await first.close();
  expect(await read()).toEqual({ from: 'b' });
  expect(() => client.useServers(['ftp://x'])).toThrow('is not an http or https URL');
});

test('reads through one connection until it fails', async () => {
  const ports: (number | undefined)[] = [];
  await using server = await startFakeServer((request, response) => {
    const code = [200, 403, 200, 500][ports.length] ?? 200;
    ports.push(request.socket.remotePort);
    sendJson(response, code, code === 200 ? { data: { kubeconfig: '{}' } } : { kind: 'Status', code });
  });
  await using client = new RestClient(server.config);
  const stop = new AbortController();
  const following = followServers(client, { signal: stop.signal, log: silent, periodMs: 5 });
  await eventually(() => ports.length >= 6);
  stop.abort();
  await following;
  expect(ports.slice(0, 6).map((port) => ports.indexOf(port))).toEqual([0, 0, 0, 0, 4, 4]);
});

const gone = 'https://127.0.0.1:1';

/** Starts a cluster that announces only its own server, and a client whose kubeconfig has only a server that is gone. */
async function startWithOutdatedKubeconfig() {
  const server = await startFakeServer((_request, response) => {
    const kubeconfig = JSON.stringify({ clusters: [{ name: '', cluster: clusterEntryOf([url]) }] });
    sendJson(response, 200, { data: { kubeconfig } });
  });
  const url: string = server.config.servers[0]!;
  const client = new RestClient({ ...server.config, servers: [gone] });
  const folder = mkdtempSync(join(tmpdir(), 'wherry-servers-'));
  const serversFile = join(folder, 'apiservers.json');
  const follow = (options: Partial<FollowServersOptions> = {}): void => {
    const stop = new AbortController();
    const following = followServers(client, { serversFile, signal: stop.signal, log: silent, periodMs: 5, ...options });
    onTestFinished(async () => {
      stop.abort();
      await following;
      client.close();
      await server.close();
      rmSync(folder, { recursive: true });
    });
  };
  return { url, client, serversFile, follow };
}

test('starts with the saved list, and saves changes there', async () => {
  const { url, client, serversFile, follow } = await startWithOutdatedKubeconfig();
  await writeServerList(serversFile, [url, 'https://127.0.0.1:2']);
  follow();
  expect(client.servers).toContain(url);
  await eventually(() => expect(readServerList(serversFile)).toEqual([gone, url]));
});

test.each(['', '{"version":1,"serv', 'null', '{"version":1,"servers":["x"]}'])(
  'ignores the damaged list %j, and uses a restored one without a restart',
  async (text) => {
    const { url, client, serversFile, follow } = await startWithOutdatedKubeconfig();
    writeFileSync(serversFile, text);
    follow();
    expect(client.servers).toEqual([gone]);
    await writeServerList(serversFile, [url]);
    await eventually(() => expect(client.servers).toEqual([gone, url]));
  },
);

test('finds the current servers through the fallback', async () => {
  const { url, serversFile, follow } = await startWithOutdatedKubeconfig();
  follow({ fallback: url });
  await eventually(() => expect(readServerList(serversFile)).toEqual([gone, url]));
});
