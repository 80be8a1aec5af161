import { deployments, events, nodes, pods } from '@wherry/api';
import { expect, test } from 'vitest';
import { makeCluster } from '../../harness/hosts/cluster.ts';
import { startHosts } from '../../harness/hosts/hosts.ts';
import { peerImage } from '../../harness/hosts/peers.ts';

const podCount = 20;
const patienceMs = 240_000;

test('a host with 1 GiB runs a control plane, the default add-ons and 20 small pods', async () => {
  await using hosts = await startHosts(1, { memoryBytes: { host1: 1 << 30 } });
  await using cluster = await makeCluster(hosts, 1);
  const { client } = cluster;
  const labels = { app: 'small' };
  const resources = { requests: { memory: '8Mi' } };
  const containers = [
    { name: 'app', image: peerImage, imagePullPolicy: 'Never', command: ['sleep', '3600'], resources },
  ];
  const tolerations = [{ key: 'node-role.kubernetes.io/control-plane', operator: 'Exists' }];
  await client.resource(deployments).create({
    metadata: { name: 'small', namespace: 'default' },
    spec: {
      replicas: podCount,
      selector: { matchLabels: labels },
      template: { metadata: { name: '', labels }, spec: { containers, tolerations } },
    },
  });
  await cluster.ready('default', 'app=small', podCount, patienceMs);
  await cluster.first.kubectl(['wait', '--for=condition=Ready', 'pods', '--all', '--all-namespaces', '--timeout=120s']);

  const { items } = await client.resource(pods).list();
  expect(items.length).toBeGreaterThan(podCount);
  const restarted = items.filter(({ status }) =>
    status?.containerStatuses?.some(({ restartCount }) => restartCount > 0),
  );
  expect(restarted.map(({ metadata }) => metadata.name)).toEqual([]);
  const { status } = await client.resource(nodes).get('host1');
  expect(status?.capacity?.['memory']).toBe('1Gi');
  expect(status?.conditions).toContainEqual(expect.objectContaining({ type: 'MemoryPressure', status: 'False' }));
  const pressure = { fieldSelector: 'reason=EvictionThresholdMet' };
  expect((await client.resource(events).list(pressure)).items).toEqual([]);
  const { node } = await client.request<{ node: { memory: { availableBytes: number } } }>({
    method: 'GET',
    path: '/api/v1/nodes/host1/proxy/stats/summary',
  });
  // Below 100 MiB, the kubelet would evict pods.
  expect(node.memory.availableBytes).toBeGreaterThan(100 << 20);
}, 600_000);
