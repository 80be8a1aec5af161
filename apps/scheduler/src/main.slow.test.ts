import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import {
  clusterRoleBindings,
  clusterRoles,
  events,
  getCondition,
  leases,
  nodes,
  pods,
  serviceAccounts,
  type Pod,
  type TokenRequest,
} from '@wherry/api';
import { mainFileOf } from '@wherry/harness/programs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { freePort } from '@wherry/harness/free-port';
import { eventually } from '@wherry/harness/wait';

let cluster: TestApiserver;
let directory: string;
const children: ChildProcess[] = [];

beforeAll(async () => {
  cluster = await startTestApiserver();
  directory = mkdtempSync(join(tmpdir(), 'scheduler-'));
  const { ca, cert, key } = await cluster.configFor('system:kube-scheduler');
  const file = (name: string, text: string): string => {
    writeFileSync(join(directory, name), text);
    return name;
  };
  writeFileSync(
    join(directory, 'kubeconfig'),
    JSON.stringify({
      'current-context': 'c',
      contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
      clusters: [
        { name: 'c', cluster: { server: cluster.server.url, 'certificate-authority': file('ca.crt', ca ?? '') } },
      ],
      users: [
        {
          name: 'u',
          user: { 'client-certificate': file('u.crt', cert ?? ''), 'client-key': file('u.key', key ?? '') },
        },
      ],
    }),
  );
});
afterAll(async () => {
  for (const child of children) child.kill('SIGKILL');
  await cluster.close();
  rmSync(directory, { recursive: true });
});

/** Starts the daemon and collects the messages of its log. */
function start(...flags: string[]) {
  const main = mainFileOf('scheduler');
  const all = ['--kubeconfig', join(directory, 'kubeconfig'), '--bind-address=127.0.0.1', ...flags];
  const child = spawn(process.execPath, [main, ...all], { stdio: ['ignore', 'inherit', 'pipe'] });
  children.push(child);
  let text = '';
  child.stderr.on('data', (chunk: Buffer) => {
    text += chunk.toString();
  });
  const ended = new Promise<number | null>((resolve) => child.once('exit', resolve));
  return { child, ended, log: () => text };
}

test('schedules as the leader, hands over when stopped, and another instance goes on', async () => {
  const node = await cluster.client.resource(nodes).create({ metadata: { name: 'n' }, spec: {} });
  const allocatable = { cpu: '4', memory: '4Gi', pods: '10' };
  await cluster.client.resource(nodes).updateStatus({ ...node, status: { allocatable } });
  await cluster.client.resource(nodes).patch('n', { spec: { taints: null } }, { type: 'merge' });
  const create = (name: string) =>
    cluster.client.resource(pods).create({
      metadata: { name, namespace: 'default' },
      spec: { containers: [{ name: 'c', image: 'i' }] },
    });
  const isBound = async (name: string): Promise<boolean> =>
    (await cluster.client.resource(pods).get(name, { namespace: 'default' })).spec.nodeName === 'n';

  const fast = ['--secure-port=0', '--leader-elect-retry-period=50ms', '--leader-elect-lease-duration=15s'];
  const first = start(...fast);
  await eventually(() => first.log().includes('"scheduling"'));
  const second = start(...fast);
  await eventually(() => second.log().includes('"new leader"'));
  await create('p1');
  await eventually(() => isBound('p1'));
  first.child.kill('SIGTERM');
  expect(await first.ended).toBe(0);
  await create('p2');
  await eventually(() => isBound('p2'));
  const lease = await cluster.client.resource(leases).get('kube-scheduler', { namespace: 'kube-system' });
  expect(lease.spec.leaseTransitions).toBe(1);
  expect(first.log()).not.toContain('"level":50');
  second.child.kill('SIGTERM');
  expect(await second.ended).toBe(0);
});

/** A token of a service account that a ClusterRole allows to get /metrics, as a Prometheus has it. */
async function scraperToken(): Promise<string> {
  const [name, namespace] = ['prometheus', 'default'];
  const rules = [{ nonResourceURLs: ['/metrics'], verbs: ['get'] }];
  await cluster.client.resource(clusterRoles).create({ metadata: { name }, rules });
  await cluster.client.resource(clusterRoleBindings).create({
    metadata: { name },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name },
    subjects: [{ kind: 'ServiceAccount', name, namespace }],
  });
  const accounts = cluster.client.resource(serviceAccounts);
  await accounts.create({ metadata: { name, namespace } });
  const { status } = await accounts.createSubresource<TokenRequest>(name, 'token', { spec: {} }, { namespace });
  return status?.token ?? '';
}

test('serves its health to all over HTTPS, and its metrics to those whom the apiserver allows to get them', async () => {
  const { ca = '' } = cluster.config;
  const files = { 's.crt': cluster.serving.cert, 's.key': cluster.serving.key, 'clients.crt': ca };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  const path = (name: string): string => join(directory, name);
  const config = path('config.yaml');
  const port = await freePort();
  writeFileSync(
    config,
    `securePort: ${port}\ntlsCertFile: ${path('s.crt')}\ntlsPrivateKeyFile: ${path('s.key')}\nclientCaFile: ${path('clients.crt')}\nleaderElect: false\n`,
  );
  const daemon = start(`--config=${config}`);
  await eventually(() => daemon.log().includes('"scheduling"'));
  const get = (url: string, identity = {}): Promise<[number | undefined, string]> =>
    new Promise((resolve, reject) => {
      const options = { host: '127.0.0.1', port, path: url, ca, ...identity };
      request(options, (response) => {
        let body = '';
        response.on('data', (chunk: Buffer) => {
          body += chunk.toString();
        });
        response.on('end', () => resolve([response.statusCode, body]));
      })
        .on('error', reject)
        .end();
    });
  const identityOf = async (user: string, groups?: string[]) => {
    const { cert, key } = await cluster.configFor(user, groups);
    return { cert, key };
  };
  const bearer = (token: string) => ({ headers: { authorization: `Bearer ${token}` } });
  const checks = ['ping', 'informer-sync', 'sched-handler-sync', 'shutdown'].map((name) => `[+]${name} ok\n`);
  expect(await get('/readyz?verbose')).toEqual([200, `${checks.join('')}readyz check passed\n`]);
  expect((await get('/metrics'))[0]).toBe(401);
  expect((await get('/metrics', bearer('made-up')))[0]).toBe(401);
  const [code, refusal] = await get('/metrics', await identityOf('system:node:n', ['system:nodes']));
  expect(code).toBe(403);
  expect(JSON.parse(refusal)).toEqual({
    kind: 'Status',
    apiVersion: 'v1',
    metadata: {},
    status: 'Failure',
    message: 'forbidden: User "system:node:n" cannot get path "/metrics"',
    reason: 'Forbidden',
    details: {},
    code: 403,
  });
  const scraper = bearer(await scraperToken());
  expect((await get('/configz', scraper))[0]).toBe(403);
  expect((await get('/flagz'))[0]).toBe(401);
  const [, flagz] = await get('/flagz', await identityOf('monitor', ['system:monitoring']));
  expect(flagz).toMatch(/^\nkube-scheduler flagz\n.*\nleader-elect=false\n/s);
  expect((await get('/metrics', await identityOf('admin', ['system:masters'])))[0]).toBe(200);
  const [status, metrics] = await get('/metrics', scraper);
  expect(status).toBe(200);
  expect(metrics).toContain('scheduler_pending_pods{queue="active"} 0');
  expect(metrics).toMatch(/rest_client_requests_total\{code="200",method="GET",host="[^"]+"\} \d/);
  daemon.child.kill('SIGTERM');
  expect(await daemon.ended).toBe(0);
});

test('schedules with the profiles, plugin files and extenders of a KubeSchedulerConfiguration', async () => {
  const requests: string[] = [];
  const extender = createHttpServer((request, response) => {
    void json(request).then((body) => {
      const { Pod: pod, NodeNames } = body as { Pod: Pod; NodeNames: string[] };
      requests.push(pod.metadata.name);
      response.end(JSON.stringify({ NodeNames: NodeNames.filter((name) => name !== 'hot') }));
    });
  }).listen(0, '127.0.0.1');
  await once(extender, 'listening');
  const { port } = extender.address() as AddressInfo;
  writeFileSync(
    join(directory, 'zone.ts'),
    'export default { filter: ({ node, args }) => (node.metadata.labels?.zone === args.zone ? undefined : "other zone") };',
  );
  writeFileSync(
    join(directory, 'scheduler.yaml'),
    `apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
leaderElection: { leaderElect: false }
profiles:
  - schedulerName: default-scheduler
  - schedulerName: zoned
    plugins: { multiPoint: { enabled: [{ name: Zone }] } }
    pluginConfig: [{ name: Zone, args: { file: zone.ts, zone: east } }]
extenders: [{ urlPrefix: 'http://127.0.0.1:${port}', filterVerb: filter, nodeCacheCapable: true }]
`,
  );
  for (const [name, zone] of Object.entries({ cool: 'east', hot: 'east', west: 'west' })) {
    const node = await cluster.client.resource(nodes).create({ metadata: { name, labels: { zone } }, spec: {} });
    const allocatable = { cpu: '4', memory: '4Gi', pods: '10' };
    await cluster.client.resource(nodes).updateStatus({ ...node, status: { allocatable } });
    await cluster.client.resource(nodes).patch(name, { spec: { taints: null } }, { type: 'merge' });
  }
  const daemon = start('--secure-port=0', `--config=${join(directory, 'scheduler.yaml')}`);
  const schedule = async (name: string, spec: Partial<Pod['spec']>): Promise<Pod> => {
    const containers = [{ name: 'c', image: 'i' }];
    await cluster.client
      .resource(pods)
      .create({ metadata: { name, namespace: 'default' }, spec: { containers, ...spec } });
    return eventually(async () => {
      const pod = await cluster.client.resource(pods).get(name, { namespace: 'default' });
      return (getCondition(pod.status?.conditions, 'PodScheduled') && pod) ?? false;
    });
  };
  expect((await schedule('zoned', { schedulerName: 'zoned' })).spec.nodeName).toBe('cool');
  expect((await schedule('west', { nodeSelector: { zone: 'west' } })).spec.nodeName).toBe('west');
  const rejected = await schedule('nowhere', { schedulerName: 'zoned', nodeSelector: { zone: 'west' } });
  expect(getCondition(rejected.status?.conditions, 'PodScheduled')?.message).toContain('1 other zone');
  expect(requests).toEqual(expect.arrayContaining(['zoned', 'west']));
  await eventually(async () => {
    const { items } = await cluster.client.resource(events).list({ namespace: 'default' });
    return items.some(({ involvedObject, source }) => involvedObject.name === 'zoned' && source?.component === 'zoned');
  });
  daemon.child.kill('SIGTERM');
  expect(await daemon.ended).toBe(0);
  extender.close();
});

test('reports all errors of its configuration file and exits', async () => {
  const config = join(directory, 'invalid.yaml');
  writeFileSync(
    config,
    'apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nparallelism: 0\npercentageOfNodesToScore: 101\n',
  );
  const daemon = start(`--config=${config}`);
  expect(await daemon.ended).toBe(1);
  expect(daemon.log()).toBe(
    `error: config file "${config}": [parallelism: Invalid value: 0: should be an integer value greater than zero, ` +
      'percentageOfNodesToScore: Invalid value: 101: not in valid range [0-100]]\n',
  );
});

test('says what is wrong with its configuration and exits', async () => {
  const daemon = start('--secure-port=0', '--tls-cert-file=/x', '--kubeconfig=/does/not/exist');
  expect(await daemon.ended).toBe(1);
  expect(daemon.log()).toContain('/does/not/exist: no such file or directory');
});
