import { familyOf, runProgram } from '@wherry/basics';
import type { Logger } from '../../../logger.ts';
import { podNetworkNames } from '../pod-network-names.ts';
import { parseJsonList } from './kernel-state.ts';

/** The fields of `ip -json -details -N rule`. */
interface ObservedRule {
  readonly priority: number;
  readonly dst?: string;
  readonly dstlen?: number;
  readonly protocol?: string;
}

/** Tailscale's rules begin at 5210. A rule of the host's owner with a lower number still comes first. */
const ownPriority = 5_000;
const mainTablePriority = 32_766;

/**
 * Keeps packets to pods in the main routing table. A VPN with its own table takes them otherwise, with any route around
 * the pods' range, such as the default route to an exit node. A host without such a table gets no rule.
 */
export async function ensureRoutingRule(clusterCidr: string, log: Logger): Promise<void> {
  const family = familyOf(clusterCidr);
  const { routeProtocol } = podNetworkNames;
  const rules = await readRules(family);
  const own = rules.filter(({ protocol, priority }) => protocol === routeProtocol && priority === ownPriority);
  const ranges = own.map(({ dst, dstlen }) => `${dst}/${dstlen}`);
  const isNeeded = rules.some(({ priority }) => priority > ownPriority && priority < mainTablePriority);
  // The main table's default route is suppressed, so that the rule sends nothing past the VPN to the router.
  const ruleFor = (range: string): string =>
    `priority ${ownPriority} to ${range} lookup main suppress_prefixlength 0 protocol ${routeProtocol}`;
  const commands = ranges.filter((range) => range !== clusterCidr).map((range) => `rule del ${ruleFor(range)}`);
  if (isNeeded && !ranges.includes(clusterCidr)) commands.push(`rule add ${ruleFor(clusterCidr)}`);
  if (commands.length === 0) return;
  await runProgram('ip', [`-${family}`, '-batch', '-'], { input: `${commands.join('\n')}\n` });
  log.info({ commands }, 'routing rule changed');
}

async function readRules(family: 4 | 6): Promise<ObservedRule[]> {
  try {
    return parseJsonList(await runProgram('ip', ['-json', '-details', '-N', `-${family}`, 'rule', 'show']));
  } catch (error) {
    // A kernel can be built without policy routing.
    if (error instanceof Error && error.message.includes('not supported')) return [];
    throw error;
  }
}
