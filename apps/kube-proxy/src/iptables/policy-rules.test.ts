import type { LabelSelector } from '@wherry/apimachinery';
import type { NetworkPolicy, NetworkPolicyPeer, NetworkPolicyPort, Pod } from '@wherry/api';
import type { RuleSet } from '@wherry/node-iptables';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { addressToNumber, policyModel, toPolicyPod, type PolicyView, trimPodForPolicies } from '@wherry/network-policy';
import { policyRules } from '@wherry/service-rules/iptables';
import { isAllowedByPolicyRules } from '../testing/packet-simulation.ts';
import { type PolicyCluster, type Connection, isConnectionAllowed } from '../testing/policy-oracle.ts';
import { inIPv6 } from '../testing/ipv6.ts';
import { cases } from '@wherry/harness/cases';

const podCidrs = { node1: '10.244.1.0/24', node2: '10.244.2.0/24' };

const rulesOfNode = (view: PolicyView, node: string) => policyRules(policyModel(view, { nodeName: node, family: 4 }));

function viewOf(cluster: PolicyCluster, podCidr: string, family: 4 | 6 = 4): PolicyView {
  return {
    policies: cluster.policies,
    pods: cluster.pods.map((pod) => toPolicyPod(trimPodForPolicies(pod), family)).filter((pod) => pod !== undefined),
    namespaceLabels: new Map(Object.entries(cluster.namespaceLabels)),
    podCidr,
  };
}

const rulesOf = new WeakMap<PolicyCluster, readonly (readonly [string, RuleSet])[]>();

/** Whether the connection passes the rules of each node that has one of its two pods. */
function passes(cluster: PolicyCluster, connection: Connection): boolean {
  const nodes =
    rulesOf.get(cluster) ??
    Object.entries(podCidrs).map(
      ([node, podCidr]) => [podCidr.slice(0, 9), { mangle: rulesOfNode(viewOf(cluster, podCidr), node) }] as const,
    );
  rulesOf.set(cluster, nodes);
  const packet = { ...connection, protocol: connection.protocol.toLowerCase(), fromHost: false };
  return nodes
    .filter(([range]) => connection.source.startsWith(range) || connection.destination.startsWith(range))
    .every(([, rules]) => isAllowedByPolicyRules(rules, packet));
}

/** Returns a test whether a connection passes both nodes if all addresses are moved to IPv6. */
function withIPv6Addresses(cluster: PolicyCluster): (connection: Connection) => boolean {
  const nodes = Object.entries(inIPv6(podCidrs)).map(([nodeName, podCidr]) => ({
    mangle: policyRules(policyModel(viewOf(inIPv6(cluster), podCidr, 6), { nodeName, family: 6 })),
  }));
  return (connection) => {
    const packet = { ...inIPv6(connection), protocol: connection.protocol.toLowerCase(), fromHost: false };
    return nodes.every((rules) => isAllowedByPolicyRules(rules, packet));
  };
}

interface PodShape {
  readonly namespace?: string;
  readonly ip?: string;
  readonly labels?: Record<string, string>;
  readonly ports?: readonly { name: string; containerPort: number; protocol: string }[];
  readonly phase?: string;
  readonly hostNetwork?: boolean;
}

function pod({ namespace = 'a', ip = '10.244.1.5', labels = {}, ports = [], phase, hostNetwork }: PodShape): Pod {
  return {
    metadata: { namespace, name: `p-${ip}`, labels },
    spec: {
      nodeName: ip.startsWith('10.244.1.') ? 'node1' : 'node2',
      hostNetwork,
      containers: [{ name: 'c', ports: [...ports] }],
    },
    status: { phase: phase ?? 'Running', podIP: ip, podIPs: [{ ip }] },
  };
}

function policy(spec: NetworkPolicy['spec'], name = 'p', namespace = 'a'): NetworkPolicy {
  return { metadata: { namespace, name }, spec: { podSelector: {}, ...spec } };
}

const labels = fc.dictionary(fc.constantFrom('app', 'tier'), fc.constantFrom('x', 'y'), { maxKeys: 2 });
const selector: fc.Arbitrary<LabelSelector> = fc.oneof(
  fc.constant({}),
  labels.map((matchLabels) => ({ matchLabels })),
  fc
    .record({
      key: fc.constantFrom('app', 'tier'),
      operator: fc.constantFrom('In', 'NotIn', 'Exists', 'DoesNotExist'),
      values: fc.subarray(['x', 'y'], { minLength: 1 }),
    })
    .map((one) => ({ matchExpressions: [one] })),
);
const ipBlock = fc
  .record({
    cidr: fc.constantFrom('0.0.0.0/0', '10.244.0.0/16', '10.244.1.0/29', '203.0.113.0/24', '10.244.2.4/30'),
    except: fc.subarray(['10.244.1.5/32', '10.244.2.0/24', '203.0.113.128/25']),
  })
  .map((block) => ({ ipBlock: block }));
const peer: fc.Arbitrary<NetworkPolicyPeer> = fc.oneof(
  selector.map((podSelector) => ({ podSelector })),
  selector.map((namespaceSelector) => ({ namespaceSelector })),
  fc.record({ podSelector: selector, namespaceSelector: selector }),
  ipBlock,
);
const protocol = fc.constantFrom('TCP' as const, 'UDP' as const, 'SCTP' as const);
const port: fc.Arbitrary<NetworkPolicyPort> = fc.oneof(
  protocol.map((one) => ({ protocol: one })),
  fc.record({ protocol, port: fc.oneof(fc.integer({ min: 79, max: 83 }), fc.constantFrom('web', 'dns', 'none')) }),
  fc.record({ port: fc.integer({ min: 79, max: 81 }), endPort: fc.integer({ min: 80, max: 83 }) }),
);
const list = <T>(of: fc.Arbitrary<T>): fc.Arbitrary<T[]> => fc.array(of, { maxLength: 3 });
const policies = fc.array(
  fc.record({
    namespace: fc.constantFrom('a', 'b'),
    podSelector: selector,
    ingress: list(fc.record({ from: list(peer), ports: list(port) })),
    egress: list(fc.record({ to: list(peer), ports: list(port) })),
    policyTypes: fc.subarray(['Ingress', 'Egress'], { minLength: 1 }),
  }),
  { minLength: 1, maxLength: 5 },
);
const namedPorts = fc.subarray([
  { name: 'web', containerPort: 80, protocol: 'TCP' },
  { name: 'web', containerPort: 82, protocol: 'UDP' },
  { name: 'dns', containerPort: 81, protocol: 'UDP' },
  { name: 'admin', containerPort: 83, protocol: 'TCP' },
]);
const otherNamedPorts = fc.subarray([
  { name: 'web', containerPort: 81, protocol: 'TCP' },
  { name: 'dns', containerPort: 81, protocol: 'SCTP' },
]);
const addresses = ['10.244.1.4', '10.244.1.5', '10.244.1.40', '10.244.2.5', '10.244.2.6', '10.244.2.200'];
const cluster = fc
  .record({
    shapes: fc.array(
      fc.record({ namespace: fc.constantFrom('a', 'b', 'c'), labels, ports: fc.oneof(namedPorts, otherNamedPorts) }),
      { minLength: addresses.length, maxLength: addresses.length },
    ),
    namespaceLabels: fc.record({ a: labels, b: labels, c: labels }),
    policies,
  })
  .map(({ shapes, namespaceLabels, policies: specs }) => ({
    pods: shapes.map((shape, index) => pod({ ...shape, ip: addresses[index] as string })),
    namespaceLabels,
    policies: specs.map(({ namespace, ...spec }, index) => policy(spec, `p${index}`, namespace)),
  }));

test('allows exactly the connections that the policies of random clusters allow, in both families', () => {
  const anyAddress = fc.constantFrom(...addresses, '203.0.113.9', '203.0.113.200');
  const connection = fc.record({
    source: anyAddress,
    destination: fc.constantFrom(...addresses),
    protocol,
    port: fc.integer({ min: 78, max: 84 }),
  });
  let refused = 0;
  fc.assert(
    fc.property(cluster, fc.array(connection, { minLength: 10, maxLength: 10 }), (of, connections) => {
      const passesInIPv6 = withIPv6Addresses(of);
      for (const one of connections) {
        const allowed = isConnectionAllowed(of, one);
        if (!allowed) refused++;
        expect(passes(of, one), JSON.stringify(one)).toBe(allowed);
        expect(passesInIPv6(one), `IPv6: ${JSON.stringify(one)}`).toBe(allowed);
      }
    }),
    { numRuns: cases(300) },
  );
  expect(refused).toBeGreaterThan(cases(300));
});

describe('an address of this node without a known pod', () => {
  const web: Connection = { source: '203.0.113.9', destination: '10.244.1.5', protocol: 'TCP', port: 80 };
  const outwards = { ...web, source: web.destination, destination: web.source };
  const elsewhere = policy({ policyTypes: ['Ingress'] }, 'p', 'somewhere-else');
  const of = (pods: readonly Pod[], ...some: NetworkPolicy[]): PolicyCluster => ({
    policies: some,
    pods,
    namespaceLabels: {},
  });

  test('is closed in both directions if the cluster has any policy', () => {
    for (const pods of [[], [pod({ ip: '10.244.1.6' })], [pod({ ip: '10.244.1.90' })]])
      for (const way of [web, outwards]) expect(passes(of(pods, elsewhere), way)).toBe(false);
  });

  test('is opened when its pod is known and no policy restricts it', () => {
    for (const way of [web, outwards]) expect(passes(of([pod({})], elsewhere), way)).toBe(true);
  });

  test('is open without policies, because there are no rules', () => {
    expect(rulesOfNode(viewOf(of([pod({})]), podCidrs.node1), 'node1')).toEqual({ chains: [], jumps: [] });
  });

  test('is closed again when its pod has ended, because another pod can get it', () => {
    for (const phase of ['Succeeded', 'Failed']) expect(passes(of([pod({ phase })], elsewhere), web)).toBe(false);
  });

  test('does not affect pods of other nodes and addresses outside the pod range', () => {
    expect(passes(of([], elsewhere), { ...web, destination: '192.168.1.9' })).toBe(true);
    const mangle = rulesOfNode(viewOf(of([], elsewhere), podCidrs.node1), 'node1');
    expect(
      isAllowedByPolicyRules({ mangle }, { ...web, protocol: 'tcp', destination: '10.244.2.7', fromHost: false }),
    ).toBe(true);
  });

  test('is not closed before the node has its pod range', () => {
    const view = { ...viewOf(of([], elsewhere), ''), podCidr: undefined };
    expect(
      isAllowedByPolicyRules({ mangle: rulesOfNode(view, 'node1') }, { ...web, protocol: 'tcp', fromHost: false }),
    ).toBe(true);
  });
});

describe('invalid values match nothing and create valid rules', () => {
  const source = '10.244.2.5';
  const connection: Connection = { source, destination: '10.244.1.5', protocol: 'TCP', port: 80 };
  const open = (ingress: NonNullable<NetworkPolicy['spec']['ingress']>): boolean =>
    passes(
      {
        policies: [policy({ policyTypes: ['Ingress'], ingress })],
        pods: [pod({}), pod({ ip: source })],
        namespaceLabels: {},
      },
      connection,
    );

  test.each<[string, NetworkPolicyPort]>([
    ['a range that ends before it begins', { port: 90, endPort: 80 }],
    ['a range without a begin', { endPort: 90 }],
    ['a range that begins with a name', { port: 'web', endPort: 90 }],
    ['a name that no pod has', { port: 'web' }],
    ['port 0', { port: 0, endPort: 90 }],
    ['a port beyond the last', { port: 70, endPort: 65_536 }],
    ['a protocol without ports', { protocol: 'ICMP' }],
  ])('%s', (_name, one) => {
    expect(open([{ ports: [one] }])).toBe(false);
  });

  test.each<[string, NetworkPolicyPeer]>([
    ['a block of the other family', { ipBlock: { cidr: '::/0' } }],
    ['a block that is none', { ipBlock: { cidr: '10.244.2.5' } }],
    ['a block with an exception that is none', { ipBlock: { cidr: '0.0.0.0/0', except: ['x'] } }],
    ['a peer that names nobody', {}],
    [
      'an operator that there is not',
      { podSelector: { matchExpressions: [{ key: 'app', operator: 'Gt', values: ['1'] }] } },
    ],
  ])('%s', (_name, one) => {
    expect(open([{ from: [one] }])).toBe(false);
  });

  test('valid values match', () => {
    expect(open([{ ports: [{ port: 70, endPort: 80 }] }])).toBe(true);
    expect(open([{ from: [{ ipBlock: { cidr: '0.0.0.0/0', except: ['10.244.1.0/24'] } }] }])).toBe(true);
    expect(open([{ from: [{ podSelector: {} }] }])).toBe(true);
  });
});

describe('the rules of a node', () => {
  const many = Array.from({ length: 1000 }, (_, n) =>
    pod({ ip: `10.244.${1 + (n >> 8)}.${n & 255}`, labels: { app: `app${n % 5}` } }),
  );
  const deny = policy({ policyTypes: ['Ingress'] }, 'deny');
  const fromApp = policy({ policyTypes: ['Ingress'], ingress: [{ from: [{ podSelector: {} }] }] }, 'same-namespace');
  const of = (pods: readonly Pod[]): PolicyView =>
    viewOf({ policies: [deny, fromApp], pods, namespaceLabels: {} }, podCidrs.node1);

  test('stay few with a thousand pods, and pods with the same policies share a chain', () => {
    const { chains } = rulesOfNode(of(many), 'node1');
    expect(chains.filter(({ name }) => name.startsWith('KUBE-NP-IN-'))).toHaveLength(1);
    const longest = Math.max(...chains.map(({ rules }) => rules.length));
    expect(longest).toBeLessThan(70);
  });

  test('exist only for pods of this node', () => {
    const { chains } = rulesOfNode(of(many.filter((one) => one.spec?.nodeName === 'node2')), 'node1');
    expect(chains.map(({ name }) => name)).toEqual(['KUBE-NETWORK-POLICY']);
  });

  test('have names that are short enough for the kernel', () => {
    const { chains } = rulesOfNode(
      { ...of([]), pods: [{ ...toPolicyPod(pod({}), 4)!, address: addressToNumber('255.255.255.254') }] },
      'node1',
    );
    for (const { name } of chains) expect(name.length).toBeLessThanOrEqual(28);
  });

  test('restrict egress without policyTypes only when there are rules for it', () => {
    const view = of([pod({})]);
    const sets = (spec: NetworkPolicy['spec']): string[] =>
      rulesOfNode({ ...view, policies: [policy(spec)] }, 'node1')
        .chains.map(({ name }) => /^KUBE-NP-(IN|OUT)-/.exec(name)?.[1] ?? '')
        .filter(Boolean);
    expect(sets({})).toEqual(['IN']);
    expect(sets({ egress: [{}] })).toEqual(['IN', 'OUT']);
  });

  test('ignore pods on the host network', () => {
    const { chains } = rulesOfNode(of([pod({ hostNetwork: true })]), 'node1');
    expect(chains).toHaveLength(1);
  });
});
