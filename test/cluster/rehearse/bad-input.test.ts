import { pods } from '@wherry/api';
import type { RehearsalReport } from '@wherry/rehearsal/report';
import { rehearse } from '@wherry/rehearse';
import { slow } from '@wherry/standalone';
import { expect, test, vi } from 'vitest';
import { isSoak } from '../../harness/soak.ts';
import { waitMs } from '../../harness/wait.ts';
import { deployment, object, service, withSecret } from './parts.ts';
import { loss, startSource } from './source-cluster.ts';

const podCount = isSoak ? 10_000 : 1_000;
const failure = (text: string) => ({ code: 1, out: '', err: expect.stringContaining(text) });

test('wrong arguments and refused manifests get one clear message', async () => {
  const taken = { type: 'NodePort', ports: [{ port: 80, nodePort: 30_080 }] };
  const { wherry, file } = await startSource([deployment('web'), service('web', taken)]);
  for (const [line, message] of [
    ['lose node-7', 'error: node "node-7" not found. The cluster has node-0 and node-1\n'],
    ['node-0', 'expected lose, drain, apply or migration'],
    ['migration k3s.yaml', 'Name the cluster with --kubeconfig'],
    ['migration --keep', '--keep is not for'],
    ['lose', 'lose needs the names'],
    ['drain node-0 node-1', 'drain needs the name of one node'],
    ['apply', 'apply needs its manifests'],
    ['apply -f absent.yaml', 'does not exist'],
    ['--fail-on=never', '--fail-on must be one of'],
    ['--timeout=1ms', 'did not finish'],
  ] as const)
    expect.soft(await wherry('rehearse', ...line.split(' '))).toEqual(failure(message));
  for (const [manifest, message] of [
    [deployment('web', { spec: { replicas: -1 } }), 'spec.replicas: Invalid value: -1'],
    [
      deployment('web', { pod: { containers: 'app', volumes: [null] } }),
      'the copy refuses the manifest: Deployment web:',
    ],
    [service('other', taken), 'provided port is already allocated'],
    [object('example.com/v1', 'Shop', {}), 'no matches for kind "Shop"'],
  ] as const)
    expect.soft(await wherry('rehearse', 'apply', '-f', file(manifest))).toEqual(failure(message));
});

test('a user of one namespace gets a result that names its gaps', async () => {
  const binding = {
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view' },
    subjects: [{ kind: 'User', name: 'ann' }],
  };
  const { wherry, cluster } = await startSource([
    object('rbac.authorization.k8s.io/v1', 'RoleBinding', binding),
    object('v1', 'Secret', { stringData: { key: 'x' } }),
    deployment('web', withSecret('web', 'key')),
  ]);
  await cluster.apply(deployment('other', { pod: { nodeName: 'node-1' } }));
  await cluster.clock.advance('10s');
  const asAnn = `--kubeconfig=${await cluster.writeKubeconfig({ user: 'ann' })}`;
  const { code, out } = await wherry('rehearse', 'lose', 'node-0', asAnn);
  expect(out).toMatch(/deployment\/web +unknown +1\/0\/\?/);
  expect(out).toContain('in default: deployment/other');
  expect(out).toContain('so the copy has only default');
  expect(out).toMatch(/You may not list these kinds:.*Node.*Secret/s);
  expect(code).toBe(3);
  expect(await wherry('rehearse', '-n', 'kube-system', asAnn)).toEqual(failure('cannot list pods: pods is forbidden'));
});

test('a cluster that goes away during the copy gives an error, and no report of a part', async () => {
  const { wherry, cluster } = await startSource([deployment('web')]);
  const asAnn = `--kubeconfig=${await cluster.writeKubeconfig({ user: 'ann', groups: ['system:masters'] })}`;
  const fault = cluster.faults.inject({ client: 'ann', skip: 8 }, slow());
  const result = wherry('rehearse', asAnn);
  await fault.waitForHit({ timeoutMs: waitMs });
  await cluster.stop();
  expect(await result).toEqual(failure('error: cannot list '));
  expect(await wherry('rehearse', '--server', cluster.url, '--token=x')).toEqual(failure('refused'));
});

test('a cluster that goes away after the copy is not missed', async () => {
  const { read, cluster } = await startSource([deployment('web')]);
  const source = await read();
  await cluster.stop();
  const { report } = await rehearse({ source, change: loss, timeoutMs: 600_000 });
  expect(report.scenarios[0]!.forecasts).toMatchObject([{ verdict: 'away' }]);
});

test(`a cluster with ${podCount} pods is rehearsed`, { timeout: 1_800_000 }, async () => {
  const { wherry, cluster } = await startSource([], {
    realistic: false,
    nodes: { count: 99, namePrefix: 'big-', lostAfterMs: 3_600_000 },
  });
  for (let index = 0; index < podCount / 100; index++) {
    await cluster.apply([deployment(`app-${index}`, { spec: { replicas: 100 } }), service(`app-${index}`)]);
    await cluster.clock.advance(0);
  }
  const { items } = await cluster.client.resource(pods).list({ fieldSelector: 'spec.nodeName=big-0' });
  const { code, out, err } = await wherry('rehearse', 'lose', 'big-0', '-o', 'json', '--timeout=20m');
  expect([code, err]).toEqual([0, '']);
  const { copied, scenarios, gaps } = JSON.parse(out) as RehearsalReport;
  expect([copied, gaps]).toEqual([{ nodes: 100, pods: podCount }, []]);
  const hit = scenarios[0]!.forecasts.filter(({ verdict, recovers }) => verdict === 'degraded' && recovers);
  expect(hit).toHaveLength(2 * new Set(items.map(({ metadata }) => metadata.labels?.app)).size);
});

test('after the timeout, the report has the finished nodes and names the others', async () => {
  const { read } = await startSource([deployment('web')]);
  const source = await read();
  const timeout = new AbortController();
  using _ = vi.spyOn(AbortSignal, 'timeout').mockReturnValueOnce(timeout.signal);
  const onProgress = (text: string) => void (text.includes('node-1') && timeout.abort());
  const { report } = await rehearse({ source, timeoutMs: 1 }, { onProgress });
  expect(report).toMatchObject({ scenarios: [{ nodes: ['node-0'] }], notRehearsed: ['node-1'] });
});
