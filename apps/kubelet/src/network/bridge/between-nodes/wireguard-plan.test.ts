import type { Node } from '@wherry/api';
import { wireguard } from '@wherry/api/wireguard';
import { expect, test } from 'vitest';
import { createNetworkAnnotations } from './network-annotations.ts';
import { planWireguard } from './wireguard-plan.ts';

const keyOf = (number: number): string => Buffer.alloc(32, number).toString('base64');
const range = (number: number): string => `10.244.${number}.0/24`;

function node(
  number: number,
  { key = keyOf(number), podCIDR = range(number), address = `192.0.2.${number}`, relays = '', isPlane = false } = {},
): Node {
  const annotations = {
    ...createNetworkAnnotations('wireguard', address, '', {}),
    [wireguard.keyAnnotation]: key,
    [wireguard.relaysAnnotation]: relays,
  };
  const labels = { [wireguard.memberLabel]: 'true', ...(isPlane && { 'node-role.kubernetes.io/control-plane': '' }) };
  const status = { addresses: [{ type: 'InternalIP', address }], conditions: [{ type: 'Ready', status: 'True' }] };
  return { metadata: { name: `n${number}`, labels, annotations }, spec: { podCIDR }, status };
}

/** Returns the ranges of each peer of node 1. */
function allowedIps(nodes: Node[], connected: number[]): (readonly string[])[] {
  const self = {
    name: 'n1',
    backend: 'wireguard',
    podCidr: range(1),
    clusterCidr: '10.244.0.0/16',
    addresses: [],
  } as const;
  return planWireguard([self], nodes, new Set(connected.map(keyOf))).peers.map((peer) => peer.allowedIps);
}

test('two nodes without a tunnel use a control plane that both reach', () => {
  const nodes = [
    node(1, { relays: 'n2,n3' }),
    node(2, { isPlane: true }),
    node(3, { isPlane: true }),
    node(4, { relays: 'n3' }),
  ];
  expect(allowedIps(nodes, [2, 3])).toEqual([[range(2)], [range(3), range(4)], []]);
  expect(allowedIps(nodes, [2, 3, 4])).toEqual([[range(2)], [range(3)], [range(4)]]);
});

test('a worker is never a relay', () => {
  expect(allowedIps([node(1, { relays: 'n2' }), node(2), node(3, { relays: 'n2' })], [2])).toEqual([
    [range(2)],
    [range(3)],
  ]);
});

test('a node that reports the address of another one gets only its own range', () => {
  expect(allowedIps([node(1), node(2), node(3, { address: '192.0.2.2' })], [2, 3])).toEqual([[range(2)], [range(3)]]);
});

test.each([
  { key: keyOf(2) },
  { key: `${keyOf(3)} remove` },
  { podCIDR: '10.244.2.0/25' },
  { podCIDR: '192.0.2.0/24' },
])('a node with %j is left out', (claim) => {
  expect(allowedIps([node(1), node(2), node(3, claim)], [2, 3])).toEqual([[range(2)]]);
});
