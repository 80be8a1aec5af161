import type { Node } from '@wherry/api';
import { expect, test } from 'vitest';
import type { ServiceView } from '@wherry/service-rules';
import { service, slice } from '../testing/scenarios.ts';
import { addressOfLease, findInterfaceFor, leaseNameOf, poolAddresses, withoutAnnounced } from './pool-addresses.ts';

const node = { metadata: { name: 'node1' } } as Node;

function view(name: string, source: string, ingress: object[], externalTrafficPolicy = 'Cluster'): ServiceView {
  const made = service(name, { type: 'LoadBalancer', externalTrafficPolicy });
  const annotations = { 'wherry.io/load-balancer-addresses': source };
  const status = { loadBalancer: { ingress } };
  const endpoints = [{ ip: '10.244.1.7', node: 'node2' }];
  return {
    service: { ...made, metadata: { ...made.metadata, annotations }, status },
    slices: [slice(made, [['', 80]], endpoints)],
  };
}

test('announces only addresses of the pool, never those of nodes', () => {
  const views = [
    view('pool', 'pool', [{ ip: '192.0.2.1', ipMode: 'VIP' }]),
    view('moving', 'pool', [{ ip: '192.168.1.2', ipMode: 'Proxy' }]),
    view('nodes', 'nodes', [{ ip: '192.168.1.2', ipMode: 'Proxy' }]),
    view('foreign', '', [{ ip: '192.0.2.9', ipMode: 'VIP' }]),
  ];
  expect(poolAddresses(views, 'node1', node)).toEqual(new Map([['192.0.2.1', true]]));
});

test('does not announce the address of a Service that has moved to another class', () => {
  const old = view('moved', 'pool', [{ ip: '192.0.2.1', ipMode: 'VIP' }]);
  const spec = { ...old.service.spec, loadBalancerClass: 'example.com/other' };
  expect(poolAddresses([{ ...old, service: { ...old.service, spec } }], 'node1', node)).toEqual(new Map());
});

test('leaves an address to other nodes if this one is excluded or has no endpoint for the policy Local', () => {
  const shared = [{ ip: '192.0.2.1', ipMode: 'VIP' }];
  const views = [view('local', 'pool', shared, 'Local'), view('other', 'pool', shared)];
  expect(poolAddresses(views, 'node1', node).get('192.0.2.1')).toBe(false);
  expect(poolAddresses(views, 'node2', node).get('192.0.2.1')).toBe(true);
  const labels = { 'node.kubernetes.io/exclude-from-external-load-balancers': '' };
  const excluded = { metadata: { name: 'node2', labels }, spec: {} } as Node;
  expect(poolAddresses(views, 'node2', excluded).get('192.0.2.1')).toBe(false);
});

test('needs an endpoint in the family of the address for the policy Local', () => {
  const views = [view('local', 'pool', [{ ip: '192.0.2.1' }, { ip: '2001:DB8:0::1' }], 'Local')];
  expect([...poolAddresses(views, 'node2', node)]).toEqual([
    ['192.0.2.1', true],
    ['2001:db8::1', false],
  ]);
});

test.each([
  ['192.0.2.1', '192.0.2.1'],
  ['2001:db8::', '2001-0db8-0000-0000-0000-0000-0000-0000'],
  ['fd00--1', 'fd00--1'],
])('the Lease of %s is %s', (address, name) => {
  expect([leaseNameOf(address), addressOfLease(name)]).toEqual([name, address]);
});

test('finds the interface whose neighbours ask for the address', () => {
  const at = (cidr: string) => [{ address: cidr.split('/')[0] as string, cidr, internal: false }];
  const interfaces = { eth0: at('192.168.1.5/24'), 'eth0:lb': at('192.0.2.1/32'), eth1: at('192.0.2.200/24') };
  expect(findInterfaceFor('192.0.2.1', interfaces)).toBe('eth1');
  expect(findInterfaceFor('203.0.113.1', interfaces)).toBeUndefined();
});

test('does not count announced addresses as the host’s own, also on an interface whose name leaves no room for a label', () => {
  const at = (...cidrs: string[]) =>
    cidrs.map((cidr) => ({ address: cidr.split('/')[0] as string, cidr, internal: false }));
  const interfaces = {
    eth0: at('192.168.1.5/24', '192.168.1.6/32'),
    'eth0:lb': at('192.168.1.200/32'),
    enx001122334455: at('192.0.2.5/24', '192.0.2.200/32', '203.0.113.1/32'),
  };
  const own = withoutAnnounced(interfaces).map(({ address }) => address);
  expect(own).toEqual(['192.168.1.5', '192.168.1.6', '192.0.2.5', '203.0.113.1']);
});
