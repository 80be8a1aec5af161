import { expect, test, vi } from 'vitest';
import { startCluster } from '../index.ts';
import { addServer, recordConnections, runClient } from '../testing/connections.ts';

function denyAll(app: string, direction: 'Ingress' | 'Egress') {
  const spec = { podSelector: { matchLabels: { app } }, policyTypes: [direction] };
  return { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: app }, spec };
}

test('a trace has the name that the client has resolved, and the place at which a connection has failed', async () => {
  await using cluster = await startCluster({ lifelike: true, sockets: false });
  await addServer(cluster, 'web');
  await addServer(cluster, 'closed');
  await addServer(cluster, 'deaf', { image: 'busybox', command: ['sleep', '999'] });
  await addServer(cluster, 'broken', { image: 'ngnix' });
  await cluster.apply(denyAll('closed', 'Ingress'));
  const connections = await recordConnections(cluster);
  const steps = [
    'curl web',
    'wget -q web.default',
    'nc -z web 80',
    'curl $WEB_SERVICE_HOST',
    'curl example.com',
    'curl wbe',
    'curl web:81',
    'curl broken',
    'curl -m 1 closed',
    'curl deaf',
  ];
  await runClient(cluster, steps.join('; '));
  await cluster.apply(denyAll('client', 'Egress'));
  await runClient(cluster, 'curl web');
  await vi.waitFor(() =>
    expect(connections.map(({ dnsName, outcome, stoppedAt }) => [dnsName, outcome, stoppedAt])).toEqual([
      ['web', 'connected', undefined],
      ['web.default', 'connected', undefined],
      ['web', 'connected', undefined],
      [undefined, 'connected', undefined],
      ['wbe', 'refused', 'dns'],
      ['web', 'refused', 'service'],
      ['broken', 'refused', 'service'],
      ['closed', 'dropped', 'network'],
      ['deaf', 'refused', 'pod'],
      ['web', 'dropped', 'dns'],
    ]),
  );
  expect(connections.at(-1)).toMatchObject({ address: '', port: 0, reason: expect.stringContaining('NetworkPolicy') });
});
