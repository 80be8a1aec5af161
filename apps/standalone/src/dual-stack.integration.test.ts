import { endpointSlices, nodes, pods, services } from '@wherry/api';
import { expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { startCluster } from './index.ts';

const inDefault = { namespace: 'default' };

test('with two ranges, nodes, pods, EndpointSlices and load balancers have both families', async () => {
  const apiserver = { serviceClusterIpRange: 'fd00:10:96::/112,10.96.0.0/16' };
  await using cluster = await startCluster({ apiserver, realistic: true });
  const { client } = cluster;
  const node = await client.resource(nodes).get('node-0');
  expect(node.spec.podCIDRs).toEqual(['2001:db8::a80:0/120', '10.128.0.0/24']);

  const metadata = { name: 'web', ...inDefault, labels: { app: 'web' } };
  await client.resource(pods).create({ metadata, spec: { containers: [{ name: 'web', image: 'nginx' }] } });
  const spec = { type: 'LoadBalancer', ipFamilyPolicy: 'RequireDualStack', ports: [{ port: 80 }] };
  await client.resource(services).create({ metadata, spec: { ...spec, selector: metadata.labels } });
  const slices = async () => {
    const labelSelector = 'kubernetes.io/service-name=web';
    const { items } = await client.resource(endpointSlices).list({ ...inDefault, labelSelector });
    return Object.fromEntries(items.map(({ addressType, endpoints }) => [addressType, endpoints?.[0]?.addresses]));
  };
  await eventually(async () => expect(await slices()).toEqual({ IPv6: ['2001:db8::a80:2'], IPv4: ['10.128.0.2'] }));
  const balanced = async () =>
    (await client.resource(services).get('web', inDefault)).status?.loadBalancer?.ingress?.map(({ ip }) => ip);
  await eventually(async () => expect(await balanced()).toEqual(['2001:db8::cb00:7101', '203.0.113.1']));

  await client
    .resource(services)
    .patch('web', { spec: { ipFamilyPolicy: 'SingleStack' } }, { ...inDefault, type: 'merge' });
  await eventually(async () => expect(await slices()).toEqual({ IPv6: ['2001:db8::a80:2'] }));
  await eventually(async () => expect(await balanced()).toEqual(['2001:db8::cb00:7101']));
});
