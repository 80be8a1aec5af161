import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { get } from '../../harness/hosts/one-host.ts';
import { condaProgram, kubectl } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { Scene, sh } from '../../harness/hosts/scene.ts';
import { eventually } from '../../harness/wait.ts';

/** Tests Services of type LoadBalancer on a host without a cloud, from the host and from a machine outside. */
const scene = new Scene('load-balancers');
const { namespace } = scene;
const outside = 'wherry-outside';
const [hostAddress, outsideAddress] = ['198.51.100.1', '198.51.100.2'];

const server = "require('http').createServer((q, s) => s.end('hello')).listen(8080)";
scene.pod('web', [sh('c', '', { command: ['node', '-e', server] })], { labels: { app: 'web' } });

/** The chart's Deployment and Service. */
const templates = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ .Release.Name }}, labels: {app: hello}}
spec:
  selector: {matchLabels: {app: hello}}
  template:
    metadata: {labels: {app: hello}}
    spec:
      terminationGracePeriodSeconds: 0
      containers: [{name: c, image: 'wherry/demo:1', imagePullPolicy: Never, command: [node, -e, ${JSON.stringify(server)}]}]
---
apiVersion: v1
kind: Service
metadata: {name: {{ .Release.Name }}, labels: {app: hello}}
spec:
  type: LoadBalancer
  selector: {app: hello}
  ports: [{port: {{ .Values.port }}, targetPort: 8080}]
`;

interface Service {
  status: { loadBalancer: { ingress?: { ip: string }[] } };
}
const addressOf = async (name: string): Promise<string | undefined> =>
  (await get<Service>('service', name, '-n', namespace)).status.loadBalancer.ingress?.[0]?.ip;
const ip = (line: string): Promise<string> => ok('ip', line.split(' '));

beforeAll(async () => {
  await scene.open();
  await scene.ready('web');
  await ip(`netns add ${outside}`);
  await ip(`link add ${outside} type veth peer name eth0 netns ${outside}`);
  await ip(`addr add ${hostAddress}/30 dev ${outside}`);
  await ip(`link set ${outside} up`);
  await ip(`-n ${outside} addr add ${outsideAddress}/30 dev eth0`);
  await ip(`-n ${outside} link set eth0 up`);
  await ip(`-n ${outside} route add default via ${hostAddress}`);
});
afterAll(async () => {
  await ip(`netns del ${outside}`);
  await scene.close();
});

/** Returns the response of an HTTP server to a request from the host or from outside. */
function ask(address: string, port: number, isOutside: boolean): Promise<string> {
  const curl = ['curl', '--silent', '--fail', '--max-time', '5', `http://${address}:${port}`];
  return isOutside ? ok('nsenter', [`--net=/run/netns/${outside}`, ...curl]) : ok('curl', curl.slice(1));
}

test('an exposed pod has an address for clients outside and on the host, which is released with the Service', async () => {
  await ok(kubectl, [
    '-n',
    namespace,
    'expose',
    'pod',
    'web',
    '--type=LoadBalancer',
    '--port=8888',
    '--target-port=8080',
  ]);
  const address = await eventually('the Service has an address', async () => (await addressOf('web')) ?? false);
  for (const isOutside of [true, false])
    expect(await eventually('it answers', () => ask(address, 8888, isOutside))).toBe('hello');
  await ok(kubectl, ['-n', namespace, 'delete', 'service', 'web']);
  await eventually('it does not answer any more', async () => {
    const answer = await ask(address, 8888, true).catch(() => undefined);
    return answer === undefined;
  });
});

test('a Service with the port of the apiserver stays pending, and the apiserver keeps working', async () => {
  const expose = ['expose', 'pod', 'web', '--name=greedy', '--type=LoadBalancer', '--port=6443', '--target-port=8080'];
  await ok(kubectl, ['-n', namespace, ...expose]);
  const events = await eventually('there is an event', async () => {
    const text = await ok(kubectl, ['-n', namespace, 'describe', 'service', 'greedy']);
    return text.includes('SyncLoadBalancerFailed') && text;
  });
  expect(events).toMatch(/port TCP\/6443 of node \S+ is used by a process/);
  expect(await addressOf('greedy')).toBeUndefined();
});

test('helm installs a chart with such a Service, waits for it, and removes it', async () => {
  const chart = mkdtempSync(join(tmpdir(), 'wherry-chart-'));
  try {
    mkdirSync(join(chart, 'templates'));
    writeFileSync(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: hello\nversion: 1.0.0\n');
    writeFileSync(join(chart, 'values.yaml'), 'port: 8889\n');
    writeFileSync(join(chart, 'templates/all.yaml'), templates);
    const helm = condaProgram('helm');
    const answer = await ok(helm, ['install', 'hello', chart, '-n', namespace, '--wait', '--timeout=2m']);
    expect(answer).toContain('STATUS: deployed');
    const address = await addressOf('hello');
    expect(await eventually('it answers', () => ask(address!, 8889, true))).toBe('hello');
    await ok(helm, ['uninstall', 'hello', '-n', namespace, '--wait', '--timeout=2m']);
    expect(await ok(kubectl, ['-n', namespace, 'get', 'deployments,services', '-l', 'app=hello', '-o', 'name'])).toBe(
      '',
    );
  } finally {
    rmSync(chart, { recursive: true });
  }
});
