import type { CertificateSigningRequest, Node } from '@wherry/api';
import type { CertificateRequest } from '@wherry/pki/certificate-request';
import { expect, test } from 'vitest';
import { reconcileApproval } from './approve.ts';
import { kubeletServingRefusal, type KubeletServingFacts } from './kubelet-serving.ts';

const node = (name: string, addresses: string[], labels: Record<string, string> = {}): Node => ({
  metadata: { name, labels },
  spec: {},
  status: {
    addresses: [{ type: 'Hostname', address: name }, ...addresses.map((address) => ({ type: 'InternalIP', address }))],
  },
});

interface Given {
  readonly request?: Partial<CertificateRequest>;
  readonly spec?: Partial<CertificateSigningRequest['spec']>;
  readonly node?: Node | undefined;
  readonly others?: readonly Node[];
  readonly apiservers?: readonly string[];
}

function refusal(given: Given = {}): string | undefined {
  const own = 'node' in given ? given.node : node('n1', ['192.0.2.1', '2001:db8::1']);
  const facts: KubeletServingFacts = {
    csr: {
      metadata: { name: 'csr' },
      spec: {
        signerName: 'kubernetes.io/kubelet-serving',
        request: '',
        username: 'system:node:n1',
        groups: ['system:nodes', 'system:authenticated'],
        usages: ['digital signature', 'server auth'],
        ...given.spec,
      },
    },
    request: {
      commonName: 'system:node:n1',
      organizations: ['system:nodes'],
      dnsNames: ['n1'],
      ipAddresses: ['192.0.2.1'],
      emailAddresses: [],
      uris: [],
      ...given.request,
    },
    node: own,
    others: [...(own === undefined ? [] : [own]), ...(given.others ?? [node('n2', ['192.0.2.2'])])],
    apiservers: new Set(given.apiservers ?? ['10.96.0.1', '192.0.2.9', 'lb.test']),
  };
  return kubeletServingRefusal(facts);
}

test('a request for the node’s own name and addresses is accepted', () => {
  expect(refusal()).toBeUndefined();
  expect(refusal({ request: { ipAddresses: ['192.0.2.1', '2001:DB8:0:0::1'], dnsNames: [] } })).toBeUndefined();
  expect(refusal({ spec: { usages: ['key encipherment', 'digital signature', 'server auth'] } })).toBeUndefined();
  expect(refusal({ spec: { expirationSeconds: 365 * 86_400 } })).toBeUndefined();
  const qualified = node('n1', ['n1.example.test']);
  expect(
    refusal({ node: qualified, request: { dnsNames: ['n1', 'N1.example.test'], ipAddresses: [] } }),
  ).toBeUndefined();
});

test('a request is refused if the requesting user is not the named node', () => {
  expect(refusal({ request: { commonName: 'system:node:n2' } })).toContain(
    'is not the requesting user, system:node:n1',
  );
  expect(refusal({ spec: { username: 'system:node:n2' } })).toContain('is not the requesting user, system:node:n2');
  expect(refusal({ request: { commonName: 'n1' } })).toBe('subject common name does not begin with system:node:');
  expect(refusal({ spec: { username: 'jane' } })).toContain('is not the requesting user, jane');
  expect(refusal({ spec: { groups: ['system:bootstrappers'] } })).toBe('requesting user is not in group system:nodes');
  expect(refusal({ spec: { groups: undefined } })).toBe('requesting user is not in group system:nodes');
  for (const organizations of [[], ['system:masters'], ['system:nodes', 'system:masters']])
    expect(refusal({ request: { organizations } })).toBe('subject organization is not system:nodes');
  expect(refusal({ node: undefined })).toBe('node "n1" is not registered');
});

test('a request is refused for other usages, for emails and URIs, and for more than a year', () => {
  const usages: string[][] = [
    ['digital signature', 'client auth'],
    ['digital signature', 'server auth', 'client auth'],
    ['server auth'],
    ['cert sign', 'digital signature', 'server auth'],
    ['any', 'digital signature', 'server auth'],
    [],
  ];
  for (const some of usages)
    expect(refusal({ spec: { usages: some } })).toBe(
      'usages did not match [digital signature key encipherment server auth]',
    );
  expect(refusal({ request: { emailAddresses: ['a@b'] } })).toBe('Email subjectAltNames are not allowed');
  expect(refusal({ request: { uris: ['spiffe://x'] } })).toBe('URI subjectAltNames are not allowed');
  expect(refusal({ request: { dnsNames: [], ipAddresses: [] } })).toContain('at least one DNS or IP');
  expect(refusal({ spec: { expirationSeconds: 367 * 86_400 } })).toBe('expirationSeconds is more than a year');
});

test('a request is refused for an address that is not in the node’s status, or that another node has', () => {
  expect(refusal({ request: { ipAddresses: ['192.0.2.2'] } })).toBe(
    'subjectAltName "192.0.2.2" is not among the addresses of node "n1"',
  );
  expect(refusal({ request: { dnsNames: ['n1', 'n2'] } })).toContain('"n2" is not among the addresses');
  expect(refusal({ request: { ipAddresses: ['192.0.2.1', '192.0.2.2'] } })).toContain('"192.0.2.2" is not among');
  const thief = node('n1', ['192.0.2.1', '192.0.2.2', '2001:db8:0::2']);
  const theirs = { others: [node('n2', ['192.0.2.2', '2001:0db8::2'])] };
  for (const address of ['192.0.2.2', '2001:db8::2', '2001:DB8:0:0:0:0:0:2'])
    expect(refusal({ node: thief, ...theirs, request: { ipAddresses: [address] } })).toContain(
      'is also an address of another node',
    );
  // A node may use its name before its status has any addresses.
  const early: Node = { metadata: { name: 'n1.x' }, spec: {} };
  const named = node('n1', ['n1.x']);
  expect(refusal({ node: named, others: [early], request: { dnsNames: ['n1.x'] } })).toContain('another node');
  expect(refusal({ node: { metadata: { name: 'n1' }, spec: {} }, request: { dnsNames: [] } })).toContain('not among');
});

test('a worker cannot get a certificate for a name or address of the apiserver', () => {
  const liar = (...addresses: string[]): Node => node('n1', addresses);
  for (const address of ['10.96.0.1', '192.0.2.9'])
    expect(refusal({ node: liar(address), request: { dnsNames: [], ipAddresses: [address] } })).toContain(
      'is an address of the apiserver',
    );
  const dns = ['lb.test', 'kubernetes', 'kubernetes.default', 'kubernetes.default.svc', 'web.shop.svc.cluster.local'];
  for (const name of [...dns, 'localhost', 'LB.test.', '*.test', 'Kubernetes'])
    expect(refusal({ node: liar(name), request: { dnsNames: [name], ipAddresses: [] } }), name).toBeDefined();
  for (const address of [
    '127.0.0.1',
    '0.0.0.0',
    '169.254.169.254',
    '224.0.0.1',
    '255.255.255.255',
    '::1',
    '::',
    'fe80::1',
  ])
    expect(refusal({ node: liar(address), request: { dnsNames: [], ipAddresses: [address] } })).toContain(
      'is reserved',
    );
  // Go's clients treat these addresses as 10.96.0.1.
  for (const address of ['::ffff:10.96.0.1', '::ffff:a60:1', '0:0:0:0:0:FFFF:10.96.0.1'])
    expect(refusal({ node: liar(address), request: { dnsNames: [], ipAddresses: [address] } })).toContain(
      'is reserved',
    );
  // The name of a node alone is not sufficient, because nodes choose their names.
  const impostor: Node = node('lb.test', []);
  const asks = { username: 'system:node:lb.test' };
  const request = { commonName: 'system:node:lb.test', dnsNames: ['lb.test'], ipAddresses: [] };
  expect(refusal({ node: impostor, spec: asks, request })).toBe(
    'subjectAltName "lb.test" is an address of the apiserver',
  );
  for (const name of ['kubernetes', 'kubernetes.default', 'a.b.svc', 'localhost']) {
    const called = { commonName: `system:node:${name}`, dnsNames: [name], ipAddresses: [] };
    const spec = { username: `system:node:${name}` };
    expect(refusal({ node: node(name, []), spec, request: called }), name).toContain('is reserved');
  }
});

test('only a node with the control plane label may share its address with the apiserver', () => {
  const labels = { 'node-role.kubernetes.io/control-plane': '' };
  const request = { ipAddresses: ['192.0.2.9'] };
  expect(refusal({ node: node('n1', ['192.0.2.9'], labels), request })).toBeUndefined();
  expect(refusal({ node: node('n1', ['192.0.2.9']), request })).toContain('is an address of the apiserver');
});

test('a DNS name in a node’s status is refused unless it starts with the node’s name', () => {
  const own = node('n1', ['www.example.test', 'n10.example.test']);
  for (const name of ['www.example.test', 'n10.example.test'])
    expect(refusal({ node: own, request: { dnsNames: [name], ipAddresses: [] } })).toBe(
      `DNS subjectAltName "${name}" is not the name of node "n1"`,
    );
});

test('a new control plane has ten minutes to get its label before its request causes a warning', () => {
  const creationTimestamp = '2026-01-01T00:00:00Z';
  const csr = { metadata: { name: 'csr', creationTimestamp }, spec: { signerName: '', request: '' } };
  const planAfter = (minutes: number, lacksLabel: boolean) =>
    reconcileApproval(
      { csr, message: undefined, refusal: 'refused', lacksLabel },
      Date.parse(creationTimestamp) + minutes * 60_000,
    );
  expect(planAfter(1, true)).toEqual({ requeueAfterMs: 540_000 });
  expect(planAfter(10, true).events).toMatchObject([{ reason: 'NotAutoApproved' }]);
  expect(planAfter(0, false).events).toMatchObject([{ reason: 'NotAutoApproved' }]);
});

test.for(['n1..', 'n1.x, DNS:localhost', 'n1.x/y'])('the malformed DNS name %j is refused', (name) => {
  expect(refusal({ node: node('n1', [name]), request: { dnsNames: [name], ipAddresses: [] } })).toContain(
    'is malformed',
  );
});
