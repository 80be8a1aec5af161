import { Socket } from 'node:net';
import { afterEach, expect, test, vi } from 'vitest';
import { durationFlag, listFlag, mapFlag, stringFlag } from '../flags.ts';
import { Health } from './health.ts';
import { serveHealth } from './serve-health.ts';
import { ZPages } from './z-pages.ts';

const table = {
  master: stringFlag(''),
  syncPeriod: durationFlag('', 0),
  modes: listFlag(''),
  labels: mapFlag(''),
  unset: stringFlag(''),
};
const values = {
  master: 'https://admin:p@ss,word@a:6443/x',
  syncPeriod: 90_000,
  modes: ['Node', 'RBAC'],
  labels: { a: 'b' },
};
const pages = new ZPages('kube-test', table, values);
const get = (path: string, accept?: string) => pages.answer({ path, accept, paths: ['/healthz'] });

afterEach(() => void vi.restoreAllMocks());

test('lists all flags, without the password of a URL', async () => {
  const [, title, , , ...lines] = (await get('/flagz'))?.body.split('\n') ?? [];
  expect(title).toBe('kube-test flagz');
  expect(lines).toEqual([
    'labels=a=b',
    'master=https://CLASSIFIED@a:6443/x',
    'modes=[Node,RBAC]',
    'sync-period=90s',
    'unset=',
    '',
  ]);
});

test('answers kubectl with text', async () => {
  expect((await get('/statusz', 'application/json, */*'))?.body).toMatch(
    /^\nkube-test statusz\nWarning: .*\n\nStarted: \w{3} \w{3} [ \d]\d [\d:]{8} UTC \d{4}\nUp: \d+ hr \d\d min \d\d sec\n/,
  );
});

test('answers with an object only if its kind, group and version are requested', async () => {
  const answer = await get('/statusz', 'application/json;v=v1beta1;g=config.k8s.io;as=Statusz');
  expect(JSON.parse(answer?.body ?? '')).toMatchObject({
    kind: 'Statusz',
    apiVersion: 'config.k8s.io/v1beta1',
    metadata: { name: 'kube-test' },
    binaryVersion: '1.37.0',
    paths: ['/flagz', '/healthz', '/statusz'],
  });
  expect((await get('/flagz', 'application/yaml;v=v1alpha1;g=config.k8s.io;as=Flagz'))?.body).toContain(
    'sync-period: 90s',
  );
  for (const accept of ['application/json', 'application/json;v=v1beta1;g=config.k8s.io;as=Flagz', 'application/xml'])
    expect((await get('/statusz', accept))?.status).toBe(406);
});

test('serves the pages over plain HTTP only on the port of the metrics, and only to local clients', async () => {
  const options = { host: '127.0.0.1', port: 0, health: new Health(pages) };
  await using plain = await serveHealth(options);
  await using full = await serveHealth({
    ...options,
    metrics: { contentType: 'text/plain', metrics: () => Promise.resolve('') },
  });
  const status = async ({ port }: { port: number }) => (await fetch(`http://127.0.0.1:${port}/flagz`)).status;
  expect([await status(plain), await status(full)]).toEqual([404, 200]);
  // The getter remoteAddress cannot be replaced, but reads this method.
  const socket = Socket.prototype as unknown as { _getpeername(): object };
  vi.spyOn(socket, '_getpeername').mockReturnValue({ address: '10.244.0.7' });
  expect(await status(full)).toBe(404);
});
