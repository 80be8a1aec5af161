import type { NetworkPolicy } from '@wherry/api';
import { type AddressPlan, addressPlans, podCidr } from '../../harness/network/addresses.ts';

/**
 * Policies that apply together, and a description of their effect. The namespaces x, y and z have the label ns, and
 * their pods a, b and c the label pod.
 */
interface PolicyExample {
  readonly name: string;
  readonly policies: readonly NetworkPolicy[];
}

type Spec = NetworkPolicy['spec'];

const both = ['Ingress', 'Egress'];
const pod = (name: string): Spec['podSelector'] => ({ matchLabels: { pod: name } });
const namespace = (name: string): Spec['podSelector'] => ({ matchLabels: { ns: name } });

/** Creates a policy, by default in namespace x. */
export function examplePolicy(spec: Spec, name = 'p', of = 'x'): NetworkPolicy {
  return { metadata: { namespace: of, name }, spec: { podSelector: {}, policyTypes: ['Ingress'], ...spec } };
}

function one(name: string, spec: Spec, of = 'x'): PolicyExample {
  return { name, policies: [examplePolicy(spec, 'p', of)] };
}

export const denyAll = examplePolicy({ policyTypes: both }, 'deny-all');

const forAllAddresses: readonly PolicyExample[] = [
  { name: 'nothing is restricted without a policy', policies: [] },
  one('all ingress to a namespace is denied', {}),
  one('all egress from a namespace is denied', { policyTypes: ['Egress'] }),
  { name: 'both directions are denied', policies: [denyAll] },
  {
    name: 'all ingress is denied except to one pod',
    policies: [examplePolicy({}, 'deny'), examplePolicy({ podSelector: pod('a'), ingress: [{}] }, 'allow')],
  },
  one('ingress is allowed from the same namespace', { ingress: [{ from: [{ podSelector: {} }] }] }),
  one('ingress is allowed from one pod of the same namespace', { ingress: [{ from: [{ podSelector: pod('b') }] }] }),
  one('ingress is allowed from another namespace', { ingress: [{ from: [{ namespaceSelector: namespace('y') }] }] }),
  one('ingress is allowed from all namespaces, but not from outside', {
    ingress: [{ from: [{ namespaceSelector: {} }] }],
  }),
  one('ingress is allowed from one pod of another namespace', {
    ingress: [{ from: [{ namespaceSelector: namespace('y'), podSelector: pod('c') }] }],
  }),
  one('ingress is allowed from a pod of the same namespace and from all pods of another one', {
    ingress: [{ from: [{ podSelector: pod('b') }, { namespaceSelector: namespace('z') }] }],
  }),
  one('expressions select the restricted pods and the allowed peers', {
    podSelector: { matchExpressions: [{ key: 'pod', operator: 'NotIn', values: ['c'] }] },
    ingress: [
      { from: [{ namespaceSelector: { matchExpressions: [{ key: 'ns', operator: 'In', values: ['x', 'z'] }] } }] },
    ],
  }),
  one('ingress is allowed to one port', { ingress: [{ ports: [{ port: 8080 }] }] }),
  one('ingress is allowed to a range of TCP ports and to a UDP port', {
    ingress: [
      {
        ports: [
          { port: 8070, endPort: 8080 },
          { protocol: 'UDP', port: 8081 },
        ],
      },
    ],
  }),
  one('ingress is allowed to a named port, which has a different number in each pod', {
    ingress: [{ ports: [{ port: 'web' }] }],
  }),
  one('egress is allowed to a named port', { policyTypes: ['Egress'], egress: [{ ports: [{ port: 'web' }] }] }),
  one('egress is allowed to one namespace, and by UDP to all', {
    policyTypes: ['Egress'],
    egress: [{ to: [{ namespaceSelector: namespace('z') }] }, { ports: [{ protocol: 'UDP' }] }],
  }),
  {
    name: 'several policies allow what any of them allows',
    policies: [
      denyAll,
      examplePolicy({ podSelector: pod('a'), ingress: [{ from: [{ podSelector: pod('b') }] }] }, 'in'),
      examplePolicy(
        { podSelector: pod('b'), policyTypes: ['Egress'], egress: [{ to: [{ podSelector: pod('a') }] }] },
        'out',
      ),
      examplePolicy(
        {
          podSelector: pod('a'),
          ingress: [{ from: [{ namespaceSelector: namespace('y') }], ports: [{ port: 8081 }] }],
        },
        'more',
      ),
    ],
  },
  {
    name: 'traffic needs to be allowed by the policies of both pods',
    policies: [
      examplePolicy({ policyTypes: ['Egress'], egress: [{ to: [{ namespaceSelector: namespace('y') }] }] }, 'out'),
      examplePolicy({ ingress: [{ from: [{ podSelector: pod('c') }] }] }, 'in', 'y'),
      examplePolicy(
        { podSelector: pod('b'), ingress: [{ from: [{ namespaceSelector: namespace('x') }] }] },
        'in-b',
        'y',
      ),
    ],
  },
];

export function policyExamples(plan: AddressPlan): PolicyExample[] {
  const otherFamily = addressPlans[plan.family === 4 ? 6 : 4].everything;
  const except = [podCidr(plan, 2), plan.around(plan.pod(1, 13), 0)];
  return [
    ...forAllAddresses,
    one('ingress is allowed from a block of addresses with exceptions', {
      ingress: [{ from: [{ ipBlock: { cidr: plan.clusterCidr, except } }] }],
    }),
    one('egress is allowed to a block of addresses', {
      policyTypes: ['Egress'],
      egress: [{ to: [{ ipBlock: { cidr: plan.around(plan.pod(1, 12), 2) } }] }],
    }),
    {
      name: 'rules that cannot match allow nothing',
      policies: [
        examplePolicy({ ingress: [{ ports: [{ port: 'nobody-has-it' }] }] }, 'impossible'),
        examplePolicy(
          { podSelector: pod('c'), ingress: [{ from: [{ ipBlock: { cidr: otherFamily } }] }] },
          'other-family',
          'y',
        ),
      ],
    },
  ];
}
