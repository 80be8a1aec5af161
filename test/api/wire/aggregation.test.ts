import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { apiServices, getCondition, nodes, pods, services } from '@wherry/api';
import { createCa, issue } from '@wherry/pki';
import { startCluster, type Cluster } from '@wherry/standalone';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  kubeletMetrics,
  nodeWithKubelet,
  startFakeKubelet,
  type FakeKubelet,
} from '../../../apps/metrics-server/src/testing/fake-kubelet.ts';
import { checkoutRoot, oldAndNew } from '../../harness/programs.ts';
import { ok, run, type Result } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

/**
 * Tests stock kubectl and `wherry` with an API of another server: the metrics-server, with the same flags as in its
 * pod.
 */
const group = 'metrics.k8s.io';
const mebibyte = 2 ** 20;

let cluster: Cluster;
let metricsServer: ChildProcess;
let home: string;
let kubeconfig: string;
const kubelets: FakeKubelet[] = [];

beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'wherry-aggregation-'));
  cluster = await startCluster({ nodes: 0, controllers: false, scheduler: false });
  kubeconfig = await cluster.writeKubeconfig();
  await addNodes();
  const port = await startMetricsServer();
  await cluster.client.resource(services).create({
    metadata: { name: 'metrics-server', namespace: 'kube-system' },
    spec: { type: 'ExternalName', externalName: '127.0.0.1' },
  });
  await cluster.client.resource(apiServices).create({
    metadata: { name: `v1beta1.${group}` },
    spec: {
      group,
      version: 'v1beta1',
      groupPriorityMinimum: 100,
      versionPriority: 100,
      insecureSkipTLSVerify: true,
      service: { name: 'metrics-server', namespace: 'kube-system', port },
    },
  });
  await cluster.waitFor(
    apiServices,
    { name: `v1beta1.${group}` },
    (service) => getCondition(service?.status?.conditions, 'Available')?.status === 'True',
  );
  // The server answers before it has asked the kubelets for the first time.
  await eventually(async () => {
    const path = `/apis/${group}/v1beta1/nodes`;
    const { items } = await cluster.client.request<{ items: object[] }>({ method: 'GET', path });
    expect(items).not.toEqual([]);
  });
});
afterAll(async () => {
  metricsServer?.kill();
  for (const kubelet of kubelets) kubelet.close();
  await cluster?.stop();
  rmSync(home, { recursive: true });
});

/** Adds a node with two pods, and one whose kubelet does not respond. */
async function addNodes(): Promise<void> {
  const ca = await createCa('kubelets');
  const serving = await issue(ca, { commonName: 'node', ipAddresses: ['127.0.0.1'], usages: ['server'] });
  const containers = {
    'default/web/app': { cpuCores: 0.2503, memoryBytes: 64 * mebibyte },
    'default/web/log': { cpuCores: 0.0103, memoryBytes: 8 * mebibyte },
    'kube-system/dns/dns': { cpuCores: 0.0203, memoryBytes: 128 * mebibyte },
  };
  const good = await startFakeKubelet(serving, (response) => {
    response.end(kubeletMetrics(Date.now(), { cpuCores: 0.5003, memoryBytes: 1024 * mebibyte }, containers));
  });
  const hanging = await startFakeKubelet(serving, () => undefined);
  kubelets.push(good, hanging);
  for (const [name, { port }] of Object.entries({ 'node-a': good, 'node-b': hanging }))
    await cluster.client.resource(nodes).create(nodeWithKubelet(name, port, { disk: name }));
  for (const [namespace, name] of [
    ['default', 'web'],
    ['kube-system', 'dns'],
  ] as const)
    await cluster.client.resource(pods).create({
      metadata: { name, namespace, labels: { app: name } },
      spec: { nodeName: 'node-a', containers: [{ name: 'app', image: 'web:1' }] },
    });
}

/** Starts the metrics-server. @returns its port */
async function startMetricsServer(): Promise<number> {
  const flags = [
    `--kubeconfig=${kubeconfig}`,
    '--bind-address=127.0.0.1',
    '--secure-port=0',
    '--kubelet-preferred-address-types=InternalIP,ExternalIP,Hostname',
    '--kubelet-use-node-status-port',
    '--kubelet-insecure-tls',
    '--metric-resolution=15s',
  ];
  const main = join(checkoutRoot, 'apps/metrics-server/src/main.ts');
  metricsServer = spawn(process.execPath, [main, ...flags], { stdio: ['ignore', 'ignore', 'pipe'] });
  let log = '';
  for await (const line of createInterface({ input: metricsServer.stderr! })) {
    log += `${line}\n`;
    const { msg, port } = JSON.parse(line) as { msg: string; port?: number };
    if (msg !== 'serving') continue;
    metricsServer.stderr!.resume();
    return port!;
  }
  throw new Error(`the metrics-server ended:\n${log}`);
}

function environment(): NodeJS.ProcessEnv {
  return { KUBECONFIG: kubeconfig, HOME: home, KUBECACHEDIR: join(home, 'cache') };
}

const nodeLines = [
  /^node-a\s+501m\s+12%\s+1024Mi\s+12%\s*$/m,
  // The kubelet does not respond, so there are no metrics.
  /^node-b\s+<unknown>\s+<unknown>\s+<unknown>\s+<unknown>\s*$/m,
];

describe.each(oldAndNew)('$name', ({ path }) => {
  const kubectl = (...args: string[]): Promise<string> => ok(path, args, { env: environment() });

  test('top shows the usage of nodes and pods', async () => {
    const rows = await kubectl('top', 'nodes');
    for (const line of nodeLines) expect(rows).toMatch(line);
    expect(await kubectl('top', 'pods')).toMatch(/^web\s+261m\s+72Mi/m);
    expect(await kubectl('top', 'pods', '-A', '--sort-by=memory')).toMatch(/dns\s+21m\s+128Mi[^]*web\s/);
    expect(await kubectl('top', 'pods', '--containers', '-l', 'app=web')).toMatch(/^web\s+log\s+11m\s+8Mi/m);
  });

  test('get shows metrics as a table, and which APIService has which server', async () => {
    expect(await kubectl('get', 'pods.metrics.k8s.io')).toMatch(/^web\s+\w+\s+72Mi\s+[\d.]+s/m);
    const rows = await kubectl('get', 'apiservices');
    expect(rows).toMatch(/^v1\.apps\s+Local\s+True/m);
    expect(rows).toMatch(/^v1beta1\.metrics\.k8s\.io\s+kube-system\/metrics-server\s+True/m);
  });
});

test.each([
  'nodes',
  'nodes --sort-by=cpu --no-headers',
  'nodes --show-capacity',
  'node node-a',
  'nodes -l disk=node-a',
  'node none',
  'node node-b',
  'nodes -l a===b',
  'pods',
  'pods -A --containers',
  'pods -A --sum --sort-by=memory',
  'pods -l app=none',
  'pod web --containers',
  'pod none',
])('wherry top %s prints the same as kubectl', async (args) => {
  const resultOf = async (program: string): Promise<Result> => {
    const { code, stdout, stderr } = await run(program, ['top', ...args.split(' ')], { env: environment() });
    return { code, stdout: stdout.replaceAll(/ +$/gm, ''), stderr };
  };
  const theirs = await resultOf(oldAndNew.at(-1)!.path);
  expect(await resultOf(join(checkoutRoot, 'apps/wherry/bin/wherry'))).toEqual(theirs);
});

test("upstream's manifest can be applied over that of the add-on", async () => {
  const kubectl = (args: string[], input = ''): Promise<string> =>
    ok(oldAndNew.at(-1)!.path, args, { env: environment(), input });
  await kubectl([
    'apply',
    '--server-side',
    '--force-conflicts',
    '-f',
    join(checkoutRoot, 'deploy/addons/metrics.yaml'),
  ]);
  const name = 'metrics-server';
  const labels = { 'k8s-app': name };
  const container = {
    name,
    image: `registry.k8s.io/metrics-server/${name}:v0.9.0`,
    imagePullPolicy: 'IfNotPresent',
    args: ['--secure-port=10250', '--kubelet-insecure-tls'],
    ports: [{ name: 'https', containerPort: 10250, protocol: 'TCP' }],
    resources: { requests: { cpu: '100m', memory: '200Mi' } },
  };
  const deployment = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, namespace: 'kube-system', labels },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers: [container] } } },
  };
  const apiService = {
    apiVersion: 'apiregistration.k8s.io/v1',
    kind: 'APIService',
    metadata: { name: `v1beta1.${group}`, labels },
    spec: {
      group,
      version: 'v1beta1',
      groupPriorityMinimum: 100,
      versionPriority: 100,
      insecureSkipTLSVerify: true,
      service: { name, namespace: 'kube-system' },
    },
  };
  const list = { apiVersion: 'v1', kind: 'List', items: [deployment, apiService] };
  await kubectl(['apply', '-f', '-'], JSON.stringify(list));
  const path = 'jsonpath={.spec.template.spec.containers[*].image}';
  expect(await kubectl(['get', 'deployment', name, '-n', 'kube-system', '-o', path])).toBe(container.image);
});
