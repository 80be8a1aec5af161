import { renderRule, type RuleSet } from '@wherry/node-iptables/rules';
import { createModelBuilder, type IpFamily, type ProxyConfig, type ServiceView } from '@wherry/service-rules';
import { proxyRules } from '@wherry/service-rules/iptables';

/** The rules of a Service in all chains of one kind. */
export interface RuleSection {
  readonly title: string;
  readonly text: string;
  /** The rules, as `iptables-save` names them: `-A CHAIN ...`. */
  readonly lines: readonly string[];
}

/** The code that makes the rules. */
export const sources = {
  ports: { source: 'packages/service-rules/src/iptables/port-rules.ts' },
  balancer: { source: 'packages/service-rules/src/iptables/balancer.ts' },
} as const;

/** The kinds of chains, in the order in which a packet passes them. The start of a key is enough for a match. */
const explanations: readonly { readonly key: string; readonly text: string }[] = [
  {
    key: 'nat KUBE-SERVICES',
    text: 'Each new connection starts here. These rules recognize the addresses and ports of the Service.',
  },
  { key: 'nat KUBE-NODEPORTS', text: 'Recognizes the NodePort, at every address of the node.' },
  { key: 'nat KUBE-FW-', text: 'Lets only the clients in loadBalancerSourceRanges pass.' },
  {
    key: 'nat KUBE-EXT-',
    text: 'Handles connections from outside. Masquerading makes the answer return through this node.',
  },
  {
    key: 'nat KUBE-SVC-',
    text: 'Picks an endpoint at random. Each rule takes its share of the connections that the rules before it have left.',
  },
  { key: 'nat KUBE-SVL-', text: 'Picks one of the endpoints on this node, because a traffic policy is Local.' },
  {
    key: 'nat KUBE-SEP-',
    text: 'Each endpoint has a chain. DNAT replaces the address of the Service with that of the pod. The other rule is for a pod that reaches itself.',
  },
  {
    key: 'filter KUBE-SERVICES',
    text: 'A port has no usable endpoint. REJECT refuses connections to it at once, and DROP lets them time out.',
  },
  {
    key: 'filter KUBE-EXTERNAL-SERVICES',
    text: 'Stops connections from outside, because a port has no usable endpoint.',
  },
  {
    key: 'filter KUBE-PROXY-FIREWALL',
    text: 'Stops clients and ports that the address of the load balancer does not serve.',
  },
];

/** Runs kube-proxy's code on one Service, with the default flags. Leaves out the rules that every node has. */
export function ruleSectionsOf(view: ServiceView, family: IpFamily, nodeName: string): RuleSection[] {
  const config: ProxyConfig = {
    family,
    nodeName,
    masqueradeAll: false,
    masqueradeMark: 0x4000,
    localhostNodePorts: family === 4,
  };
  const linesFor = (views: readonly ServiceView[]) => linesOf(proxyRules(createModelBuilder(config)(views)));
  const shared = new Set(linesFor([]).map(({ line }) => line));
  const own = linesFor([view]).filter(({ line }) => !shared.has(line));
  const keyOf = ({ chain }: Line): string => explanations.find(({ key }) => chain.startsWith(key))?.key ?? chain;
  const rankOf = (key: string): number => explanations.findIndex((one) => one.key === key);
  return [...Map.groupBy(own, keyOf)]
    .sort(([a], [b]) => rankOf(a) - rankOf(b))
    .map(([key, lines]) => {
      const [table, name = ''] = key.split(' ');
      const title = `${name.replace(/-$/, '-…')} (table ${table})`;
      return { title, text: explanations[rankOf(key)]?.text ?? '', lines: lines.map(({ line }) => line) };
    });
}

interface Line {
  /** The table and the chain, such as `nat KUBE-SERVICES`. */
  readonly chain: string;
  readonly line: string;
}

function linesOf(rules: RuleSet): Line[] {
  return Object.entries(rules).flatMap(([table, desired]) =>
    (desired?.chains ?? []).flatMap(({ name, rules: inChain }) =>
      inChain.map((rule) => ({ chain: `${table} ${name}`, line: `-A ${name} ${renderRule(rule)}` })),
    ),
  );
}
