import type { Node, Service } from '@wherry/api';
import { keyOf } from '@wherry/client';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { cases } from '@wherry/harness/cases';
import { nodeFixture, requesting, serviceFixture } from '../testing/cluster-fixture.ts';
import type { AddressAssignments, LoadBalancerState } from './load-balancer-state.ts';
import { assignAddresses } from './assign-addresses.ts';
import { parseAddressPool } from './address-pool.ts';
import { loadBalancerPorts, nodePorts, type ProtocolPort } from './ports.ts';

const one = nodeFixture('one', '192.168.1.1');
const two = nodeFixture('two', '192.168.1.2');

function stateOf(services: readonly Service[], changes: Partial<LoadBalancerState> = {}): LoadBalancerState {
  const nodes = changes.nodes ?? [one, two];
  const used = new Map(nodes.map(({ metadata }) => [metadata.name as string, new Map<ProtocolPort, string>()]));
  return { services, nodes, used, endpointNodes: new Map(), assigned: new Map(), ...changes };
}

function assign(services: readonly Service[], changes: Partial<LoadBalancerState> = {}): AddressAssignments {
  const balanced = services.filter(({ spec }) => spec.type === 'LoadBalancer');
  return assignAddresses(balanced, stateOf(services, changes));
}

/** The addresses or the problem of each Service, by its name. */
function result(assignments: AddressAssignments): Record<string, string> {
  return Object.fromEntries(
    [...assignments].map(([key, { addresses, problem }]) => [key.split('/')[1], problem ?? addresses.join(' ')]),
  );
}

const tcp = (port: number, nodePort?: number) => ({ port, protocol: 'TCP', ...(nodePort ? { nodePort } : {}) });

describe('without a pool, a Service', () => {
  test('has the addresses of all nodes where its ports are free', () => {
    const used = new Map([
      ['one', new Map<ProtocolPort, string>([['TCP/22', 'a process']])],
      ['two', new Map<ProtocolPort, string>()],
    ]);
    const services = [serviceFixture('web'), serviceFixture('ssh', { ports: [tcp(22)] })];
    expect(result(assign(services, { used }))).toEqual({ web: '192.168.1.1 192.168.1.2', ssh: '192.168.1.2' });
  });

  test('has no address if a port is in use on all nodes, and the message names the port and its user', () => {
    const used = new Map([['one', new Map<ProtocolPort, string>([['TCP/6443', 'a process']])]]);
    const services = [serviceFixture('api', { ports: [tcp(80), tcp(6443)] })];
    expect(result(assign(services, { used, nodes: [one] }))).toEqual({
      api: 'port TCP/6443 of node one is used by a process',
    });
  });

  test('does not take the port of another Service, of a node port or of an external IP', () => {
    const services = [
      serviceFixture('first'),
      serviceFixture('second'),
      serviceFixture('ports', { type: 'NodePort', ports: [tcp(8080, 30_080)] }),
      serviceFixture('third', { ports: [tcp(30_080, 31_000)] }),
      serviceFixture('external', { type: 'ClusterIP', externalIPs: ['192.168.1.1'], ports: [tcp(443)] }),
      serviceFixture('fourth', { ports: [tcp(443)] }),
    ];
    expect(result(assign(services, { nodes: [one] }))).toEqual({
      first: '192.168.1.1',
      second: 'port TCP/80 of node one is used by Service default/first',
      third: 'port TCP/30080 of node one is used by the node port of Service default/ports',
      fourth: 'port TCP/443 of node one is used by Service default/external',
    });
  });

  test('keeps its address when any Service puts it into externalIPs', () => {
    const external = { type: 'ClusterIP', externalIPs: ['192.168.1.1'] };
    const [older, holder, newer] = [
      serviceFixture('older', external),
      serviceFixture('holder'),
      serviceFixture('newer', external),
    ];
    const assigned = assign([holder]);
    const both = { holder: '192.168.1.1 192.168.1.2' };
    expect(result(assign([older, holder, newer], { assigned }))).toEqual(both);
    const grown = { ...holder, spec: { ...holder.spec, ports: [tcp(80), tcp(443)] } };
    expect(result(assign([older, grown], { assigned }))).toEqual(both);
    // After its node was not ready, the load balancer is still the older claim.
    expect(result(assign([holder, newer]))).toEqual(both);
    expect(result(assign([older, holder]))).toEqual({ holder: '192.168.1.2' });
  });

  test('keeps its port when an older Service wants it, and when the node does not answer', () => {
    const services = [serviceFixture('older'), serviceFixture('holder')];
    const assigned = assign(services.slice(1));
    const used = new Map();
    expect(result(assign(services, { assigned, used }))).toEqual({
      holder: '192.168.1.1 192.168.1.2',
      older: expect.stringContaining('used by Service default/holder') as string,
    });
    expect(result(assign(services.slice(0, 1), { used, nodes: [one] }))).toEqual({
      older: 'kube-proxy of node one does not answer',
    });
  });

  test('uses no node that is not ready, excluded or about to leave, unless no node is ready', () => {
    const labels = { 'node.kubernetes.io/exclude-from-external-load-balancers': '' };
    const status = { conditions: [{ type: 'Ready', status: 'Unknown' }] } as Node['status'];
    const taints = [{ key: 'node.kubernetes.io/out-of-service', effect: 'NoExecute' }];
    const nodes = [
      one,
      nodeFixture('silent', '192.168.1.3', { status }),
      nodeFixture('excluded', '192.168.1.4', { labels }),
      nodeFixture('broken', '192.168.1.5', { spec: { taints } }),
    ];
    const services = [serviceFixture('web')];
    expect(result(assign(services, { nodes }))).toEqual({ web: '192.168.1.1' });
    expect(result(assign(services, { nodes: nodes.slice(1) }))).toEqual({ web: '192.168.1.3' });
    expect(result(assign(services, { nodes: nodes.slice(2) }))).toEqual({ web: 'no node is available' });
  });

  test('has only nodes with its endpoints if externalTrafficPolicy is Local', () => {
    const services = [serviceFixture('near', { externalTrafficPolicy: 'Local' })];
    const endpointNodes = new Map([['default/near', new Set(['two'])]]);
    expect(result(assign(services, { endpointNodes }))).toEqual({ near: '192.168.1.2' });
    expect(result(assign(services))).toEqual({ near: 'no available node has endpoints of the Service' });
  });
});

describe('with a pool, a Service', () => {
  const pool = parseAddressPool('192.168.1.240-192.168.1.241', []);

  test('has an address of its own, until the pool is exhausted', () => {
    const services = ['a', 'b', 'c'].map((name) => serviceFixture(name));
    expect(result(assign(services, { pool }))).toEqual({
      a: '192.168.1.240',
      b: '192.168.1.241',
      c: 'the pool has no free address',
    });
  });

  test('has the address that it requests, and keeps what it has', () => {
    const a = serviceFixture('a');
    const assigned = assign([a], { pool });
    const b = serviceFixture('b', { loadBalancerIP: '192.168.1.241' });
    expect(result(assign([requesting(a, '192.168.1.240'), b], { pool, assigned }))).toEqual({
      a: '192.168.1.240',
      b: '192.168.1.241',
    });
    expect(result(assign([requesting(a, '192.168.1.9')], { pool, assigned }))).toEqual({
      a: 'the pool does not have the address 192.168.1.9',
    });
  });

  test('shares an address with another one if both request it and have different ports', () => {
    const first = serviceFixture('first');
    const address = '192.168.1.240';
    const web = requesting(serviceFixture('web'), address);
    const dns = requesting(serviceFixture('dns', { ports: [{ port: 53, protocol: 'UDP' }] }), address);
    const other = requesting(serviceFixture('other'), address);
    const near = requesting(serviceFixture('near', { ports: [tcp(81)], externalTrafficPolicy: 'Local' }), address);
    expect(result(assign([web, dns, other, near], { pool }))).toEqual({
      web: address,
      dns: address,
      other: `port TCP/80 of ${address} is used by Service default/web`,
      near: expect.stringContaining('only share an address if they have the same pods') as string,
    });
    expect(result(assign([first, dns], { pool }))['dns']).toBe(
      `${address} is used by Service default/first; to share it, both Services must request it`,
    );
  });

  test('never has the address of a node, and loses none by a mistake in the configuration', () => {
    const a = serviceFixture('a');
    const node = nodeFixture('one', '192.168.1.240');
    const assigned = assign([a], { pool, nodes: [node] });
    expect(result(assigned)).toEqual({ a: '192.168.1.241' });
    const mistaken = parseAddressPool('192.168.1.24x', []);
    expect(result(assign([a], { pool: mistaken, assigned }))).toEqual({ a: '192.168.1.241' });
    expect(result(assign([a], { pool: parseAddressPool('192.168.1.5', []), assigned }))).toEqual({ a: '192.168.1.5' });
  });
});

/** Few ports and addresses, so that most cases have conflicts. */
const port = fc.constantFrom(22, 80, 443);
const shape = fc.record({
  type: fc.constantFrom('LoadBalancer', 'LoadBalancer', 'NodePort'),
  ports: fc.uniqueArray(port, { minLength: 1, maxLength: 2 }),
  nodePort: fc.constantFrom(undefined, 80, 443),
  request: fc.constantFrom(undefined, undefined, '192.168.1.240', '192.168.1.1'),
});
type Shape = typeof shape extends fc.Arbitrary<infer T> ? T : never;

function randomService({ type, ports, nodePort, request }: Shape, index: number, all: readonly Shape[]): Service {
  // The apiserver gives each node port to one Service.
  const isTaken = all.findIndex((other) => other.nodePort === nodePort) < index;
  const list = ports.map((number, at) => tcp(number, at === 0 && !isTaken ? nodePort : undefined));
  const made = serviceFixture(`s${index}`, { type, ports: list });
  return request === undefined ? made : requesting(made, request);
}

test('never assigns a port of an address twice, nor one that is in use', () => {
  const world = fc.record({
    before: fc.array(shape, { maxLength: 5 }),
    after: fc.array(shape, { maxLength: 5 }),
    hasPool: fc.boolean(),
    used: fc.array(fc.tuple(fc.constantFrom('one', 'two'), port), { maxLength: 3 }),
  });
  fc.assert(
    fc.property(world, ({ before, after, hasPool, used: pairs }) => {
      const pool = hasPool ? parseAddressPool('192.168.1.240-192.168.1.242, 192.168.1.1', []) : undefined;
      const used = new Map(['one', 'two'].map((name) => [name, new Map<ProtocolPort, string>()]));
      const assigned = assign(before.map(randomService), { pool, used });
      for (const [name, number] of pairs) used.get(name)?.set(`TCP/${number}`, 'a process');
      const services = after.map(randomService);
      const assignments = assign(services, { pool, used, assigned });
      const given = new Set<string>();
      for (const service of services) {
        const { addresses, problem } = assignments.get(keyOf(service)) ?? { addresses: [] };
        if (service.spec.type === 'LoadBalancer') expect(addresses.length > 0).toBe(problem === undefined);
        for (const address of addresses) {
          for (const wanted of loadBalancerPorts(service)) {
            expect(given).not.toContain(`${address} ${wanted}`);
            given.add(`${address} ${wanted}`);
            const node = { '192.168.1.1': 'one', '192.168.1.2': 'two' }[address];
            expect(node === undefined).toBe(hasPool);
            if (node === undefined) continue;
            expect(used.get(node)?.has(wanted)).toBe(false);
            for (const other of services) if (other !== service) expect(nodePorts(other)).not.toContain(wanted);
          }
        }
      }
    }),
    { numRuns: cases(2_000), seed: 15 },
  );
});

describe('a Service with two families', () => {
  const both = { ipFamilies: ['IPv6', 'IPv4'], ipFamilyPolicy: 'RequireDualStack' };
  const preferred = { ...both, ipFamilyPolicy: 'PreferDualStack' };
  const pool = parseAddressPool('192.168.1.240/30, fd00:1::/64', []);
  const addressesOf = (assignments: AddressAssignments, name: string) => assignments.get(`default/${name}`)?.addresses;

  test('has the addresses of nodes in both, and a Service with one family only in that one', () => {
    const addresses = ['192.168.1.1', 'FD00:1:0::1'].map((address) => ({ type: 'InternalIP', address }));
    const nodes = [nodeFixture('one', '', { status: { addresses } }), two];
    const services = [
      serviceFixture('both', both),
      serviceFixture('six', { ipFamilies: ['IPv6'], ports: [tcp(81)] }),
      serviceFixture('four', { ports: [tcp(81)] }),
    ];
    expect(result(assign(services, { nodes }))).toEqual({
      both: 'fd00:1::1 192.168.1.1 192.168.1.2',
      six: 'fd00:1::1',
      four: '192.168.1.1 192.168.1.2',
    });
    expect(result(assign(services, { nodes: [two] }))['six']).toBe('node two has no IPv6 address');
  });

  test('has one address of each from the pool, and may request one or both', () => {
    const services = [
      serviceFixture('any', both),
      requesting(serviceFixture('half', both), 'fd00:1::ffff:0:0:1'),
      requesting(serviceFixture('all', both), '192.168.1.243, FD00:1:0::A'),
      requesting(serviceFixture('sharing', { ipFamilies: ['IPv6'], ports: [tcp(81)] }), 'fd00:1::a'),
      requesting(serviceFixture('foreign'), 'fd00:1::b'),
      requesting(serviceFixture('twice', { ipFamilies: ['IPv6'] }), 'fd00:1::c,fd00:1::d'),
    ];
    expect(result(assign(services, { pool }))).toEqual({
      any: 'fd00:1::1 192.168.1.240',
      half: 'fd00:1::ffff:0:0:1 192.168.1.241',
      all: 'fd00:1::a 192.168.1.243',
      sharing: 'fd00:1::a',
      foreign: 'the requested address fd00:1::b is not of an IP family of the Service',
      twice: 'a Service can request only one address of each IP family',
    });
  });

  test('gets the family that the pool has, with a problem only if it requires both', () => {
    const services = [serviceFixture('required', both), serviceFixture('preferred', preferred)];
    const assigned = assign(services, { pool: parseAddressPool('192.168.1.240/30', []) });
    expect(result(assigned)).toEqual({ required: 'the pool has no free IPv6 address', preferred: '192.168.1.241' });
    expect(addressesOf(assigned, 'required')).toEqual(['192.168.1.240']);
  });

  test('keeps its first address when it gets the second family, and takes none from a newer Service', () => {
    const [older, newer] = [serviceFixture('older'), serviceFixture('newer', { ipFamilies: ['IPv6'] })];
    const assigned = assign([older, newer], { pool });
    const upgraded = { ...older, spec: { ...older.spec, ...both } };
    expect(result(assign([upgraded, newer], { pool, assigned }))).toEqual({
      older: 'fd00:1::2 192.168.1.240',
      newer: 'fd00:1::1',
    });
  });
});
