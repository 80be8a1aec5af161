import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { podDisruptionBudgets, pods } from '@wherry/api';
import { startCluster, type Cluster } from '@wherry/standalone';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { oldAndNew, wherry } from '../../harness/programs.ts';
import { ok, start } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

/** Tests stock kubectl with a cluster in this process, with the kubeconfig that it writes. */
let cluster: Cluster;
let home: string;
let kubeconfig: string;
beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'wherry-standalone-'));
  cluster = await startCluster({ nodes: 3 });
  kubeconfig = await cluster.writeKubeconfig();
});
afterAll(async () => {
  await cluster?.stop();
  rmSync(home, { recursive: true });
});

const environment = (): NodeJS.ProcessEnv => ({
  KUBECONFIG: kubeconfig,
  HOME: home,
  KUBECACHEDIR: join(home, 'cache'),
});

describe.each(oldAndNew)('$name', ({ name, path }) => {
  const web = `web-${name.replaceAll(/[^0-9]/g, '')}`;
  const kubectl = (...args: string[]): Promise<string> => ok(path, args, { env: environment() });

  test('rolls out a Deployment on simulated nodes, and drains a node', async () => {
    await kubectl('create', 'deployment', web, '--image=web:1');
    await kubectl('scale', 'deployment', web, '--replicas=3');
    expect(await kubectl('rollout', 'status', `deployment/${web}`, '--timeout=30s')).toContain(
      'successfully rolled out',
    );
    await kubectl('set', 'image', `deployment/${web}`, 'web=web:2');
    expect(await kubectl('rollout', 'status', `deployment/${web}`, '--timeout=30s')).toContain(
      'successfully rolled out',
    );
    const rows = (await kubectl('get', 'pods', '-l', `app=${web}`, '-o', 'wide', '--no-headers')).trim().split('\n');
    const running = rows.filter((row) => /\s1\/1\s+Running\s+0\s+\S+\s+10\.\d+\.\d+\.\d+\s+node-\d\s/.test(row));
    expect(running).toHaveLength(3);
    await kubectl('drain', 'node-0', '--ignore-daemonsets', '--force', '--timeout=30s');
    await kubectl('rollout', 'status', `deployment/${web}`, '--timeout=30s');
    const nodes = await kubectl('get', 'pods', '-l', `app=${web}`, '-o', 'jsonpath={.items[*].spec.nodeName}');
    expect(nodes).not.toContain('node-0');
    await kubectl('uncordon', 'node-0');
    expect(await kubectl('get', 'nodes')).toMatch(/^node-0\s+Ready\s+<none>/m);
  });

  test('waits until a pod is deleted, and reports why there are no logs', async () => {
    await kubectl('run', web, '--image=web:1', '--restart=Never');
    await kubectl('wait', '--for=condition=Ready', `pod/${web}`, '--timeout=30s');
    await expect(kubectl('logs', web)).rejects.toThrow(/the node node-\d is simulated and has no kubelet/);
    await kubectl('delete', 'pod', web, '--timeout=30s');
    expect(await kubectl('get', 'pod', web, '--ignore-not-found')).toBe('');
  });
});

test('a node is drained only as far as a disruption budget allows', async () => {
  const namespace = 'default';
  const budgets = cluster.client.resource(podDisruptionBudgets);
  const labels = { app: 'guarded' };
  const clients = [...oldAndNew.map(({ path }) => path), wherry];
  const minAvailable = clients.length;
  for (const index of clients.keys()) {
    const spec = { nodeName: `node-${index}`, containers: [{ name: 'c', image: 'web:1' }] };
    await cluster.client.resource(pods).create({ metadata: { name: `guarded-${index}`, namespace, labels }, spec });
  }
  const spec = { minAvailable, selector: { matchLabels: labels } };
  await budgets.create({ metadata: { name: 'guard', namespace }, spec });
  await cluster.waitFor(
    podDisruptionBudgets,
    { name: 'guard', namespace },
    (budget) => budget?.status?.currentHealthy === minAvailable,
  );
  const drains = clients.map((path, index) =>
    start(path, ['drain', `node-${index}`, '--force', '--pod-selector=app=guarded'], environment()),
  );
  const refused = /guarded-\d" -n "default" \(will retry after 5s\): Cannot evict pod as it would violate/;
  await eventually('all have been refused', async () => drains.every(({ output }) => refused.test(output())));
  await budgets.patch('guard', { spec: { minAvailable: 0 } }, { namespace, type: 'merge' });
  expect(await Promise.all(drains.map(({ exited }) => exited))).toEqual(clients.map(() => 0));
  for (const { output } of drains) expect(output()).toMatch(/pod\/guarded-\d evicted\n/);
});
