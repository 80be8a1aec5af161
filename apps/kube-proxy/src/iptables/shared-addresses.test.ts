import { loadBalancer, type Service } from '@wherry/api';
import { renderRule } from '@wherry/node-iptables';
import { describe, expect, test } from 'vitest';
import type { ServiceView } from '@wherry/service-rules';
import { simulatePacket } from '../testing/packet-simulation.ts';
import { defaultConfig, slice } from '../testing/scenarios.ts';
import { createRulePlanner } from '../testing/rule-planner.ts';

const nodeAddress = '192.168.1.1';
const poolAddress = '192.168.1.200';
const config = { ...defaultConfig, ownAddresses: [nodeAddress] };

/** Creates a Service with the port 80. The number is its age in years, and the last part of its addresses. */
function view(name: string, age: number, spec: Service['spec'] = {}): ServiceView {
  const service: Service = {
    metadata: { namespace: 'default', name, creationTimestamp: `${2026 - age}-01-01T00:00:00Z` },
    spec: { clusterIP: `10.96.0.${age}`, ports: [{ name: 'p', port: 80 }], ...spec },
  };
  return { service, slices: [slice(service, [['p', 8080]], [{ ip: `10.244.0.${age}` }])] };
}

function balancer(source: 'nodes' | 'pool', ip: string, spec: Service['spec'] = {}): ServiceView {
  const ports = [{ name: 'p', port: 80, nodePort: 30_080 }];
  const { service, slices } = view('web', 2, { type: 'LoadBalancer', ports, ...spec });
  const metadata = { ...service.metadata, annotations: { [loadBalancer.sourceAnnotation]: source } };
  const ingress = [{ ip, ipMode: source === 'pool' ? 'VIP' : 'Proxy' }];
  return { service: { ...service, metadata, status: { loadBalancer: { ingress } } }, slices };
}

/** Returns the endpoint that receives a connection from outside, or else the verdict. */
function receiver(views: ServiceView[], destination: string, port: number, plan = createRulePlanner(config)): string {
  const packet = { source: '203.0.113.9', destination, protocol: 'tcp', port, fromHost: false };
  const { sentTo, verdict } = simulatePacket(plan(views), packet, [nodeAddress, poolAddress], () => 0);
  return sentTo ?? verdict;
}

describe('an address from the pool', () => {
  test('answers only at the ports of its Service', () => {
    const views = [balancer('pool', poolAddress)];
    const receivers = [80, 6443, 30_080].map((port) => receiver(views, poolAddress, port));
    expect(receivers).toEqual(['10.244.0.2:8080', 'REJECT', 'REJECT']);
    expect([6443, 30_080].map((port) => receiver(views, nodeAddress, port))).toEqual(['ACCEPT', '10.244.0.2:8080']);
  });

  test('has no port that leads past loadBalancerSourceRanges', () => {
    const views = [balancer('pool', poolAddress, { loadBalancerSourceRanges: ['192.0.2.0/24'] })];
    expect([80, 30_080].map((port) => receiver(views, poolAddress, port))).toEqual(['DROP', 'REJECT']);
  });

  test('does not close the ports of a node that has this address itself', () => {
    expect(receiver([balancer('pool', nodeAddress)], nodeAddress, 6443)).toBe('ACCEPT');
  });

  test('has no ports for the external IPs of other Services', () => {
    const tenant = view('a', 9, { externalIPs: [poolAddress], ports: [{ name: 'p', port: 81 }] });
    expect(receiver([tenant, balancer('pool', poolAddress)], poolAddress, 81)).toBe('REJECT');
  });
});

describe('external IPs', () => {
  test.each([
    ['a load balancer with an address from the pool', balancer('pool', poolAddress), poolAddress, 80],
    ['a cluster IP', view('web', 2), '10.96.0.2', 80],
    ['a NodePort', balancer('nodes', nodeAddress), nodeAddress, 30_080],
    ['the external IP of an older Service', view('web', 2, { externalIPs: ['192.0.2.1'] }), '192.0.2.1', 80],
  ])('do not take the traffic of %s', (_, owner, address, port) => {
    const tenant = view('a', 1, { externalIPs: [address, '192.0.2.9'], ports: [{ name: 'p', port }] });
    expect(receiver([tenant, owner], address, port)).toBe('10.244.0.2:8080');
    expect(receiver([tenant, owner], '192.0.2.9', port)).toBe('10.244.0.1:8080');
  });

  test.each([nodeAddress, '192.168.1.2'])('get no rule at the node address %s of a load balancer', (address) => {
    const views = [view('a', 9, { externalIPs: [address] }), balancer('nodes', address)];
    const { nat, filter } = createRulePlanner(config)(views);
    const rules = [...(nat?.chains ?? []), ...(filter?.chains ?? [])].flatMap((chain) => chain.rules.map(renderRule));
    expect(rules.filter((rule) => rule.includes('default/a:') && rule.includes(address))).toEqual([]);
  });

  test('of a Service without endpoints do not reject the traffic of the owner', () => {
    const tenant = { ...view('a', 1, { externalIPs: ['192.0.2.1'] }), slices: [] };
    const { filter } = createRulePlanner(config)([tenant, view('web', 2, { externalIPs: ['192.0.2.1'] })]);
    expect(filter?.chains.find(({ name }) => name === 'KUBE-EXTERNAL-SERVICES')?.rules).toEqual([]);
  });

  test('stay with their Service when an older one adds them, and move when the Service is deleted', () => {
    const plan = createRulePlanner(config);
    const [first, edited] = [
      view('web', 2, { externalIPs: ['192.0.2.1'] }),
      view('a', 9, { externalIPs: ['192.0.2.1'] }),
    ];
    expect(receiver([view('a', 9), first], '192.0.2.1', 80, plan)).toBe('10.244.0.2:8080');
    expect(receiver([edited, first], '192.0.2.1', 80, plan)).toBe('10.244.0.2:8080');
    expect(receiver([edited], '192.0.2.1', 80, plan)).toBe('10.244.0.9:8080');
  });

  test('can be shared by Services with different ports', () => {
    const other = view('a', 1, { externalIPs: ['192.0.2.1'], ports: [{ name: 'p', port: 81 }] });
    expect(receiver([other, view('web', 2, { externalIPs: ['192.0.2.1'] })], '192.0.2.1', 81)).toBe('10.244.0.1:8080');
  });
});

test.each([-1, 65_536])('the impossible port %i of an EndpointSlice reaches no rule', (port) => {
  const { service } = view('web', 2);
  const slices = [slice(service, [['p', port]], [{ ip: '10.244.0.2' }])];
  expect(receiver([{ service, slices }], '10.96.0.2', 80)).toBe('REJECT');
});
