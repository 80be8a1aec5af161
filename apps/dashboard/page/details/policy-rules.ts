import type { NetworkPolicy } from '@wherry/api';
import { formatLabelSelector, type LabelSelector } from '@wherry/apimachinery';
import type { KubeObject } from '../client/resource.ts';

type Spec = NonNullable<NetworkPolicy['spec']>;
type Rule = NonNullable<Spec['ingress']>[number];
type Peer = NonNullable<Rule['from']>[number];

/** Describes the rules of a NetworkPolicy. Its empty fields have meanings that are easy to confuse. */
export function policyRules(policy: KubeObject): { title: string; columns: string[]; rows: string[][] }[] {
  const { policyTypes = [], ingress = [], egress = [] } = (policy['spec'] ?? {}) as Spec;
  return policyTypes.map((type) => {
    const isIngress = type === 'Ingress';
    const rows = isIngress
      ? ingress.map(({ from, ports }) => rowOf(from, ports))
      : egress.map(({ to, ports }) => rowOf(to, ports));
    return {
      title: `Allowed ${type.toLowerCase()}`,
      columns: [isIngress ? 'From' : 'To', 'Ports'],
      rows: rows.length === 0 ? [['nothing', 'none']] : rows,
    };
  });
}

function rowOf(peers: readonly Peer[] = [], ports: Rule['ports'] = []): string[] {
  const texts = ports.map(
    ({ port = 'all', endPort, protocol = 'TCP' }) => `${port}${endPort === undefined ? '' : `-${endPort}`}/${protocol}`,
  );
  return [peers.map(describePeer).join('\n') || 'anywhere', texts.join(', ') || 'all'];
}

function describePeer({ ipBlock, podSelector, namespaceSelector }: Peer): string {
  if (ipBlock !== undefined) return [ipBlock.cidr, ...(ipBlock.except ?? [])].join(' except ');
  const place = namespaceSelector === undefined ? 'this namespace' : selected('namespaces', namespaceSelector);
  return `${selected('pods', podSelector)} in ${place}`;
}

function selected(objects: string, selector: LabelSelector | undefined): string {
  const text = formatLabelSelector(selector);
  return text === '<none>' ? `all ${objects}` : `${objects} with ${text}`;
}
