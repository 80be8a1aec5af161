import {
  fieldForbidden,
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  isPortName,
  isPortNumber,
} from '@wherry/apimachinery';
import { cidrContains, parseCidr } from '@wherry/basics/ip';
import type { IPBlock, NetworkPolicy, NetworkPolicyPeer, NetworkPolicyPort } from '../../types/networking.ts';
import { validateCidr } from '../ip.ts';
import { validateLabelSelector } from '../metadata.ts';
import { invalidWithMessages, type FieldErrors } from '../rules.ts';

export function* validateNetworkPolicy({ spec }: NetworkPolicy): FieldErrors {
  yield* validateLabelSelector(spec?.podSelector, 'spec.podSelector');
  for (const [index, rule] of (spec?.ingress ?? []).entries()) {
    yield* validateNetworkPolicyRule(rule.ports, rule.from, `spec.ingress[${index}]`, 'from');
  }
  for (const [index, rule] of (spec?.egress ?? []).entries()) {
    yield* validateNetworkPolicyRule(rule.ports, rule.to, `spec.egress[${index}]`, 'to');
  }
  const types = spec?.policyTypes ?? [];
  if (types.length > 2) yield fieldInvalid('spec.policyTypes', types, 'may not specify more than two policyTypes');
  else {
    for (const [index, type] of types.entries()) {
      if (type === 'Ingress' || type === 'Egress') continue;
      yield fieldNotSupported(`spec.policyTypes[${index}]`, type, ['Ingress', 'Egress']);
    }
  }
}

function* validateNetworkPolicyRule(
  ports: readonly NetworkPolicyPort[] | undefined,
  peers: readonly NetworkPolicyPeer[] | undefined,
  field: string,
  direction: 'from' | 'to',
): FieldErrors {
  for (const [index, item] of (ports ?? []).entries())
    yield* validateNetworkPolicyPort(item, `${field}.ports[${index}]`);
  for (const [index, item] of (peers ?? []).entries())
    yield* validateNetworkPolicyPeer(item, `${field}.${direction}[${index}]`);
}

function* validateNetworkPolicyPort({ protocol, port: value, endPort }: NetworkPolicyPort, field: string): FieldErrors {
  if (protocol !== undefined && !['TCP', 'UDP', 'SCTP'].includes(protocol)) {
    yield fieldNotSupported(`${field}.protocol`, protocol, ['TCP', 'UDP', 'SCTP']);
  }
  const end = `${field}.endPort`;
  if (value === undefined) {
    if (endPort !== undefined) yield fieldInvalid(end, endPort, 'may not be specified when `port` is not specified');
  } else if (typeof value === 'string') {
    if (endPort !== undefined) yield fieldInvalid(end, endPort, 'may not be specified when `port` is non-numeric');
    yield* invalidWithMessages(isPortName(value), value, `${field}.port`);
  } else {
    yield* invalidWithMessages(isPortNumber(value), value, `${field}.port`);
    if (endPort === undefined) return;
    if (endPort < value) yield fieldInvalid(end, endPort, 'must be greater than or equal to `port`');
    yield* invalidWithMessages(isPortNumber(endPort), endPort, end);
  }
}

function* validateNetworkPolicyPeer(
  { podSelector, namespaceSelector, ipBlock }: NetworkPolicyPeer,
  field: string,
): FieldErrors {
  yield* validateLabelSelector(podSelector, `${field}.podSelector`);
  yield* validateLabelSelector(namespaceSelector, `${field}.namespaceSelector`);
  if (ipBlock !== undefined) yield* validateIpBlock(ipBlock, `${field}.ipBlock`);
  const selects = podSelector !== undefined || namespaceSelector !== undefined;
  if (!selects && ipBlock === undefined) yield fieldRequired(field, 'must specify a peer');
  else if (selects && ipBlock !== undefined) {
    yield fieldForbidden(field, 'may not specify both ipBlock and another peer');
  }
}

function* validateIpBlock({ cidr, except = [] }: IPBlock, field: string): FieldErrors {
  if (cidr === '') {
    yield fieldRequired(`${field}.cidr`);
    return;
  }
  yield* validateCidr(cidr, `${field}.cidr`);
  const outer = parseCidr(cidr);
  if (outer === undefined) return;
  for (const [index, text] of except.entries()) {
    const path = `${field}.except[${index}]`;
    yield* validateCidr(text, path);
    const inner = parseCidr(text);
    if (inner !== undefined && !(cidrContains(outer, inner) && inner.prefix > outer.prefix)) {
      yield fieldInvalid(path, text, 'must be a strict subset of `cidr`');
    }
  }
}
