import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { ingressClasses, ingresses } from '@wherry/api';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { startCluster, type Cluster } from '../index.ts';
import { addServer, recordConnections, runClient } from '../testing/connections.ts';
import { startInteractive, warningsAbout } from '../testing/interactive-cluster.ts';
import { readIngressUrl } from './ingress-controller.ts';

let cluster: Cluster;
let url: URL;

beforeAll(async () => {
  cluster = await startInteractive();
  url = new URL((await readIngressUrl(cluster.client)) ?? '');
  await addServer(cluster, 'web');
});
afterAll(() => cluster.stop());

/** Creates an Ingress whose name is also its host. */
async function addIngress(name: string, backend: object, spec: object = {}, annotations = {}): Promise<void> {
  const rules = [{ host: name, http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }];
  const type = { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress' };
  await cluster.apply({ ...type, metadata: { name, annotations }, spec: { rules, ...spec } });
  await cluster.clock.advance('1s');
}

function to(name: string, port: object = { number: 80 }): object {
  return { service: { name, port } };
}

function send(host: string, headers = {}, method = 'GET'): Promise<string> {
  return new Promise((resolve, reject) => {
    const sent = request(url, { method, headers: { host, ...headers } }, (response) => {
      const start = `${response.statusCode} ${response.headers['content-length']}`;
      resolve(text(response).then((body) => `${start} ${body}`));
    });
    sent.on('error', reject).end();
  });
}

async function addressesOf(name: string) {
  return (await cluster.client.resource(ingresses).get(name, { namespace: 'default' })).status?.loadBalancer?.ingress;
}

test('a request from the machine or from a pod reaches a named port, and has one trace', async () => {
  await addIngress('shop', to('web', { name: 'http' }));
  const port = Number(url.port);
  expect(await addressesOf('shop')).toEqual([{ ip: '127.0.0.1', ports: [{ port, protocol: 'TCP' }] }]);
  const connections = await recordConnections(cluster);
  const answer = await send(`shop:${port}`);
  expect(answer).toMatch(/^200 .*Welcome to nginx/s);
  expect(await runClient(cluster, 'curl -sH Host:shop 198.18.0.1')).toContain('Welcome to nginx');
  const trace = { ingress: { host: 'shop', path: '/', name: 'default/shop' }, service: 'default/web' };
  const arrived = { ...trace, to: { name: 'web' }, outcome: 'connected' };
  await vi.waitFor(() =>
    expect(connections).toMatchObject([
      { ...arrived, address: '127.0.0.1', port },
      { ...arrived, from: { namespace: 'default' }, port: 80 },
    ]),
  );
  expect(answer.startsWith(await send('shop', {}, 'HEAD'))).toBe(true);
  expect(await warningsAbout(cluster, 'shop')).toBe('');
});

test('the pod receives X-Forwarded headers that the client cannot forge', async () => {
  const script = 'printf "HTTP/1.1 200 OK\\nContent-Length: 0\\n\\n" | nc -lp 80; sleep 999';
  await addServer(cluster, 'echo', { image: 'busybox', command: ['sh', '-c', script] });
  await addIngress('echo', to('echo'));
  expect(await send('echo', { 'X-Forwarded-For': 'forged' })).toMatch(/^200/);
  await cluster.clock.advance('1s');
  const log = await cluster.client.request({ method: 'GET', path: '/api/v1/namespaces/default/pods/echo/log' });
  expect(log).toMatch(/X-Forwarded-For: 127.0.0.1\s+X-Forwarded-Host: echo\s.*X-Forwarded-Proto: http/s);
  expect(log).not.toContain('forged');
});

test('each failure has its status, its reason and its place in the trace', async () => {
  await addServer(cluster, 'deaf', { image: 'busybox', command: ['sleep', '999'] });
  await addServer(cluster, 'broken', { image: 'ngnix' });
  for (const name of ['absent', 'broken', 'deaf', 'web']) await addIngress(name, to(name));
  await addIngress('port', to('web', { number: 81 }));
  await addIngress('bucket', { resource: { apiGroup: 'example.com', kind: 'Bucket', name: 'icons' } });
  const connections = await recordConnections(cluster);
  expect(await send('other')).toMatch(/^404 .*no Ingress has a rule for the host other/);
  expect(await send('absent')).toMatch(/^503 .*does not exist/);
  expect(await send('port')).toMatch(/^503 .*has no port 81/);
  expect(await send('broken')).toMatch(/^503 .*no ready endpoint/);
  expect(await send('deaf')).toMatch(/^502 .*nothing listens on port 80/);
  expect(await send('bucket')).toMatch(/^501 .*does not simulate resource backends/);
  expect(await send('web', { Upgrade: 'websocket' })).toMatch(/^501 .*does not simulate upgrades/);
  const places = ['ingress', 'ingress', 'service', 'service', 'pod', 'ingress', 'ingress'];
  await vi.waitFor(() => expect(connections.map(({ stoppedAt }) => stoppedAt)).toEqual(places));
});

test('NetworkPolicies see the controller as a pod in kube-system', async () => {
  await addServer(cluster, 'guarded');
  await addIngress('guarded', to('guarded'));
  const allow = async (namespace: string): Promise<void> => {
    const from = [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } } }];
    const spec = { podSelector: { matchLabels: { app: 'guarded' } }, ingress: [{ from }] };
    await cluster.apply({ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: 'a' }, spec });
    await cluster.clock.advance('1s');
  };
  await allow('kube-system');
  expect(await send('guarded')).toMatch(/^200/);
  await allow('default');
  const connections = await recordConnections(cluster);
  const answer = send('guarded');
  await vi.waitFor(() => expect(connections).toMatchObject([{ outcome: 'dropped', stoppedAt: 'network' }]));
  await cluster.clock.advance('5s');
  expect(await answer).toMatch(/^504 .*NetworkPolicy/);
});

test('the classes of tutorials are served, and events name all that is not simulated', async () => {
  const annotations = { 'nginx.ingress.kubernetes.io/rewrite-target': '/', 'example.com/owner': 'ann' };
  await addIngress('tutorial', to('web'), { ingressClassName: 'nginx', tls: [{ secretName: 'a' }] }, annotations);
  expect(await send('tutorial')).toMatch(/^200/);
  const warnings = await warningsAbout(cluster, 'tutorial');
  expect(warnings).toContain('NotSimulated: Wherry does not simulate the controller of the class nginx.');
  expect(warnings).toContain('simulate the annotation nginx.ingress.kubernetes.io/rewrite-target, TLS.');

  await addIngress('tutorial', to('web'), { ingressClassName: 'alb' });
  expect(await send('tutorial')).toMatch(/^404/);
  expect(await addressesOf('tutorial')).toBeUndefined();
  expect(await warningsAbout(cluster, 'tutorial')).toContain('the class alb. The Ingress gets no address');
});

test('startCluster() has no ingress controller', async () => {
  await using plain = await startCluster({ lifelike: true, sockets: false });
  expect((await plain.client.resource(ingressClasses).list()).items).toEqual([]);
});
