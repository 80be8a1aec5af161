import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { freePort } from '@wherry/harness/free-port';
import { formatClusterStatus } from '../../commands/inspect/status-text.ts';
import type { DaemonManager, DaemonState } from '../../daemons/managers/daemon-manager.ts';
import { clusterClientConfig } from '../../host/kubeconfigs/kubeconfigs.ts';
import { type ClusterPaths, clusterPaths } from '../../host/paths.ts';
import { evaluateClocks } from '../host/check-clock.ts';
import { nodeHealth } from './check-leaders-and-nodes.ts';
import { type ClusterStatus, clusterStatus, statusProblems } from './cluster-status.ts';
import { gatherClocks } from './gather-clocks.ts';

const now = new Date('2026-11-21T12:00:00Z');

const good: ClusterStatus = {
  at: now,
  services: {
    items: [
      {
        name: 'kubelet',
        state: 'running',
        pid: 7,
        startedAt: new Date('2026-11-21T10:00:00Z'),
        restarts: 1,
        command: [],
        health: { url: '', path: '' },
        healthy: true,
        version: 'v1.37.0',
      },
    ],
  },
  apiservers: { items: [{ server: 'https://192.0.2.1:6443', ready: true, version: 'v1.37.0', tookMs: 4 }] },
  store: {
    items: [
      {
        id: 'a1',
        name: 'host1',
        endpoint: 'https://192.0.2.1:2379',
        learner: false,
        leader: true,
        term: 3,
        lag: 0,
        sizeBytes: 1_800_000,
      },
    ],
  },
  leaders: { items: [{ name: 'scheduler', holder: 'host1_x', renewedAt: '2026-11-21T11:59:58Z', expired: false }] },
  nodes: {
    items: [
      {
        name: 'host1',
        ready: true,
        roles: [],
        version: 'v1.37.0',
        wherryVersion: '0.1.0',
        address: '192.0.2.1',
        schedulable: false,
        leaseAgeMs: 3_000,
      },
    ],
  },
  backups: { items: [] },
  checks: { items: [] },
};

describe('the status of a cluster', () => {
  test('is printed as tables with a line for each daemon', () => {
    expect(formatClusterStatus(good)).toBe(`DAEMONS OF THIS HOST
  NAME      STATE     PID   UP     RESTARTS   VERSION   HEALTH
  kubelet   running   7     120m   1          v1.37.0   ok

APISERVERS
  SERVER                   READY   VERSION   TOOK   PROBLEM
  https://192.0.2.1:6443   yes     v1.37.0   4ms

STORE
  MEMBER   ENDPOINT                 ROLE     TERM   LAG   SIZE     PROBLEM
  host1    https://192.0.2.1:2379   leader   3      0     1.8 MB

LEADERS
  NAME        HOLDER    RENEWED   PROBLEM
  scheduler   host1_x   2s

NODES
  NAME    READY               ROLES    VERSION   WHERRY   ADDRESS     LEASE   PROBLEM
  host1   yes,unschedulable   <none>   v1.37.0   0.1.0    192.0.2.1   3s
`);
    const backup = {
      member: 'a',
      hasKeys: true,
      directory: '/b',
      count: 2,
      latest: new Date('2026-11-21T10:00:00Z'),
      sizeBytes: 1_000,
    };
    expect(formatClusterStatus({ ...good, backups: { items: [backup] } })).toContain(`
BACKUPS ON THIS HOST
  DIRECTORY   COUNT   LATEST   SIZE     PROBLEM
  /b          2       120m     1.0 kB
`);
  });

  test('reports the problems of every component', () => {
    expect(statusProblems(good)).toEqual([]);
    const bad: ClusterStatus = {
      at: now,
      services: { items: [{ ...good.services.items![0]!, healthy: false, problem: 'stopped' }] },
      apiservers: { items: [{ server: 'https://a', ready: false, tookMs: 1, problem: 'refused' }] },
      store: { items: [{ ...good.store.items![0]!, leader: undefined, problem: 'no answer in time' }] },
      leaders: { items: [{ name: 'scheduler', holder: '', expired: true }] },
      nodes: { items: [{ ...good.nodes.items![0]!, ready: false, problem: 'Kubelet stopped posting node status.' }] },
      backups: {
        items: [
          { member: 'a', hasKeys: true, directory: '/b', count: 0, problem: 'the last backup failed: disk full' },
        ],
      },
      checks: {
        items: [
          { check: 'pod traffic', ok: false, fatal: true, problem: 'no connection to b', remedy: 'allow it' },
          { check: 'certificates', ok: false, fatal: false, problem: 'apiserver expires soon', remedy: 'renew it' },
        ],
      },
    };
    expect(statusProblems(bad)).toEqual([
      'kubelet on this host: stopped',
      'https://a: refused',
      'member host1: no answer in time',
      'the store has no leader',
      'no scheduler is the leader',
      'node host1: Kubelet stopped posting node status.',
      'backups: the last backup failed: disk full',
      'pod traffic: no connection to b',
    ]);
    expect(formatClusterStatus(bad)).toContain('certificates   warn     apiserver expires soon; renew it\n');
    expect(formatClusterStatus(bad)).not.toContain('follower');
    expect(formatClusterStatus({ ...bad, nodes: { items: undefined, problem: 'nobody answers' } })).toContain(
      'NODES\n  nobody answers\n',
    );
  });

  test('shows times after the start of the command as 0s', () => {
    const text = formatClusterStatus({ ...good, at: new Date(0) });
    expect(text).toContain('host1_x   0s');
    expect(text).not.toContain('<invalid>');
  });

  test('treats a node that has never reported as not ready', () => {
    const answer = nodeHealth({ metadata: { name: 'n' }, spec: {} }, undefined, now);
    expect(answer).toMatchObject({
      ready: false,
      leaseAgeMs: undefined,
      problem: 'the kubelet has not reported its status yet',
    });
  });
});

describe('the status of a partially unavailable cluster', () => {
  let apiserver: TestApiserver;
  let paths: ClusterPaths;
  let home: string;
  let health: Server;
  let services: DaemonManager;

  beforeAll(async () => {
    apiserver = await startTestApiserver();
    home = mkdtempSync(join(tmpdir(), 'wherry-status-'));
    paths = clusterPaths(home);
    mkdirSync(paths.config, { recursive: true });
    const [server] = apiserver.config.servers;
    const base64 = (text = ''): string => Buffer.from(text).toString('base64');
    const kubeconfig = {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [{ name: 'x', cluster: { server, 'certificate-authority-data': base64(apiserver.config.ca) } }],
      users: [
        {
          name: 'x',
          user: {
            'client-certificate-data': base64(apiserver.config.cert),
            'client-key-data': base64(apiserver.config.key),
          },
        },
      ],
      contexts: [{ name: 'x', context: { cluster: 'x', user: 'x' } }],
      'current-context': 'x',
    };
    writeFileSync(paths.adminKubeconfig, stringify(kubeconfig));
    health = createServer((request, response) => {
      response.statusCode = request.url === '/healthz' ? 200 : 500;
      response.end();
    });
    await new Promise<void>((resolve) => {
      health.listen(0, '127.0.0.1', resolve);
    });
    const { port } = health.address() as AddressInfo;
    const states: DaemonState[] = [
      state('well', { url: `http://127.0.0.1:${port}`, path: '/healthz' }),
      state('ill', { url: `http://127.0.0.1:${port}`, path: '/readyz' }),
      state('gone', { url: `http://127.0.0.1:${await freePort()}`, path: '/healthz' }),
      { ...state('halted', { url: '', path: '' }), state: 'stopped' },
    ];
    services = { list: () => Promise.resolve(states) } as DaemonManager;
  });

  afterAll(async () => {
    health.close();
    await apiserver.close();
    rmSync(home, { recursive: true });
  });

  const state = (name: string, at: DaemonState['health']): DaemonState => ({
    name,
    state: 'running',
    restarts: 0,
    command: ['/nonexistent/node', '/nonexistent/main.ts'],
    health: at,
  });

  test('contains the available components and the errors of the others', async () => {
    await apiserver.client.request({
      method: 'POST',
      path: '/api/v1/nodes',
      body: { apiVersion: 'v1', kind: 'Node', metadata: { name: 'n1' } },
    });
    const status = await clusterStatus(paths, services);
    expect(status.services.items?.map(({ name, healthy, problem }) => [name, healthy, problem])).toEqual([
      ['well', true, undefined],
      ['ill', false, '/readyz returned status 500'],
      ['gone', false, expect.stringContaining('ECONNREFUSED')],
      ['halted', false, 'stopped'],
    ]);
    const [server] = apiserver.config.servers;
    expect(status.apiservers.items).toContainEqual(
      expect.objectContaining({ server, ready: true, version: 'v1.37.0', clock: expect.anything() }),
    );
    expect(status.store.problem).toBe(
      'the store can only be queried on a control plane, which has the certificates for it',
    );
    expect(status.leaders.items?.map(({ name, expired }) => [name, expired])).toEqual([
      ['controller-manager', true],
      ['scheduler', true],
    ]);
    expect(status.nodes.items).toMatchObject([{ name: 'n1', ready: false }]);
  });

  test('detects different clocks even if another apiserver does not respond', async () => {
    const soon = new Date(Date.now() + 3_600_000).toISOString();
    const lease = {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: { name: 'n1', namespace: 'kube-node-lease' },
      spec: { holderIdentity: 'n1', leaseDurationSeconds: 40, renewTime: soon.replace('Z', '000Z') },
    };
    const path = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases';
    await apiserver.client.request({ method: 'POST', path, body: lease });
    const findings = evaluateClocks(await gatherClocks(clusterClientConfig(paths)!));
    const [server] = apiserver.config.servers;
    // The endpoints of the cluster contain an unreachable apiserver with an address for documentation (RFC 5737).
    expect(findings.find(({ check }) => check === `clock of ${server}`)).toMatchObject({ ok: true });
    expect(findings.find(({ check }) => check === 'clock of node n1')?.problem).toMatch(
      / is 3(5[5-9]\d\.\d|600\.0) s ahead of the clock of this host$/,
    );
  });

  test('shows this host without any apiserver', async () => {
    const elsewhere = clusterPaths(join(home, 'other'));
    mkdirSync(elsewhere.config, { recursive: true });
    const port = await freePort();
    const text = `apiVersion: v1
kind: Config
clusters: [{name: x, cluster: {server: 'https://127.0.0.1:${port}'}}]
users: [{name: x, user: {}}]
contexts: [{name: x, context: {cluster: x, user: x}}]
current-context: x
`;
    writeFileSync(elsewhere.adminKubeconfig, text);
    const status = await clusterStatus(elsewhere, services);
    expect(status.services.items).toHaveLength(4);
    expect(status.apiservers.items).toMatchObject([
      { server: `https://127.0.0.1:${port}`, ready: false, problem: expect.stringContaining('ECONNREFUSED') },
    ]);
    expect(status.nodes.problem).toContain('ECONNREFUSED');
  });
});
