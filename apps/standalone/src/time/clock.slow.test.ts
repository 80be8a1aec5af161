import {
  cronJobs,
  deployments,
  events,
  getCondition,
  isPodReady,
  jobs,
  nodes,
  persistentVolumeClaims,
  pods,
  readyCondition,
  serviceAccounts,
  storageClasses,
  type PodSpec,
} from '@wherry/api';
import { LeaderElector, RestClient } from '@wherry/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster, type Cluster } from '../index.ts';

const namespace = 'default';
let cluster: Cluster;

beforeAll(async () => {
  cluster = await startCluster({ nodes: 2 });
});
afterAll(() => cluster.stop());

const template = (spec: Partial<PodSpec> = {}) => ({
  metadata: { name: '', labels: { app: 'app' } },
  spec: { containers: [{ name: 'app', image: 'app:1' }], ...spec },
});

test('a CronJob runs on schedule, and finished Jobs are deleted after their TTL', async () => {
  await cluster.clock.advanceTo(new Date(Math.ceil((cluster.clock.epochMs() + 1) / 86_400_000) * 86_400_000));
  await cluster.client.resource(cronJobs).create({
    metadata: { name: 'report', namespace },
    spec: {
      schedule: '0 * * * *',
      timeZone: 'Etc/UTC',
      successfulJobsHistoryLimit: 10,
      jobTemplate: { spec: { ttlSecondsAfterFinished: 5_400, template: template({ restartPolicy: 'Never' }) } },
    },
  });
  const finished = async (): Promise<number> => {
    const { items } = await cluster.client.resource(jobs).list({ namespace });
    return items.filter(({ status }) => status?.succeeded === 1).length;
  };
  await cluster.clock.advance('59m');
  expect(await finished()).toBe(0);
  await cluster.clock.advance('1m');
  expect(await finished()).toBe(1);
  await cluster.clock.advance('1h');
  expect(await finished()).toBe(2);
  await cluster.clock.advance('40m');
  expect(await finished()).toBe(1);
  await cluster.client.resource(cronJobs).delete('report', { namespace });
});

test('a Deployment without progress is reported after its progress deadline', async () => {
  const image = { containers: [{ name: 'app', image: 'app:1', resources: { requests: { cpu: '1000' } } }] };
  await cluster.client.resource(deployments).create({
    metadata: { name: 'stuck', namespace },
    spec: { replicas: 1, selector: { matchLabels: { app: 'app' } }, template: template(image) },
  });
  const progressing = async (): Promise<string | undefined> => {
    const { status } = await cluster.client.resource(deployments).get('stuck', { namespace });
    return getCondition(status?.conditions, 'Progressing')?.reason;
  };
  await cluster.clock.advance('9m');
  expect(await progressing()).toBe('ReplicaSetUpdated');
  await cluster.clock.advance('2m');
  expect(await progressing()).toBe('ProgressDeadlineExceeded');
  await cluster.client.resource(deployments).delete('stuck', { namespace });
});

test('a node without heartbeats becomes Unknown after 40 s, and its pods are deleted 5 min later', async () => {
  const api = cluster.client.resource(pods);
  await api.create({ metadata: { name: 'left', namespace }, spec: { ...template().spec, nodeName: 'node-1' } });
  await cluster.waitFor(pods, { name: 'left', namespace }, (pod) => pod !== undefined && isPodReady(pod));
  const ready = async (): Promise<(string | undefined)[]> => {
    const { items } = await cluster.client.resource(nodes).list();
    return items.map((node) => readyCondition(node)?.status);
  };
  await cluster.clock.advance('30d');
  expect(await ready()).toEqual(['True', 'True']);
  cluster.nodes.stop('node-1');
  await cluster.clock.advance('20s');
  expect(await ready()).toEqual(['True', 'True']);
  await cluster.clock.advance('30s');
  expect(await ready()).toEqual(['True', 'Unknown']);
  await cluster.clock.advance('4m');
  expect((await api.get('left', { namespace })).metadata.deletionTimestamp).toBeUndefined();
  await cluster.clock.advance('2m');
  expect((await api.get('left', { namespace })).metadata.deletionTimestamp).toBeDefined();
  await cluster.nodes.start('node-1');
  await cluster.waitFor(pods, { name: 'left', namespace }, (pod) => pod === undefined);
});

test('tokens and events expire', async () => {
  const request = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec: { expirationSeconds: 3_600 } };
  const { status } = await cluster.client
    .resource(serviceAccounts)
    .createSubresource<{ status: { token: string } }>('default', 'token', request, { namespace });
  const { servers, ca } = cluster.config;
  await using client = new RestClient({ servers, ca, token: status.token });
  const about = { kind: 'Pod', namespace, name: 'a' };
  await cluster.client.resource(events).create({ metadata: { name: 'said', namespace }, involvedObject: about });
  await expect(client.resource(pods).list({ namespace })).rejects.toMatchObject({ code: 403 });
  await cluster.clock.advance('62m');
  await expect(client.resource(pods).list({ namespace })).rejects.toMatchObject({ code: 401 });
  await expect(cluster.client.resource(events).get('said', { namespace })).rejects.toMatchObject({ code: 404 });
});

test('an operator that uses the cluster clock elects a new leader when the Lease expires', async () => {
  const lease = { name: 'operator', namespace };
  const elect = (identity: string, client: RestClient, signal: AbortSignal) => {
    const { promise: leads, resolve } = Promise.withResolvers<void>();
    const elector = new LeaderElector({
      client,
      lease,
      identity,
      clock: cluster.clock,
      onStartedLeading: (leading) => {
        resolve();
        return new Promise((done) => leading.addEventListener('abort', () => done()));
      },
      onStoppedLeading: () => undefined,
    });
    return { leads, running: elector.run(signal), elector };
  };
  const stop = new AbortController();
  const firstClient = new RestClient(cluster.config);
  const first = elect('first', firstClient, stop.signal);
  await first.leads;
  const second = elect('second', cluster.client, stop.signal);
  await cluster.clock.advance('1m');
  expect(second.elector.isLeader).toBe(false);
  // Without its client the first candidate can no longer renew the Lease.
  firstClient.close();
  await cluster.clock.advance('1m');
  await second.leads;
  stop.abort();
  await Promise.all([first.running, second.running]);
});

test('a pod waits ten minutes for a volume that nobody creates', async () => {
  const { client, clock } = cluster;
  const name = 'no-driver';
  await client
    .resource(storageClasses)
    .create({ metadata: { name }, provisioner: 'example.com/disk', volumeBindingMode: 'WaitForFirstConsumer' });
  await client.resource(persistentVolumeClaims).create({
    metadata: { name, namespace },
    spec: { storageClassName: name, accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } },
  });
  const { spec } = template({ volumes: [{ name, persistentVolumeClaim: { claimName: name } }] });
  await client.resource(pods).create({ metadata: { name, namespace }, spec });
  const statusAfter = async (minutes: number): Promise<string> => {
    await clock.advance(minutes * 60_000);
    return JSON.stringify((await client.resource(pods).get(name, { namespace })).status);
  };
  expect(await statusAfter(5)).not.toContain('timed out');
  expect(await statusAfter(6)).toContain('binding volumes: timed out');
});
