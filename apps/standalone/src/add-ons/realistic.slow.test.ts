import { deployments, persistentVolumeClaims, pods, services, statefulSets, type Pod } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { behaviourAnnotation, startCluster, type Cluster } from '../index.ts';

const namespace = 'default';
let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster({ realistic: true });
});
afterAll(() => cluster.stop());

function workload(kind: string, name: string, container: object, behaviour: object, spec: object = {}) {
  const labels = { app: name };
  const metadata = { labels, annotations: { [behaviourAnnotation]: JSON.stringify(behaviour) } };
  const template = { metadata, spec: { containers: [{ name: 'app', image: 'app:1', ...container }] } };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template, ...spec },
  };
}

function createPod(name: string, container: object, spec: object = {}): Promise<Pod> {
  const containers = [{ name: 'app', image: 'app:1', ...container }];
  return cluster.client.resource(pods).create({ metadata: { name, namespace }, spec: { containers, ...spec } });
}

test('a StatefulSet gets its claims, and a Service its load balancer', async () => {
  const claim = {
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  };
  const balanced = (name: string) => ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name },
    spec: { type: 'LoadBalancer', ports: [{ port: 80 }] },
  });
  await cluster.apply([
    workload('StatefulSet', 'db', {}, {}, { volumeClaimTemplates: [claim] }),
    balanced('a'),
    balanced('b'),
  ]);
  await cluster.waitFor(statefulSets, { name: 'db', namespace }, (set) => set?.status?.readyReplicas === 1);
  expect((await cluster.client.resource(persistentVolumeClaims).get('data-db-0', { namespace })).status?.phase).toBe(
    'Bound',
  );
  const addressOf = async (name: string) => {
    const { status } = await cluster.waitFor(
      services,
      { name, namespace },
      (one) => !!one?.status?.loadBalancer?.ingress,
    );
    return status?.loadBalancer?.ingress?.[0]?.ip;
  };
  expect([await addressOf('a'), await addressOf('b')]).toEqual(['203.0.113.1', '203.0.113.2']);
});

test('an autoscaler follows the CPU usage in the behaviour', async () => {
  const spec = { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'busy' }, maxReplicas: 3 };
  await cluster.apply([
    workload('Deployment', 'busy', { resources: { requests: { cpu: '100m' } } }, { cpu: '300m' }),
    { apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', metadata: { name: 'busy' }, spec },
  ]);
  await cluster.clock.advance('1m');
  await cluster.clock.advance('1m');
  const scaled = await cluster.waitFor(
    deployments,
    { name: 'busy', namespace },
    (one) => one?.status?.readyReplicas === 3,
  );
  expect(scaled.spec.replicas).toBe(3);
});

test('a followed log ends with its container', async () => {
  await createPod('talks', { command: ['sh', '-c', 'echo one; echo two; sleep 120'] }, { restartPolicy: 'Never' });
  await cluster.waitFor(pods, { name: 'talks', namespace }, (pod) => pod?.status?.phase === 'Running');
  const path = `/api/v1/namespaces/${namespace}/pods/talks/log`;
  const { body } = await cluster.client.stream({ method: 'GET', path, query: { follow: 'true', tailLines: '1' } });
  const chunks = body.toArray();
  await cluster.clock.advance('2m');
  expect((await chunks).join('')).toBe('two\n');
  await expect(cluster.client.raw({ method: 'GET', path, query: { previous: 'true' } })).rejects.toThrow(
    'previous terminated container',
  );
});

test('finished pods free their addresses', async () => {
  await using plain = await startCluster({ controllers: false, scheduler: false });
  const annotations = { [behaviourAnnotation]: 'exit: {code: 0}' };
  const spec = { nodeName: 'node-0', restartPolicy: 'Never', containers: [{ name: 'app', image: 'app:1' }] };
  const api = plain.client.resource(pods);
  await Promise.all(
    Array.from({ length: 260 }, (_, index) =>
      api.create({ metadata: { name: `p${index}`, namespace, annotations }, spec }),
    ),
  );
  await plain.clock.advance('1s');
  const { items } = await api.list({ namespace });
  expect(new Set(items.map(({ status }) => `${status?.phase} ${status?.podIP !== undefined}`))).toEqual(
    new Set(['Succeeded true']),
  );
});

test('a resize waits until another pod shrinks or ends', async () => {
  const requests = (cpu: string) => ({ resources: { requests: { cpu } } });
  await Promise.all([createPod('large', requests('20')), createPod('grows', requests('1'))]);
  await cluster.clock.advance('1s');
  const api = cluster.client.resource(pods);
  const options = { type: 'strategic', namespace, subresource: 'resize' } as const;
  const resize = (name: string, cpu: string) =>
    api.patch(name, { spec: { containers: [{ name: 'app', ...requests(cpu) }] } }, options);
  const reasonOf = (pod: Pod | undefined) =>
    pod?.status?.conditions?.find(({ type }) => type === 'PodResizePending')?.reason;
  const growsAfter = async (cpu: string, free: () => Promise<unknown>): Promise<void> => {
    await resize('grows', cpu);
    await cluster.waitFor(pods, { name: 'grows', namespace }, (pod) => reasonOf(pod) === 'Deferred');
    await free();
    const resized = await cluster.waitFor(pods, { name: 'grows', namespace }, (pod) => reasonOf(pod) === undefined);
    expect(resized.status?.containerStatuses?.[0]?.resources?.requests).toEqual({ cpu });
  };
  await growsAfter('15', () => resize('large', '13'));
  await growsAfter('20', () => api.delete('large', { namespace }));
});
