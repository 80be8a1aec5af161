import { BlockList } from 'node:net';
import type { LabelSelector } from '@wherry/apimachinery';
import type { NetworkPolicy, NetworkPolicyPeer, NetworkPolicyPort } from '@wherry/api';

export interface Party {
  /** Undefined if the party is not a pod. */
  pod?: { namespace: string; labels: Record<string, string> };
  address: string;
  /** The named ports. */
  ports: Record<string, { protocol: string; port: number }>;
}
export type Namespaces = Record<string, Record<string, string>>;

interface Attempt {
  from: Party;
  to: Party;
  protocol: 'TCP' | 'UDP';
  port: number;
}

/**
 * Decides about one connection as the documentation of NetworkPolicy defines: the policies of the sender and of the
 * receiver must allow it. If no policy selects a pod in a direction, all is allowed. Otherwise, one rule must match.
 */
export function isLetThrough(policies: readonly NetworkPolicy[], namespaces: Namespaces, attempt: Attempt): boolean {
  if (attempt.from === attempt.to) return true;
  return (['Egress', 'Ingress'] as const).every((direction) => {
    const [subject, other] = direction === 'Egress' ? [attempt.from, attempt.to] : [attempt.to, attempt.from];
    if (subject.pod === undefined) return true;
    const { namespace, labels } = subject.pod;
    const binding = policies.filter(
      ({ metadata, spec }) =>
        metadata.namespace === namespace &&
        fits(spec.podSelector ?? {}, labels) &&
        (spec.policyTypes ?? directionsOf(spec)).includes(direction),
    );
    const rules = binding.flatMap(({ spec }) =>
      direction === 'Egress'
        ? (spec.egress ?? []).map((rule) => ({ peers: rule.to, ports: rule.ports }))
        : (spec.ingress ?? []).map((rule) => ({ peers: rule.from, ports: rule.ports })),
    );
    const fitting = ({ peers = [], ports = [] }: (typeof rules)[number]): boolean =>
      (peers.length === 0 || peers.some((peer) => isMeant(peer, other, namespace, namespaces))) &&
      (ports.length === 0 || ports.some((port) => isPort(port, attempt)));
    return binding.length === 0 || rules.some(fitting);
  });
}

function directionsOf({ egress }: NetworkPolicy['spec']): string[] {
  return egress === undefined || egress.length === 0 ? ['Ingress'] : ['Ingress', 'Egress'];
}

function isMeant(peer: NetworkPolicyPeer, party: Party, own: string, namespaces: Namespaces): boolean {
  const { ipBlock, namespaceSelector, podSelector } = peer;
  if (ipBlock !== undefined)
    return (
      isWithin(ipBlock.cidr, party.address) && !(ipBlock.except ?? []).some((cidr) => isWithin(cidr, party.address))
    );
  if (party.pod === undefined) return false;
  const { namespace, labels } = party.pod;
  const there =
    namespaceSelector === undefined ? namespace === own : fits(namespaceSelector, namespaces[namespace] ?? {});
  return there && fits(podSelector ?? {}, labels);
}

function isPort({ protocol = 'TCP', port, endPort }: NetworkPolicyPort, attempt: Attempt): boolean {
  if (protocol !== attempt.protocol) return false;
  if (port === undefined) return true;
  if (typeof port === 'number') return attempt.port >= port && attempt.port <= (endPort ?? port);
  const named = attempt.to.ports[port];
  return named?.protocol === protocol && named.port === attempt.port;
}

function fits({ matchLabels = {}, matchExpressions = [] }: LabelSelector, labels: Record<string, string>): boolean {
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every(({ key, operator, values = [] }) => {
      const value = labels[key];
      if (operator === 'Exists') return value !== undefined;
      if (operator === 'DoesNotExist') return value === undefined;
      const listed = value !== undefined && values.includes(value);
      return operator === 'In' ? listed : !listed;
    })
  );
}

function isWithin(cidr: string, address: string): boolean {
  const [base, bits] = cidr.split('/') as [string, string];
  const block = new BlockList();
  block.addSubnet(base, Number(bits), 'ipv4');
  return block.check(address, 'ipv4');
}
