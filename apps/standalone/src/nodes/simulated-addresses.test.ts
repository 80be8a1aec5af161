import { expect, test } from 'vitest';
import { isSimulatedAddress } from './simulated-addresses.ts';

const endpointOf = (address: string, kind?: string) => ({ addresses: [address], targetRef: kind && { kind } });
const objects: Record<string, object[]> = {
  '/v1/pods': [
    { status: { hostIP: '198.18.0.1', podIPs: [{ ip: '10.128.0.2' }] } },
    { status: { podIPs: [{ ip: '10.244.0.7' }] } },
  ],
  'discovery.k8s.io/v1/endpointslices': [
    { endpoints: [endpointOf('10.128.0.3', 'Pod'), endpointOf('10.244.0.7', 'Pod'), endpointOf('10.128.0.4')] },
  ],
};

test.each([
  ['a simulated pod, mapped to IPv6', true, '::ffff:10.128.0.2'],
  ['the endpoint of a deleted pod', true, '10.128.0.3'],
  ['a pod whose status a test has written', false, '10.244.0.7'],
  ['an endpoint that a test has written', false, '10.128.0.4'],
  ['no node, in the range of nodes', false, '198.19.0.2'],
])('the address of %s is simulated: %s', (_, expected, address) => {
  expect(isSimulatedAddress(address, (resource) => objects[resource] ?? [])).toBe(expected);
});
