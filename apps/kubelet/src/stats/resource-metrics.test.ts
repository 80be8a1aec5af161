import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { createLogger } from '@wherry/daemon';
import { createCa, issue } from '@wherry/pki';
import { expect, test } from 'vitest';
import { resourceMetrics } from './resource-metrics.ts';
import { KubeletServer, type KubeletServerOptions } from '../server/server.ts';
import type { ResourceSummary } from './summary.ts';

const time = '2026-01-01T12:00:00.250Z';
const usageOf = (seconds: number, mebibytes: number) => ({
  cpu: { time, usageCoreNanoSeconds: seconds * 1e9 },
  memory: { time, usageBytes: 2 ** 30, workingSetBytes: mebibytes * 2 ** 20, rssBytes: 0 },
});
const startTime = '2026-01-01T11:00:00.500Z';

test('the metrics have upstream’s format and the time of the measurement', () => {
  const summary: ResourceSummary = {
    node: { nodeName: 'n', ...usageOf(1234.5, 512) },
    pods: [
      {
        podRef: { name: 'web', namespace: 'shop', uid: 'u' },
        containers: [
          { name: 'app', startTime, ...usageOf(1.5, 20) },
          { name: 'log', startTime, ...usageOf(0.25, 10) },
        ],
        ...usageOf(1.75, 30),
      },
      { podRef: { name: 'done', namespace: 'shop', uid: 'v' }, containers: [] },
    ],
  };
  expect(resourceMetrics(summary)).toMatchInlineSnapshot(`
    "# HELP container_cpu_usage_seconds_total [STABLE] Cumulative cpu time consumed by the container in core-seconds
    # TYPE container_cpu_usage_seconds_total counter
    container_cpu_usage_seconds_total{container="app",namespace="shop",pod="web"} 1.5 1767268800250
    container_cpu_usage_seconds_total{container="log",namespace="shop",pod="web"} 0.25 1767268800250
    # HELP container_memory_working_set_bytes [STABLE] Current working set of the container in bytes
    # TYPE container_memory_working_set_bytes gauge
    container_memory_working_set_bytes{container="app",namespace="shop",pod="web"} 20971520 1767268800250
    container_memory_working_set_bytes{container="log",namespace="shop",pod="web"} 10485760 1767268800250
    # HELP container_start_time_seconds [STABLE] Start time of the container since unix epoch in seconds
    # TYPE container_start_time_seconds gauge
    container_start_time_seconds{container="app",namespace="shop",pod="web"} 1767265200.5
    container_start_time_seconds{container="log",namespace="shop",pod="web"} 1767265200.5
    # HELP node_cpu_usage_seconds_total [STABLE] Cumulative cpu time consumed by the node in core-seconds
    # TYPE node_cpu_usage_seconds_total counter
    node_cpu_usage_seconds_total 1234.5 1767268800250
    # HELP node_memory_working_set_bytes [STABLE] Current working set of the node in bytes
    # TYPE node_memory_working_set_bytes gauge
    node_memory_working_set_bytes 536870912 1767268800250
    # HELP pod_cpu_usage_seconds_total [STABLE] Cumulative cpu time consumed by the pod in core-seconds
    # TYPE pod_cpu_usage_seconds_total counter
    pod_cpu_usage_seconds_total{namespace="shop",pod="web"} 1.75 1767268800250
    # HELP pod_memory_working_set_bytes [STABLE] Current working set of the pod in bytes
    # TYPE pod_memory_working_set_bytes gauge
    pod_memory_working_set_bytes{namespace="shop",pod="web"} 31457280 1767268800250
    # HELP resource_scrape_error [STABLE] 1 if there was an error while getting container metrics, 0 otherwise
    # TYPE resource_scrape_error gauge
    resource_scrape_error 0
    # HELP scrape_error [ALPHA] (Deprecated since 1.29.0) 1 if there was an error while getting container metrics, 0 otherwise
    # TYPE scrape_error gauge
    scrape_error 0
    "
  `);
});

test('a failed measurement is reported as the only metric', () => {
  expect(resourceMetrics(undefined)).toMatchInlineSnapshot(`
    "# HELP resource_scrape_error [STABLE] 1 if there was an error while getting container metrics, 0 otherwise
    # TYPE resource_scrape_error gauge
    resource_scrape_error 1
    # HELP scrape_error [ALPHA] (Deprecated since 1.29.0) 1 if there was an error while getting container metrics, 0 otherwise
    # TYPE scrape_error gauge
    scrape_error 1
    "
  `);
});

test('the kubelet requires permission to read the metrics, and answers even if the measurement fails', async () => {
  const ca = await createCa('ca');
  const serving = await issue(ca, { commonName: 'node', dnsNames: ['localhost'], usages: ['server'] });
  const client = await issue(ca, { commonName: 'admin', organizations: ['system:masters'], usages: ['client'] });
  const pod = { metadata: { name: 'web' }, spec: { containers: [{ name: 'c', image: 'i' }] } };
  const manager = { pods: [] as object[] };
  const containerCache = { pod: () => fail('usage cannot be read') };
  const parts = { containerCache, nodeName: 'node', now: () => Date.parse(time) };
  const log = createLogger('test');
  log.level = 'silent';
  const options = { host: '127.0.0.1', port: 0, ...serving, clientCa: ca.cert, parts, manager, log };
  const server = new KubeletServer({ ...options, configuration: {} } as unknown as KubeletServerOptions);
  const stop = new AbortController();
  await server.listen(stop.signal);
  const get = async (identity: object): Promise<[code: number | undefined, body: string]> => {
    const address = { host: 'localhost', port: server.port, path: '/metrics/resource', ca: ca.cert, agent: false };
    const [response] = (await once(request({ ...address, ...identity }).end(), 'response')) as [IncomingMessage];
    return [response.statusCode, await text(response)];
  };
  expect(await get({})).toEqual([401, 'Unauthorized\n']);
  const [code, body] = await get(client);
  expect(code).toBe(200);
  expect(body).toMatch(new RegExp(`^node_cpu_usage_seconds_total [\\d.]+ ${Date.parse(time)}$`, 'm'));
  expect(body).toMatch(new RegExp(`^node_memory_working_set_bytes \\d+ ${Date.parse(time)}$`, 'm'));
  expect(body).toContain('\nresource_scrape_error 0\n');
  manager.pods.push(pod);
  expect(await get(client)).toEqual([200, resourceMetrics(undefined)]);
  stop.abort();
});

function fail(message: string): never {
  throw new Error(message);
}
