import { endpointSlices, namespaces, pods, services, type Pod, type Service } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { expect, onTestFinished, test } from 'vitest';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { answerQuestion } from '../core/answer.ts';
import { ClusterIndex } from '../core/cluster-index.ts';
import { recordType } from '../core/codes.ts';
import { slice } from '../testing/dns-fixture.ts';
import { watchCluster } from './watch-cluster.ts';

test('answers according to the current objects of an apiserver', async () => {
  const cluster = await startTestApiserver();
  onTestFinished(() => cluster.close());
  await using client = new RestClient(cluster.config);
  const index = new ClusterIndex(1);
  const failures: unknown[] = [];
  const stop = new AbortController();
  const onError = (...failure: unknown[]) => failures.push(failure);
  const running = watchCluster(client, index, { withPods: true, onError }, stop.signal);
  const zone = { domain: 'cluster.local', ttl: 30, pods: 'verified', ownAddresses: [] } as const;
  const ask = (name: string): unknown => {
    const labels = `${name}.cluster.local`.split('.');
    const result = answerQuestion({ labels, type: recordType.A }, index, zone, { rotation: 0, maxRecords: 10 });
    return result.kind === 'answer'
      ? result.answers.map(({ data }) => JSON.stringify(data)).join() || result.rcode
      : result.kind;
  };
  await eventually(() => expect(index.synced).toBe(true));
  expect(ask('ns.svc')).toBe(3);

  await cluster.client.resource(namespaces).create({ metadata: { name: 'ns' }, spec: {} });
  await eventually(() => expect(ask('ns.svc')).toBe(0));
  const headless = { metadata: { name: 'db', namespace: 'ns' }, spec: { clusterIP: 'None', ports: [{ port: 80 }] } };
  await cluster.client.resource(services).create(headless as Service);
  await cluster.client.resource(endpointSlices).create(slice('db', [{ ip: '10.244.0.1', hostname: 'db-0' }]));
  await eventually(() => expect(ask('db.ns.svc')).toBe(`"10.244.0.1"`));
  await cluster.client.resource(endpointSlices).delete('db-1', { namespace: 'ns' });
  await eventually(() => expect(ask('db.ns.svc')).toBe(3));
  await cluster.client.resource(services).delete('db', { namespace: 'ns' });

  const createdService = await cluster.client.resource(services).create({
    metadata: { name: 'web', namespace: 'ns' },
    spec: { ports: [{ port: 80 }] },
  } as Service);
  await eventually(() => expect(ask('web.ns.svc')).toBe(`"${createdService.spec?.clusterIP}"`));

  const account = { automountServiceAccountToken: false, serviceAccountName: 'default' };
  const pod = {
    metadata: { name: 'p', namespace: 'ns' },
    spec: { ...account, containers: [{ name: 'c', image: 'x' }] },
  };
  const createdPod = await cluster.client.resource(pods).create(pod as Pod);
  expect(ask('10-244-0-9.ns.pod')).toBe(3);
  const status = { podIP: '10.244.0.9', podIPs: [{ ip: '10.244.0.9' }] };
  await cluster.client.resource(pods).updateStatus({ ...createdPod, status });
  await eventually(() => expect(ask('10-244-0-9.ns.pod')).toBe(`"10.244.0.9"`));
  stop.abort();
  await running;
  expect(failures).toEqual([]);
});
