import { expect, test } from 'vitest';
import { proxiedPorts } from '@wherry/service-rules';
import { defaultConfig, service, slice } from '../testing/scenarios.ts';
import { simulatePacket } from '../testing/packet-simulation.ts';
import { createRulePlanner } from '../testing/rule-planner.ts';

test('reads the source ranges of a load balancer from the older annotation, unless the field is set', () => {
  const rangesOf = (loadBalancerSourceRanges?: string[]) => {
    const spec = { type: 'LoadBalancer', clusterIP: '10.96.0.2', ports: [{ port: 80 }], loadBalancerSourceRanges };
    const annotations = { 'service.beta.kubernetes.io/load-balancer-source-ranges': '192.0.2.0/24, 10.0.0.0/8' };
    return proxiedPorts({ metadata: { name: 'web', annotations }, spec }, 4)[0]?.sourceRanges;
  };
  expect(rangesOf()).toEqual(['192.0.2.0/24', '10.0.0.0/8']);
  expect(rangesOf(['203.0.113.0/24'])).toEqual(['203.0.113.0/24']);
});

test('sends each protocol of a port to the endpoint port with the same protocol', () => {
  const protocols = ['TCP', 'UDP', 'SCTP'];
  const ports = protocols.map((protocol) => ({ name: protocol.toLowerCase(), port: 80, protocol }));
  const web = service('web', { clusterIP: '10.96.0.2', ports });
  const targets = ports.map(({ name, protocol }, i) => [name, 8000 + i, protocol] as const);
  const rules = createRulePlanner(defaultConfig)([
    { service: web, slices: [slice(web, targets, [{ ip: '10.244.0.5' }])] },
  ]);
  const packet = { source: '10.244.0.6', destination: '10.96.0.2', port: 80, fromHost: false };
  const reached = ports.map(({ name }) => simulatePacket(rules, { ...packet, protocol: name }, [], () => 0).sentTo);
  expect(reached).toEqual(['10.244.0.5:8000', '10.244.0.5:8001', '10.244.0.5:8002']);
});
