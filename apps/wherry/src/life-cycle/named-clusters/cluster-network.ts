import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { formatCidr } from '@wherry/basics';
import {
  accept,
  comment,
  conntrackState,
  diff,
  drop,
  inInterface,
  Iptables,
  jump,
  masquerade,
  not,
  outInterface,
  rule,
  type RuleSet,
  source,
} from '@wherry/node-iptables';
import { familiesOf } from '../../config/cluster-ranges.ts';
import { namedClustersRunFolder } from '../../host/paths.ts';
import { readIptables } from '../remove/clean-host.ts';
import { isForwarding, linkPrefix, releaseForwarding, requireForwarding } from '../steps/forwarding.ts';
import { Fabric } from '../virtual-hosts/fabric.ts';
import type { ClusterRecord } from './cluster-record.ts';
import { nodePrefixes, nodeRange } from './plan.ts';

/** Returns the network of a cluster's nodes. The name alone is enough to remove it. */
export function fabricOf({ name, number = 0, settings }: Pick<ClusterRecord, 'name'> & Partial<ClusterRecord>): Fabric {
  const hasIpv6 = settings !== undefined && familiesOf(settings.cluster.networking).includes(6);
  return new Fabric({
    folder: join(namedClustersRunFolder, name, 'networks'),
    link: linkOf(name),
    prefixes: nodePrefixes(number),
    // Nodes always have IPv4, for the way out.
    families: hasIpv6 ? [4, 6] : [4],
    hasWayOut: true,
  });
}

/** Creates the network of a cluster and its way out through this machine, or repairs them. */
export async function startNetwork(cluster: ClusterRecord): Promise<string> {
  await fabricOf(cluster).create();
  await openWayOut(cluster);
  return formatCidr(nodeRange(cluster.number));
}

export async function openWayOut(cluster: ClusterRecord): Promise<void> {
  await changeRules(await Iptables.open(), cluster.name, wayOutRules(cluster));
  await requireForwarding();
}

export async function isWayOutIntact(cluster: ClusterRecord): Promise<boolean> {
  return isForwarding() && (await ruleChanges(await Iptables.open(), cluster.name, wayOutRules(cluster))) === '';
}

export async function removeNetwork(name: string): Promise<void> {
  await fabricOf({ name }).destroy();
  // The machine may have begun to use the other backend since the rules were written.
  for (const backend of ['nft', 'legacy'] as const) {
    const found = await readIptables(4, backend);
    if (found !== undefined) await changeRules(found.iptables, name, {});
  }
  await releaseForwarding();
}

/** Returns the name of the machine's interface to a cluster. Linux allows only 15 characters. */
export function linkOf(name: string): string {
  return `${linkPrefix}${createHash('sha256').update(name).digest('hex').slice(0, 8)}`;
}

/** Nodes may connect to everything. Only this machine and its clusters may connect to nodes, and not its neighbours. */
function wayOutRules({ name, number }: ClusterRecord): RuleSet {
  const range = formatCidr(nodeRange(number));
  const link = linkOf(name);
  const chain = chainOf(name);
  const toChain = rule(comment(`wherry: nodes of the cluster ${name}`), jump(chain));
  const forward = [
    rule(inInterface(link), accept()),
    rule(outInterface(link), conntrackState('RELATED', 'ESTABLISHED'), accept()),
    rule(inInterface('wherry+'), outInterface(link), accept()),
    rule(outInterface(link), drop()),
  ];
  const leaving = rule(source(range), not(outInterface(`${linkPrefix}+`)), masquerade());
  // The jumps come last, so that the rules of the machine can refuse traffic of nodes.
  return {
    filter: { chains: [{ name: chain, rules: forward }], jumps: [{ chain: 'FORWARD', rule: toChain, place: 'last' }] },
    nat: {
      chains: [{ name: chain, rules: [leaving] }],
      jumps: [{ chain: 'POSTROUTING', rule: toChain, place: 'last' }],
    },
  };
}

async function changeRules(iptables: Iptables, name: string, wanted: RuleSet): Promise<void> {
  await iptables.restore(await ruleChanges(iptables, name, wanted));
}

async function ruleChanges(iptables: Iptables, name: string, wanted: RuleSet): Promise<string> {
  return diff(wanted, await iptables.save(), { names: [chainOf(name)], prefixes: [] }).input;
}

/** `wherry down` without a name removes all chains that begin with `WHERRY-`, so this one has an underscore. */
function chainOf(name: string): string {
  return linkOf(name).toUpperCase();
}
