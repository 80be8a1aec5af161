import type { NetworkPolicy } from '@wherry/api';

type Spec = NetworkPolicy['spec'];

/** Returns the address of the pod `<namespace>/<name>`, or of the machine outside of the cluster for `outside`. */
export type AddressOf = (peer: string) => string;
export interface PolicyCase {
  name: string;
  policies(addressOf: AddressOf): NetworkPolicy[];
}

/**
 * Policies in the namespaces x, y and z, which have the label ns. Their pods a, b and c have the label pod, and pod a
 * also tier=front. The named port web is 80, and 81 in pods b.
 */
export const policyCases: readonly PolicyCase[] = [
  one('all ingress to a namespace is denied', {}),
  one('all egress from a namespace is denied', { policyTypes: ['Egress'] }, 'y'),
  one('all ingress and egress of a namespace are denied', { policyTypes: ['Ingress', 'Egress'] }, 'z'),
  one('all ingress to a single pod is denied', { podSelector: pod('b') }),
  one('only traffic within a namespace is allowed', {
    policyTypes: ['Ingress', 'Egress'],
    ingress: [{ from: [{ podSelector: {} }] }],
    egress: [{ to: [{ podSelector: {} }] }],
  }),
  one('ingress is allowed from one pod of the same namespace', { ingress: [{ from: [{ podSelector: pod('c') }] }] }),
  one('ingress is allowed from another namespace, but not from the same one', {
    ingress: [{ from: [{ namespaceSelector: ns('z') }] }],
  }),
  one('ingress is allowed from all pods of all namespaces', { ingress: [{ from: [{ namespaceSelector: {} }] }] }, 'y', {
    policyTypes: ['Egress'],
    egress: [{ to: [{ namespaceSelector: ns('x') }] }],
  }),
  one('ingress is allowed from one pod of another namespace', {
    ingress: [{ from: [{ namespaceSelector: ns('y'), podSelector: pod('a') }] }],
  }),
  one('ingress is allowed from a pod of the same namespace and from all pods of another one', {
    ingress: [{ from: [{ podSelector: pod('a') }, { namespaceSelector: ns('y') }] }],
  }),
  one('expressions select the restricted pods and the allowed peers', {
    podSelector: { matchExpressions: [{ key: 'tier', operator: 'DoesNotExist' }] },
    ingress: [
      {
        from: [
          {
            namespaceSelector: { matchExpressions: [{ key: 'ns', operator: 'NotIn', values: ['z'] }] },
            podSelector: { matchExpressions: [{ key: 'tier', operator: 'Exists' }] },
          },
        ],
      },
    ],
  }),
  addressed('ingress is allowed from a block of addresses except one', (addressOf) => ({
    ingress: [{ from: [{ ipBlock: { cidr: '10.244.0.0/16', except: [`${addressOf('y/a')}/32`] } }] }],
  })),
  addressed('egress is allowed to two addresses, one of them outside', (addressOf) => ({
    policyTypes: ['Egress'],
    egress: [{ to: [addressOf('outside'), addressOf('y/b')].map((ip) => ({ ipBlock: { cidr: `${ip}/32` } })) }],
  })),
  addressed('egress is allowed to all addresses except the one outside', (addressOf) => ({
    policyTypes: ['Egress'],
    egress: [{ to: [{ ipBlock: { cidr: '0.0.0.0/0', except: [`${addressOf('outside')}/32`] } }] }],
  })),
  one('ingress is allowed to one port', { ingress: [{ ports: [{ port: 81 }] }] }),
  one('ingress is allowed from one namespace to a range of ports', {
    ingress: [{ from: [{ namespaceSelector: ns('y') }], ports: [{ port: 70, endPort: 80 }] }],
  }),
  one('ingress is allowed by UDP', { ingress: [{ ports: [{ protocol: 'UDP' }] }] }, 'z'),
  one('ingress is allowed to a named port', { ingress: [{ ports: [{ port: 'web' }] }] }),
  one('egress is allowed to a named port, which has different numbers', {
    policyTypes: ['Egress'],
    egress: [{ ports: [{ port: 'web' }] }],
  }),
  {
    name: 'several policies allow what any of them allows',
    policies: () => [
      policy('x', 'closed', { policyTypes: ['Ingress', 'Egress'] }),
      policy('x', 'into-a', { podSelector: pod('a'), ingress: [{ from: [{ podSelector: pod('b') }] }] }),
      policy('x', 'from-b', { podSelector: pod('b'), policyTypes: ['Egress'], egress: [{}] }),
      policy('x', 'more-into-a', {
        podSelector: pod('a'),
        ingress: [{ from: [{ namespaceSelector: ns('z') }], ports: [{ port: 80 }] }],
      }),
    ],
  },
  {
    name: 'traffic needs to be allowed by the policies of both pods',
    policies: () => [
      policy('x', 'out', { policyTypes: ['Egress'], egress: [{ to: [{ namespaceSelector: ns('y') }] }] }),
      policy('y', 'in', { ingress: [{ from: [{ namespaceSelector: ns('x'), podSelector: pod('a') }] }] }),
      policy('z', 'front', { podSelector: { matchLabels: { tier: 'front' } } }),
    ],
  },
];

function one(name: string, spec: Partial<Spec>, of = 'x', also?: Partial<Spec>): PolicyCase {
  const policies = [policy(of, 'one', spec), ...(also === undefined ? [] : [policy(of, 'two', also)])];
  return { name, policies: () => policies };
}

function addressed(name: string, spec: (addressOf: AddressOf) => Partial<Spec>): PolicyCase {
  return { name, policies: (addressOf) => [policy('x', 'one', spec(addressOf))] };
}

function policy(namespace: string, name: string, spec: Partial<Spec>): NetworkPolicy {
  return { metadata: { namespace, name }, spec: { podSelector: {}, policyTypes: ['Ingress'], ...spec } };
}

function pod(name: string): Spec['podSelector'] {
  return { matchLabels: { pod: name } };
}

function ns(name: string): Spec['podSelector'] {
  return { matchLabels: { ns: name } };
}
