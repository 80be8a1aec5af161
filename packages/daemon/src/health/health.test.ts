import { expect, test } from 'vitest';
import { Health } from './health.ts';
import { serveHealth } from './serve-health.ts';

function health(): Health {
  const checks = new Health();
  checks.addCheck('informers', () => 'not yet', { live: false });
  checks.addCheck('loop', async () => true as const, { ready: false });
  return checks;
}

test('returns ok, or the result of each check', async () => {
  expect(await health().answer('/livez')).toMatchObject({ status: 200, body: 'ok' });
  expect(await health().answer('/livez?verbose')).toMatchObject({
    status: 200,
    body: '[+]ping ok\n[+]loop ok\nlivez check passed\n',
  });
  expect(await health().answer('/readyz')).toMatchObject({
    status: 500,
    body: '[+]ping ok\n[-]informers failed: reason withheld\nreadyz check failed\n',
  });
  expect(await health().answer('/healthz')).toMatchObject({ status: 500 });
});

test('excludes checks on request, and warns about unknown names', async () => {
  expect(await health().answer('/readyz?verbose&exclude=informers&exclude=x')).toMatchObject({
    status: 200,
    body: '[+]ping ok\n[+]informers excluded: ok\nwarn: some health checks cannot be excluded: no matches for "x"\nreadyz check passed\n',
  });
});

test('returns the result of a single check with its reason', async () => {
  expect(await health().answer('/readyz/ping')).toMatchObject({ status: 200, body: 'ok' });
  expect(await health().answer('/readyz/informers')).toMatchObject({
    status: 500,
    body: 'internal server error: not yet\n',
  });
  expect(await health().answer('/readyz/loop')).toBeUndefined();
  expect(await health().answer('/other')).toBeUndefined();
});

test('counts the results of checks for /metrics/slis', async () => {
  const checks = health();
  await checks.answer('/livez');
  const { body } = await checks.metrics();
  const lines = body.split('\n').filter((line) => line.startsWith('kubernetes'));
  expect(lines).toEqual([
    'kubernetes_healthcheck{name="ping",type="livez"} 1',
    'kubernetes_healthcheck{name="loop",type="livez"} 1',
    'kubernetes_healthcheck{name="ping",type="healthz"} 1',
    'kubernetes_healthcheck{name="informers",type="healthz"} 0',
    'kubernetes_healthcheck{name="loop",type="healthz"} 1',
    'kubernetes_healthchecks_total{name="ping",type="livez",status="success"} 1',
    'kubernetes_healthchecks_total{name="loop",type="livez",status="success"} 1',
    'kubernetes_healthchecks_total{name="ping",type="healthz",status="success"} 1',
    'kubernetes_healthchecks_total{name="informers",type="healthz",status="error"} 1',
    'kubernetes_healthchecks_total{name="loop",type="healthz",status="success"} 1',
  ]);
});

test('treats an exception as a failure', async () => {
  const checks = new Health();
  checks.addCheck('bad', () => Promise.reject(new Error('boom')));
  expect(await checks.answer('/livez/bad')).toMatchObject({ status: 500, body: 'internal server error: boom\n' });
});

test('serves health checks and metrics', async () => {
  await using server = await serveHealth({
    host: '127.0.0.1',
    port: 0,
    health: new Health(),
    metrics: { metrics: async () => 'm 1\n', contentType: 'text/plain' },
  });
  const get = async (path: string, method = 'GET'): Promise<[number, string]> => {
    const response = await fetch(`http://127.0.0.1:${server.port}${path}`, { method });
    expect(response.headers.get('keep-alive')).toBe('timeout=90');
    return [response.status, await response.text()];
  };
  expect(await get('/healthz')).toEqual([200, 'ok']);
  expect(await get('/metrics')).toEqual([200, 'm 1\n']);
  expect(await get('/metrics/slis')).toEqual([200, expect.stringContaining('kubernetes_healthcheck')]);
  expect(await get('/x')).toEqual([404, '404 page not found\n']);
  expect(await get('/healthz', 'POST')).toEqual([405, 'method not allowed\n']);
});
