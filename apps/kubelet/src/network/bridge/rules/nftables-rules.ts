import { podNetworkNames } from '../pod-network-names.ts';
import type { PodRule, PodRules } from './pod-rules.ts';

/** The priorities mangle, dstnat + 10 and srcnat + 10. kube-proxy has dstnat and srcnat, so Services come first. */
const priorities = { guards: -150, hostPorts: -90, postrouting: 110 } as const;

/**
 * Returns the commands that replace the table of one family. It has no chain for forwarded packets, because accepting a
 * packet in one table does not keep another from dropping it.
 */
export function nftablesCommands({ family, localhost, leaving, hostPorts, postrouting }: PodRules): string[] {
  const table = podNetworkNames.nftablesTables[family];
  const render = (rules: readonly PodRule[]): string[] => rules.map((rule) => renderRule(family, rule));
  const guard = (name: string, hook: string, rules: readonly PodRule[]): string[] =>
    rules.length === 0 ? [] : chain(name, [`type filter hook ${hook} priority ${priorities.guards}`, ...render(rules)]);
  const toHostPorts = (hook: string): string[] =>
    chain(hook, [`type nat hook ${hook} priority ${priorities.hostPorts}`, 'fib daddr type local jump host-ports']);
  return [
    `add table ${table}`,
    `delete table ${table}`,
    `table ${table} {`,
    ...guard('localhost', 'prerouting', localhost),
    ...guard('leaving', 'postrouting', leaving),
    ...chain('host-ports', render(hostPorts)),
    ...toHostPorts('prerouting'),
    ...toHostPorts('output'),
    ...chain('postrouting', [`type nat hook postrouting priority ${priorities.postrouting}`, ...render(postrouting)]),
    '}',
  ];
}

function chain(name: string, lines: readonly string[]): string[] {
  return [`chain ${name} {`, ...lines.map((line) => `${line};`), '}'];
}

function renderRule(family: 4 | 6, { input, output, from, notFrom, to, notTo, port, action }: PodRule): string {
  const ip = family === 4 ? 'ip' : 'ip6';
  return [
    input && `iifname "${input}"`,
    output && `oifname "${output}"`,
    from && `${ip} saddr ${from}`,
    notFrom && `${ip} saddr != ${notFrom}`,
    to && `${ip} daddr ${to}`,
    notTo && `${ip} daddr != ${notTo}`,
    port && `${port.protocol} dport ${port.number}`,
    typeof action === 'string' ? action : `dnat to ${action.dnat}`,
    action === 'masquerade' && 'fully-random',
  ]
    .filter(Boolean)
    .join(' ');
}
