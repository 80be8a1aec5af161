import {
  accept,
  comment,
  type DesiredTable,
  destination,
  destinationPort,
  destinationType,
  diff,
  dnat,
  drop,
  inInterface,
  type Iptables,
  jump,
  masquerade,
  not,
  type ObservedRules,
  outInterface,
  protocol,
  returnFromChain,
  type Rule,
  rule,
  type RuleSet,
  source,
} from '@wherry/node-iptables';
import { podNetworkNames } from '../pod-network-names.ts';
import type { PodRule, PodRules } from './pod-rules.ts';

/** Returns the chains of the pod network, and the jumps to them. */
export function iptablesRules({ localhost, leaving, forward, hostPorts, postrouting }: PodRules): RuleSet {
  return {
    mangle: localhost.length === 0 ? undefined : mangleTable(localhost, leaving),
    filter: forwardTable(forward),
    nat: {
      chains: [
        { name: 'WHERRY-POSTROUTING', rules: postrouting.map(toRule) },
        { name: 'WHERRY-HOSTPORTS', rules: hostPorts.map(toRule) },
      ],
      jumps: [
        ...(['PREROUTING', 'OUTPUT'] as const).map((chain) => ({
          chain,
          rule: rule(comment('wherry: host ports'), destinationType('LOCAL'), jump('WHERRY-HOSTPORTS')),
          place: 'last' as const,
        })),
        {
          chain: 'POSTROUTING',
          rule: rule(comment('wherry: pods leaving the cluster'), jump('WHERRY-POSTROUTING')),
          place: 'last',
        },
      ],
    },
  };
}

/** Returns the part of the table `filter`. The jump comes last, so that the host's rules can refuse traffic of pods. */
export function forwardTable(forward: readonly PodRule[], more: readonly Rule[] = []): DesiredTable {
  const toChain = rule(comment('wherry: traffic of pods'), jump('WHERRY-FORWARD'));
  return {
    chains: [{ name: 'WHERRY-FORWARD', rules: [...forward.map(toRule), ...more] }],
    jumps: [{ chain: 'FORWARD', rule: toChain, place: 'last' }],
  };
}

/** Changes the chains of the pod network from the observed rules to the wanted ones, and deletes its other chains. */
export function changeChains(iptables: Iptables, observed: ObservedRules, wanted: RuleSet): Promise<void> {
  return iptables.restore(diff(wanted, observed, { names: podNetworkNames.iptablesChains, prefixes: [] }).input);
}

function mangleTable(localhost: readonly PodRule[], leaving: readonly PodRule[]): DesiredTable {
  const toChain = rule(comment('wherry: localhost of the node'), jump('WHERRY-LOCALHOST'));
  const table: DesiredTable = {
    chains: [{ name: 'WHERRY-LOCALHOST', rules: localhost.map(toRule) }],
    jumps: [{ chain: 'PREROUTING', rule: toChain, place: 'first' }],
  };
  if (leaving.length === 0) return table;
  const toLeaving = rule(comment('wherry: no plain text to pods'), jump('WHERRY-LEAVING'));
  return {
    chains: [...table.chains, { name: 'WHERRY-LEAVING', rules: leaving.map(toRule) }],
    jumps: [...table.jumps, { chain: 'POSTROUTING', rule: toLeaving, place: 'first' }],
  };
}

function toRule({ input, output, from, notFrom, to, notTo, port, action }: PodRule): Rule {
  const conditions = [
    input && inInterface(input),
    from && source(from),
    notFrom && not(source(notFrom)),
    to && destination(to),
    notTo && not(destination(notTo)),
    output && outInterface(output),
    port && protocol(port.protocol),
    port && destinationPort(port.protocol, port.number),
  ].flatMap((part) => part || []);
  const targets = { accept, drop, return: returnFromChain, masquerade };
  return rule(...conditions, typeof action === 'string' ? targets[action]() : dnat(action.dnat));
}
