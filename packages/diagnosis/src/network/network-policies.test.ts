import { expect, test } from 'vitest';
import { examine, explainConnection, type Snapshot } from '../index.ts';

interface Scenario {
  /** The spec of a policy for all pods. */
  readonly policy: object;
  /** Fields in the specs of the two pods. */
  readonly client?: object;
  readonly server?: object;
  readonly ipFamilies?: readonly string[];
  readonly clientAddresses?: readonly string[];
}

function object(kind: string, name: string, fields: object) {
  return { kind, metadata: { name, namespace: 'shop', uid: `${kind}-${name}`, labels: { app: name } }, ...fields };
}

function pod(name: string, addresses: readonly string[], spec: object = {}) {
  return object('Pod', name, {
    spec: { nodeName: 'node-0', containers: [{ name: 'app', env: [{ name: 'API', value: 'http://web' }] }], ...spec },
    status: {
      podIP: addresses[0],
      podIPs: addresses.map((ip) => ({ ip })),
      conditions: [{ type: 'Ready', status: 'True' }],
      containerStatuses: [{ name: 'app', ready: true, state: { running: {} } }],
    },
  });
}

function snapshotOf(scenario: Scenario): Snapshot {
  const { policy, client, server, ipFamilies = ['IPv4'], clientAddresses = ['10.0.0.1', 'fd00::1'] } = scenario;
  const objects = [
    pod('client', clientAddresses, client),
    pod('web', ['10.0.0.2', 'fd00::2'], server),
    object('Service', 'web', { spec: { selector: { app: 'web' }, ports: [{ port: 80 }], ipFamilies } }),
    object('NetworkPolicy', 'guard', { spec: { podSelector: {}, ...policy } }),
  ];
  return { nowMs: 0, objects, lists: ['Pod/', 'Service/', 'NetworkPolicy/'], logs: {}, unreadable: [] };
}

const ask = (scenario: Scenario) =>
  explainConnection(snapshotOf(scenario), { from: { namespace: 'shop', name: 'client' }, to: 'web:80' });
const reasonsOf = (scenario: Scenario) => ask(scenario).findings.map(({ reason }) => reason);
const admits = (peer: object) => ({ policyTypes: ['Ingress'], ingress: [{ from: [peer] }] });
const ipv4 = { ipBlock: { cidr: '10.0.0.0/24' } };
const ipv6 = { ipBlock: { cidr: 'fd00::/64' } };
const dns = { ports: [{ port: 53, protocol: 'UDP' }] };

test('a hostNetwork client reaches the pods of its own node, but not those of another', () => {
  const policy = admits({ podSelector: {} });
  expect(reasonsOf({ policy, client: { hostNetwork: true } })).toEqual([]);
  expect(reasonsOf({ policy, client: { hostNetwork: true, nodeName: 'node-1' } })).toEqual(['IngressBlocked']);
});

test('a pod reaches a hostNetwork server on its own node, but not on another', () => {
  const policy = { policyTypes: ['Egress'], egress: [dns] };
  expect(reasonsOf({ policy, server: { hostNetwork: true } })).toEqual([]);
  expect(reasonsOf({ policy, server: { hostNetwork: true, nodeName: 'node-1' } })).toEqual(['EgressBlocked']);
});

test.for([
  { peer: ipv6, family: 'IPv6', reasons: [] },
  { peer: ipv4, family: 'IPv6', reasons: ['IngressBlocked'] },
  { peer: ipv6, family: 'IPv4', reasons: ['IngressBlocked'] },
  { peer: ipv4, family: 'IPv4', reasons: [] },
])(
  'the ipBlock $peer.ipBlock.cidr is compared with the address for a Service of $family',
  ({ peer, family, reasons }) => {
    const scenario = { policy: admits(peer), ipFamilies: [family] };
    expect(reasonsOf(scenario)).toEqual(reasons);
    const aboutAddress = examine(snapshotOf(scenario)).notes.filter(({ cause }) => cause.includes('cannot reach web'));
    expect(aboutAddress.map(({ reason }) => reason)).toEqual(reasons);
  },
);

test('a dual-stack Service needs one family in which both egress and ingress are allowed', () => {
  const ipFamilies = ['IPv4', 'IPv6'];
  expect(ask({ policy: admits(ipv6), ipFamilies }).steps.at(-1)).toEqual({
    ok: true,
    text: 'NetworkPolicy guard allows the ingress to the pods of Service web over IPv6.',
  });
  const policy = { ...admits(ipv6), policyTypes: ['Ingress', 'Egress'], egress: [dns, { to: [ipv4] }] };
  expect(reasonsOf({ policy, ipFamilies })).toEqual(['IngressBlocked']);
});

test('a pod always reaches itself through its Service', () => {
  const snapshot = snapshotOf({ policy: { policyTypes: ['Ingress'] } });
  expect(explainConnection(snapshot, { from: { namespace: 'shop', name: 'web' }, to: 'web' }).allowed).toBe(true);
});

test('a client that has no address yet is judged by its labels', () => {
  const ofApp = (app: string) => admits({ podSelector: { matchLabels: { app } } });
  expect(reasonsOf({ policy: ofApp('client'), clientAddresses: [] })).toEqual([]);
  expect(reasonsOf({ policy: ofApp('web'), clientAddresses: [] })).toEqual(['IngressBlocked']);
});

test('egress to the pods of the own namespace does not include DNS', () => {
  const { findings } = ask({ policy: { policyTypes: ['Egress'], egress: [{ to: [{ podSelector: {} }] }] } });
  expect(findings).toMatchObject([{ cause: expect.stringContaining('guard blocks the egress to the DNS server') }]);
});
