import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Cluster, startCluster } from '@wherry/harness/control-plane/simulated-cluster';
import { runCommand } from '../../testing/run-command.ts';
import { startDashboard } from './start-dashboard.ts';

let cluster: Cluster;
let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'wherry-dashboard-'));
  cluster = await startCluster({ nodes: 0, controllers: false, scheduler: false });
});
afterAll(async () => {
  await cluster.stop();
  await rm(folder, { recursive: true, force: true });
});

test('the dashboard has the credentials of the command, and ends with it', async () => {
  const stop = new AbortController();
  const next = Promise.withResolvers<string>();
  const { address, ended } = await startDashboard(cluster.config, {
    port: 0,
    signal: stop.signal,
    onNextAddress: next.resolve,
  });
  const opened = await fetch(address);
  expect(opened.status).toBe(200);
  const cookie = opened.headers.get('set-cookie')?.split(';')[0] ?? '';
  const key = /data-session-key="(.*?)"/.exec(await opened.text())?.[1] ?? '';
  const namespaces = await fetch(new URL('/cluster/api/v1/namespaces/default', address), {
    headers: { cookie, 'x-wherry-session-key': key },
  });
  expect(await namespaces.json()).toMatchObject({ metadata: { name: 'default' } });
  expect((await fetch(address)).status).toBe(401);
  expect((await fetch(await next.promise)).status).toBe(200);
  stop.abort();
  await ended;
  await expect(fetch(address)).rejects.toThrow('fetch failed');
});

test('the reason is printed if the dashboard cannot start', async () => {
  const kubeconfig = await cluster.writeKubeconfig();
  const stop = new AbortController();
  const first = await startDashboard(cluster.config, { port: 0, signal: stop.signal });
  const { port } = new URL(first.address);
  const result = await runCommand(['dashboard', `--port=${port}`, '--no-browser'], {
    folder,
    env: { KUBECONFIG: kubeconfig },
  });
  expect(result).toMatchObject({
    code: 1,
    out: '',
    err: expect.stringContaining(`the port ${port} is in use. Choose another one with --port\n`),
  });
  stop.abort();
  await first.ended;
});

test('a cluster that has stopped is reported with a way to choose another', async () => {
  const stopped = await startCluster({ nodes: 0, controllers: false, scheduler: false });
  const env = { KUBECONFIG: await stopped.writeKubeconfig(join(folder, 'stopped')) };
  await stopped.stop();
  const result = await runCommand(['dashboard', '--no-browser'], { folder, env });
  expect(result).toMatchObject({ code: 1, out: '' });
  expect(result.err).toMatch(/^error: the API of the cluster does not work .*connection refused.*--context/s);
});

test.for([
  [['now'], 'accepts no arguments, received 1'],
  [['--port=70000'], '--port must be from 0 to 65535, not 70000'],
  [['--context=none'], 'context was not found for specified context: none'],
] as const)('bad input is refused: %s', async ([args, message]) => {
  const env = { KUBECONFIG: await cluster.writeKubeconfig() };
  const { code, err } = await runCommand(['dashboard', '--no-browser', ...args], { folder, env });
  expect(code).toBe(1);
  expect(err).toContain(message);
});
