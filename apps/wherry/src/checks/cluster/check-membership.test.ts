import type { Node, NodeCondition, NodeStatus } from '@wherry/api';
import { expect, test } from 'vitest';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import { checkRanges } from '../host/check-ranges.ts';
import { checkIdentity } from './check-membership.ts';

const ownRoutes = [
  { dst: 'default', dev: 'eth0' },
  { dst: '0.0.0.0/1', dev: 'tun0' },
  { dst: '192.0.2.0/24', dev: 'eth0' },
  { dst: '10.244.0.0/24', dev: 'wherry0' },
  { dst: '10.244.1.0/24', dev: 'eth0', protocol: '201' },
];

test.each([
  [[], { ok: true }],
  [[{ dst: '10.244.7.0/24', dev: 'br-1' }], { ok: false, fatal: true, problem: expect.stringContaining('from pods') }],
  [[{ dst: '10.96.0.10', dev: 'tun0' }], { ok: false, fatal: true, problem: expect.stringContaining('from Services') }],
  [[{ dst: '10.128.0.0/9', dev: 'tun0' }], { ok: false, fatal: false }],
])('the further routes %j are compared with the ranges of the cluster', (routes, expected) => {
  expect(checkRanges(defaultClusterConfiguration(), [...ownRoutes, ...routes])).toMatchObject([expected]);
});

test('IPv6 routes are compared with the IPv6 ranges', () => {
  const cluster = defaultClusterConfiguration();
  cluster.networking.serviceSubnet += ',fd00:10:96::/112';
  const own = [{ dst: '::/1', dev: 'tun0' }];
  expect(checkRanges(cluster, own)).toMatchObject([{ ok: true }]);
  expect(checkRanges(cluster, [{ dst: 'fd00:10:96::a', dev: 'tun0' }])).toMatchObject([{ ok: false, fatal: true }]);
});

const node = (name: string, address: string, machineID = name, bootID = name, more: NodeCondition[] = []): Node => ({
  metadata: { name },
  spec: {},
  status: {
    addresses: [{ type: 'InternalIP', address }],
    nodeInfo: { machineID, bootID } as NodeStatus['nodeInfo'],
    conditions: [{ type: 'Ready', status: 'True', lastHeartbeatTime: '2026-01-01T00:00:00Z' }, ...more],
  },
});
const duplicate = { type: 'DuplicateNode', status: 'True', message: 'two hosts have its name: reset one' };

test.each([
  ['nothing', node('b', '192.0.2.2'), { ok: true }],
  ['a kernel', node('b', '192.0.2.2', 'a', 'a'), { ok: true }],
  ['an address', node('b', '192.0.2.1'), { fatal: true, problem: 'node b also has the address 192.0.2.1' }],
  ['a machine ID', node('b', '192.0.2.2', 'a'), { ok: false, fatal: false }],
  [
    'a name',
    node('b', '192.0.2.2', 'b', 'b', [duplicate]),
    { problem: 'node b: two hosts have its name', remedy: 'reset one' },
  ],
])('hosts that share %s', (_, other, expected) => {
  expect(checkIdentity({ nodeName: 'a' }, [node('a', '192.0.2.1'), other])).toMatchObject([expected]);
});
