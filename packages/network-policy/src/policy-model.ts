import type { NetworkPolicy } from '@wherry/api';
import {
  type AddressSet,
  type IpFamily,
  allAddresses,
  cidrAddresses,
  compareAddresses,
  hasAddress,
  toCidrs,
} from './address-set.ts';
import { compileSelector, PeerResolver } from './peer-resolver.ts';
import { mergePortRanges, parsePolicyPorts, type PolicyPorts, type PortRange } from './policy-ports.ts';
import type { PolicyPod, PolicyView } from './policy-view.ts';

/** The connections that the pods of this node may open and accept, without selectors and named ports. */
export interface PolicyModel {
  readonly family: IpFamily;
  /** If the cluster has no policy, nothing is restricted. */
  readonly hasPolicies: boolean;
  /** The addresses for pods of this node. Those that no pod in `pods` has are closed in both directions. */
  readonly podRange: AddressSet;
  /**
   * Only for IPv6: the interface that the pods share. Policies do not know link-local addresses, so traffic from and to
   * them is not forwarded there, except neighbour discovery.
   */
  readonly podBridge?: string | undefined;
  /** Sorted by address. For a short time, two pods can have the same address. */
  readonly pods: readonly LocalPod[];
}

/** A pod of this node. A direction is undefined if no policy restricts it. */
export interface LocalPod {
  readonly address: bigint;
  readonly ingress: PolicySet | undefined;
  readonly egress: PolicySet | undefined;
}

/** The policies of a pod in one direction. All pods with the same policies and named ports share the object. */
export interface PolicySet {
  /** Identifies the set among those of its direction. */
  readonly key: string;
  readonly namespace: string;
  readonly allowed: readonly AllowedTraffic[];
}

export interface AllowedTraffic {
  /** namespace/name of the policy. */
  readonly policy: string;
  /** The addresses at the other end of the connection; undefined for all. */
  readonly peerCidrs: readonly string[] | undefined;
  /** The destination ports, without overlaps; undefined for all traffic, including ICMP. */
  readonly ports: readonly PortRange[] | undefined;
}

export type Direction = 'Ingress' | 'Egress';

interface ModelOptions extends Pick<PolicyModel, 'family' | 'podBridge'> {
  readonly nodeName: string;
}

/** Computes the allowed connections of the pods of one node, in one family. */
export function policyModel(view: PolicyView, { nodeName, family, podBridge }: ModelOptions): PolicyModel {
  if (view.policies.length === 0) return { family, hasPolicies: false, podRange: [], pods: [] };
  const resolver = new PeerResolver(view, family);
  const sorted = view.policies.toSorted((a, b) => (titleOf(a) < titleOf(b) ? -1 : 1));
  const policiesOf = indexPolicies(sorted);
  const sets = { Ingress: new Map<string, PolicySet>(), Egress: new Map<string, PolicySet>() };
  const setOf = (pod: PolicyPod, direction: Direction): PolicySet | undefined => {
    const policies = policiesOf(pod, direction);
    if (policies.length === 0) return undefined;
    const key = `${policies.map(titleOf).join(' ')} ${direction === 'Ingress' ? namedPortsOf(policies, pod) : ''}`;
    if (!sets[direction].has(key)) {
      const allowed = policies.flatMap((policy) => allowedTraffic(policy, direction, pod, resolver));
      sets[direction].set(key, { key, namespace: pod.namespace, allowed });
    }
    return sets[direction].get(key);
  };
  return {
    family,
    hasPolicies: true,
    podBridge,
    podRange: ownPodRange(view, nodeName, family),
    pods: view.pods
      .filter((pod) => pod.node === nodeName)
      .toSorted((a, b) => compareAddresses(a.address, b.address) || (a.name < b.name ? -1 : 1))
      .map((pod) => ({ address: pod.address, ingress: setOf(pod, 'Ingress'), egress: setOf(pod, 'Egress') })),
  };
}

/** Returns a function that finds the policies which restrict a pod in one direction, in their given order. */
export function indexPolicies(
  policies: readonly NetworkPolicy[],
): (pod: PolicyPod, direction: Direction) => NetworkPolicy[] {
  const compiled = policies.map((policy) => ({ policy, selects: compileSelector(policy.spec.podSelector) }));
  const byNamespace = Map.groupBy(compiled, ({ policy }) => policy.metadata.namespace ?? '');
  return (pod, direction) =>
    (byNamespace.get(pod.namespace) ?? [])
      .filter(({ policy, selects }) => restricts(policy, direction) && selects(pod.labels))
      .map(({ policy }) => policy);
}

/** Returns no range if the addresses of pods show that an add-on, such as Calico, ignores the podCIDRs of nodes. */
function ownPodRange({ podCidr = '', pods }: PolicyView, nodeName: string, family: IpFamily): AddressSet {
  const range = cidrAddresses(podCidr, family) ?? [];
  return pods.every(({ node, address }) => (node === nodeName) === hasAddress(range, address)) ? range : [];
}

/** Resolves the rules of a policy for a pod that it selects. */
export function allowedTraffic(
  policy: NetworkPolicy,
  direction: Direction,
  pod: PolicyPod,
  resolver: PeerResolver,
): AllowedTraffic[] {
  const { ingress, egress } = policy.spec;
  const allowances =
    direction === 'Ingress'
      ? (ingress ?? []).flatMap(({ from, ports }) =>
          portsOfPod(parsePolicyPorts(ports), pod, resolver.addresses(from, pod.namespace)),
        )
      : (egress ?? []).flatMap(({ to, ports }) =>
          portsOfPeers(parsePolicyPorts(ports), resolver.addresses(to, pod.namespace), resolver),
        );
  return allowances.map(({ addresses, ports }) => ({
    policy: titleOf(policy),
    peerCidrs: addresses === allAddresses ? undefined : toCidrs(addresses, resolver.family),
    ports: ports && mergePortRanges(ports),
  }));
}

interface Allowance {
  readonly addresses: AddressSet;
  readonly ports: readonly PortRange[] | undefined;
}

/** Resolves named ports for ingress, where the pod itself defines the number of a named port. */
function portsOfPod(ports: PolicyPorts | undefined, pod: PolicyPod, addresses: AddressSet): Allowance[] {
  if (ports === undefined) return [{ addresses, ports }];
  const named = ports.named.flatMap(({ protocol, name }) => {
    const number = pod.ports.get(`${protocol}/${name}`);
    return number === undefined ? [] : [{ protocol, first: number, last: number }];
  });
  return [{ addresses, ports: [...ports.ranges, ...named] }];
}

/** Resolves named ports for egress, where each destination pod defines the number of a named port. */
function portsOfPeers(ports: PolicyPorts | undefined, addresses: AddressSet, resolver: PeerResolver): Allowance[] {
  if (ports === undefined) return [{ addresses, ports }];
  const named = ports.named.flatMap((port) =>
    [...resolver.byNamedPort(port, addresses)].map(([number, pods]) => ({
      addresses: pods,
      ports: [{ protocol: port.protocol, first: number, last: number }],
    })),
  );
  return [{ addresses, ports: ports.ranges }, ...named];
}

/**
 * Returns the pod's numbers for all named ports in these policies, as a part of the key of their set. Pods with different
 * numbers need different sets.
 */
function namedPortsOf(policies: readonly NetworkPolicy[], pod: PolicyPod): string {
  const keys = policies.flatMap((policy) =>
    (policy.spec.ingress ?? []).flatMap(({ ports }) =>
      (parsePolicyPorts(ports)?.named ?? []).map(({ protocol, name }) => `${protocol}/${name}`),
    ),
  );
  return [...new Set(keys)]
    .toSorted()
    .map((key) => `${key}=${pod.ports.get(key) ?? ''}`)
    .join(' ');
}

/**
 * Reports whether the policy restricts this direction. If policyTypes is empty (the apiserver normally sets it), the
 * policy restricts ingress, and egress only if it has egress rules.
 */
function restricts({ spec }: NetworkPolicy, type: Direction): boolean {
  if (spec.policyTypes !== undefined && spec.policyTypes.length > 0) return spec.policyTypes.includes(type);
  return type === 'Ingress' || (spec.egress ?? []).length > 0;
}

function titleOf({ metadata }: NetworkPolicy): string {
  return `${metadata.namespace ?? ''}/${metadata.name ?? ''}`;
}
