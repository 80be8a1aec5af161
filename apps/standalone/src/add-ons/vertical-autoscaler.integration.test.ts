import { deployments, mutatingWebhookConfigurations, pods } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { startCluster, type Cluster } from '../index.ts';

// The longer tests are in test/cluster/autoscaler.
const timeout = 300_000;
let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster({ realistic: true, verticalAutoscaler: true, nodes: { pods: () => ({ cpu: '500m' }) } });
}, timeout);
afterAll(() => cluster.stop());

const web = { name: 'web', namespace: 'default' };
const autoscalerOf = (spec: object) => ({
  apiVersion: 'autoscaling.k8s.io/v1',
  kind: 'VerticalPodAutoscaler',
  metadata: web,
  spec: { targetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' }, ...spec },
});
const policy = (fields: object) => ({ resourcePolicy: { containerPolicies: [{ containerName: '*', ...fields }] } });

test('by default, pods are recreated with the recommendation', { timeout }, async () => {
  const labels = { app: 'web' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'app', image: 'app' }] } };
  const spec = { replicas: 2, selector: { matchLabels: labels }, template };
  await cluster.client.resource(deployments).create({ metadata: web, spec });
  await cluster.waitFor(deployments, web, (found) => found?.status?.readyReplicas === 2);
  const applied = await cluster.apply(autoscalerOf(policy({ minAllowed: { cpu: '0.007', memory: '1.5Gi' } })));
  expect(applied).toMatchObject([{ spec: { updatePolicy: { updateMode: 'Recreate' } } }]);
  const requestsAfterRound = async () => {
    await cluster.clock.advance('1m');
    const { items } = await cluster.client.resource(pods).list();
    return items.map((pod) => pod.spec.containers[0]?.resources?.requests);
  };
  const requests = { cpu: '587m', memory: '1536Mi' };
  await eventually(async () => expect(await requestsAfterRound()).toEqual([requests, requests]));
});

test('a pod is evicted if its resize does not fit on its node', { timeout }, async () => {
  const [metadata, labels] = [{ ...web, name: 'large' }, { app: 'large' }];
  const containers = [{ name: 'app', image: 'app', resources: { requests: { cpu: '1m', memory: '1Mi' } } }];
  const spec = {
    replicas: 2,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers } },
  };
  await cluster.client.resource(deployments).create({ metadata, spec });
  await cluster.waitFor(deployments, metadata, (found) => found?.status?.readyReplicas === 2);
  const targetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'large' };
  const updatePolicy = { updateMode: 'InPlaceOrRecreate' };
  await cluster.apply({
    ...autoscalerOf({ targetRef, updatePolicy, ...policy({ minAllowed: { cpu: 900 } }) }),
    metadata,
  });
  const phasesAfterRound = async () => {
    await cluster.clock.advance('1m');
    const { items } = await cluster.client.resource(pods).list({ labelSelector: 'app=large' });
    return items.map(({ status }) => status?.phase);
  };
  await eventually(async () => expect(await phasesAfterRound()).toContain('Pending'));
});

test('the webhook answers only clients that know its configuration', async () => {
  const { webhooks } = await cluster.client.resource(mutatingWebhookConfigurations).get('vpa-webhook-config');
  const { origin, pathname } = new URL(webhooks?.[0]?.clientConfig.url ?? '');
  await using client = new RestClient({ servers: [origin], ca: cluster.config.ca });
  const object = { metadata: web, spec: { containers: [] } };
  const body = JSON.stringify({ request: { uid: 'u', namespace: 'default', kind: { kind: 'Pod' }, object } });
  await client.raw({ method: 'POST', path: pathname, body });
  for (const path of ['/mutate', '/mutate/', '/metrics', pathname.slice(0, -1), `${pathname.slice(0, -1)}x`])
    await expect(client.raw({ method: 'POST', path, body })).rejects.toMatchObject({
      code: path === '/metrics' ? 405 : 404,
    });
});

test('the option needs metrics, and an interval in milliseconds', async () => {
  await expect(startCluster({ verticalAutoscaler: true })).rejects.toThrow('needs the option "realistic"');
  const options = { realistic: true, verticalAutoscaler: { recommenderInterval: 60 } };
  await expect(startCluster(options)).rejects.toThrow('must be at least 1000 milliseconds');
});

test.for<[object, string]>([
  [{ targetRef: undefined }, 'spec.targetRef: Required value'],
  [{ updatePolicy: { updateMode: 'InPlace' } }, 'Unsupported value: "InPlace"'],
  [{ updatePolicy: { updateMode: 'Off', minReplicas: 0 } }, 'spec.updatePolicy.minReplicas'],
  [
    { updatePolicy: { updateMode: 'Off', evictAfterOOMSeconds: 5 } },
    'evictAfterOOMSeconds: Forbidden: this alpha field is not supported',
  ],
  [{ startupBoost: { cpu: { type: 'Factor', factor: 2 } } }, 'spec.startupBoost: Forbidden'],
  [{ recommenders: [{ name: 'a' }, { name: 'b' }] }, 'spec.recommenders: Too many'],
  [policy({ minAllowed: { cpu: 2 }, maxAllowed: { cpu: '1500m' } }), 'must not be lower than minAllowed'],
  [policy({ minAllowed: { memory: '1GB' } }), 'minAllowed.memory'],
  [{ updatePolicy: { minReplicas: 1 } }, 'spec.updatePolicy.updateMode: Required value'],
  [policy({ maxAllowed: { memory: '500m' } }), 'must be a whole number of bytes'],
  [policy({ minAllowed: { cpu: '0.5m' } }), 'must be a whole number of milli CPUs'],
  [policy({ minAllowed: { cpu: -1 } }), 'minAllowed.cpu'],
  [policy({ maxAllowed: { storage: '1Gi' } }), 'only cpu and memory are supported'],
  [policy({ controlledResources: ['gpu'] }), 'Unsupported value: "gpu"'],
  [policy({ mode: 'Off', controlledValues: 'RequestsAndLimits' }), 'controlledValues: Forbidden'],
])('the spec %j is refused', async ([spec, message]) => {
  await expect(cluster.apply({ ...autoscalerOf(spec), metadata: { name: 'bad' } })).rejects.toThrow(message);
});
