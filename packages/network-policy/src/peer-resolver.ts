import { type LabelSelector, labelSelectorRequirements, matchesLabelRequirements } from '@wherry/apimachinery';
import type { IPBlock, NetworkPolicyPeer } from '@wherry/api';
import {
  type AddressSet,
  type IpFamily,
  toAddressSet,
  cidrAddresses,
  intersection,
  allAddresses,
  union,
  difference,
} from './address-set.ts';
import type { PolicyPod, PolicyView } from './policy-view.ts';
import type { NamedPort } from './policy-ports.ts';

type Labels = Readonly<Record<string, string>>;
type Test = (labels: Labels | undefined) => boolean;

/**
 * Resolves the peers in NetworkPolicies to IP addresses. Results are cached, because many rules have the same peers.
 */
export class PeerResolver {
  readonly family: IpFamily;
  readonly #view: PolicyView;
  readonly #byNamespace: ReadonlyMap<string, readonly PolicyPod[]>;
  readonly #results = new Map<string, AddressSet>();
  #byPortName: ReadonlyMap<string, readonly PolicyPod[]> | undefined;

  constructor(view: PolicyView, family: IpFamily) {
    this.family = family;
    this.#view = view;
    this.#byNamespace = Map.groupBy(view.pods, (pod) => pod.namespace);
  }

  /**
   * Returns the addresses of the peers of a rule in a policy of `namespace`. Without peers, the rule matches all
   * addresses.
   */
  addresses(peers: readonly NetworkPolicyPeer[] | undefined, namespace: string): AddressSet {
    if (peers === undefined || peers.length === 0) return allAddresses;
    return union(peers.map((peer) => this.#peer(peer, namespace)));
  }

  /**
   * Finds the pods in `among` that have a port with this name, and groups their addresses by the number of the port.
   */
  byNamedPort(port: NamedPort, among: AddressSet): ReadonlyMap<number, AddressSet> {
    const key = `${port.protocol}/${port.name}`;
    this.#byPortName ??= groupByPortName(this.#view.pods);
    const byNumber = Map.groupBy(this.#byPortName.get(key) ?? [], (pod) => pod.ports.get(key) ?? 0);
    return new Map(
      [...byNumber]
        .toSorted(([a], [b]) => a - b)
        .map(([number, pods]) => [number, intersection(toAddressSet(pods.map((pod) => pod.address)), among)]),
    );
  }

  /** Returns the namespaces in which a peer of a policy in `namespace` selects pods. */
  namespacesOf(namespaceSelector: LabelSelector | undefined, namespace: string): string[] {
    if (namespaceSelector === undefined) return [namespace];
    const matches = compileSelector(namespaceSelector);
    return [...this.#view.namespaceLabels].filter(([, labels]) => matches(labels)).map(([name]) => name);
  }

  #peer(peer: NetworkPolicyPeer, namespace: string): AddressSet {
    if (peer.ipBlock !== undefined) return blockAddresses(peer.ipBlock, this.family);
    const scope = peer.namespaceSelector === undefined ? namespace : '';
    const key = JSON.stringify([scope, peer.namespaceSelector, peer.podSelector]);
    const known = this.#results.get(key);
    if (known !== undefined) return known;
    const result = this.#selected(peer, namespace);
    this.#results.set(key, result);
    return result;
  }

  #selected({ namespaceSelector, podSelector }: NetworkPolicyPeer, namespace: string): AddressSet {
    const namespaces = this.namespacesOf(namespaceSelector, namespace);
    // The apiserver rejects a peer without any selector. Here, it matches nothing.
    const isSelected =
      podSelector === undefined && namespaceSelector !== undefined ? () => true : compileSelector(podSelector);
    const pods = namespaces.flatMap((name) => this.#byNamespace.get(name) ?? []);
    return toAddressSet(pods.filter((pod) => isSelected(pod.labels)).map((pod) => pod.address));
  }
}

/**
 * Converts a label selector to a function. A missing or invalid selector matches nothing, and an empty one matches
 * everything.
 */
export function compileSelector(selector: LabelSelector | undefined): Test {
  const known = ['In', 'NotIn', 'Exists', 'DoesNotExist'];
  if (!(selector?.matchExpressions ?? []).every(({ operator }) => known.includes(operator))) return () => false;
  const requirements = labelSelectorRequirements(selector);
  return requirements === undefined ? () => false : (labels) => matchesLabelRequirements(requirements, labels);
}

/**
 * Returns the addresses of an ipBlock, or none if a part of it is invalid. If an invalid exception were ignored, the
 * rule would allow traffic that the policy forbids.
 */
function blockAddresses({ cidr, except = [] }: IPBlock, family: IpFamily): AddressSet {
  const block = cidrAddresses(cidr, family);
  const exceptions = except.map((text) => cidrAddresses(text, family));
  if (block === undefined || exceptions.includes(undefined)) return [];
  return difference(block, union(exceptions.filter((exception) => exception !== undefined)));
}

function groupByPortName(pods: readonly PolicyPod[]): Map<string, PolicyPod[]> {
  const groups = new Map<string, PolicyPod[]>();
  for (const pod of pods) {
    for (const key of pod.ports.keys()) {
      const group = groups.get(key);
      if (group === undefined) groups.set(key, [pod]);
      else group.push(pod);
    }
  }
  return groups;
}
