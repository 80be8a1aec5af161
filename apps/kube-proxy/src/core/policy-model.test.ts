import { expect, test } from 'vitest';
import { policyModel } from '@wherry/network-policy';
import { policyScenario } from '../testing/policy-scenario.ts';

test.for([
  ['the pods of this node and no others', '10.244.0.0/24', true],
  ['pods of another node too', '10.244.0.0/23', false],
  ['none of the pods of this node', '10.244.7.0/24', false],
] as const)('unknown addresses of a podCIDR with %s (%s) are closed: %s', ([, podCidr, isClosed]) => {
  const { podRange, pods } = policyModel({ ...policyScenario, podCidr }, { nodeName: 'node1', family: 4 });
  expect(podRange.length > 0).toBe(isClosed);
  expect(pods.filter(({ ingress }) => ingress !== undefined)).toHaveLength(2);
});
