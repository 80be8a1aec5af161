import type { EndpointSlice, Service } from '@wherry/api';
import * as r from '@wherry/node-iptables';
import type { BuiltinChain, Chain, DesiredTable, Jump, RulePart, Rule, RuleSet } from '@wherry/node-iptables';
import * as names from './chain-names.ts';
import type { ProxyConfig } from './config.ts';
import { selectUsableEndpoints, endpointsOfPort } from './endpoints.ts';
import {
  entranceOf,
  findEntranceHolders,
  lostEntrances,
  serviceKey,
  type Entrance,
  type EntranceHolders,
} from './external-ips.ts';
import { policyRules } from './policy/policy-rules.ts';
import type { PolicyView } from './policy/policy-view.ts';
import { servicePortRules, type ServicePortRules, type SharedPort } from './port-rules.ts';
import { poolAddressesOf, proxiedPorts } from './service-ports.ts';
import { udpServicePorts, type UdpServicePort } from './udp-flows.ts';

/** A Service with its EndpointSlices. Both come from the informers' caches and must not be modified. */
export interface ServiceView {
  readonly service: Service;
  readonly slices: readonly EndpointSlice[];
}

/**
 * The iptables rules for all Services and NetworkPolicies, and data about their ports. Everything is sorted, so that
 * equal input gives equal output.
 */
export interface ProxyRules {
  readonly rules: RuleSet;
  readonly udp: readonly UdpServicePort[];
  readonly shared: readonly SharedPort[];
}

/** The objects that the rules depend on besides Services and EndpointSlices. */
export interface RuleContext {
  /** Undefined until the policies are known. Existing policy rules then stay in place. */
  readonly policies?: PolicyView | undefined;
  /** IPv4 CIDR ranges of cluster IPs. Traffic to unused addresses and ports in these ranges is rejected. */
  readonly serviceCidrs?: readonly string[] | undefined;
}

export type RulePlanner = (views: readonly ServiceView[], ruleContext?: RuleContext) => ProxyRules;

/**
 * Returns a function that computes the iptables rules. It caches the rules of each Service. An unchanged Service keeps
 * the same chain objects, which diff() then skips.
 */
export function createRulePlanner(config: ProxyConfig): RulePlanner {
  /** Cached rules by namespace/name of the Service. The sorted keys determine the order of the rules. */
  let known = new Map<string, Known>();
  let holders: EntranceHolders = new Map();
  const shared = sharedChains(config);
  let policies: { readonly view: PolicyView | undefined; readonly table: DesiredTable | undefined } | undefined;
  return (views, ruleContext = {}) => {
    const view = ruleContext.policies;
    if (policies === undefined || policies.view !== view)
      policies = { view, table: view === undefined ? undefined : policyRules(view, config.nodeName) };
    const services = views.map(({ service }) => service);
    holders = findEntranceHolders(services, config.ownAddresses ?? [], holders);
    known = remember(known, views, holders, config);
    const ports: ServicePortRules[] = [];
    for (const { rules } of known.values()) ports.push(...rules);
    return {
      rules: assemble(
        ports,
        shared,
        policies.table,
        ruleContext.serviceCidrs ?? [],
        closePoolAddresses(services, config),
      ),
      udp: udpServicePorts(ports),
      shared: ports.flatMap((port) => port.shared),
    };
  };
}

interface Known {
  readonly view: ServiceView;
  readonly lost: readonly Entrance[];
  readonly rules: readonly ServicePortRules[];
}

/** Updates the cache. The keys are sorted again only if a Service was added or deleted. */
function remember(
  known: Map<string, Known>,
  views: readonly ServiceView[],
  holders: EntranceHolders,
  config: ProxyConfig,
): Map<string, Known> {
  let same = known.size === views.length;
  const next = views.map((view): [key: string, Known] => {
    const key = serviceKey(view.service);
    const old = known.get(key);
    same &&= old !== undefined;
    const lost = lostEntrances(view.service, holders);
    const isUnchanged = old !== undefined && sameView(old.view, view) && old.lost.join() === lost.join();
    return [key, isUnchanged ? old : { view, lost, rules: serviceRules(view, config, new Set(lost)) }];
  });
  if (!same) return new Map(next.toSorted(([a], [b]) => (a < b ? -1 : 1)));
  for (const [key, one] of next) if (known.get(key) !== one) known.set(key, one);
  return known;
}

/**
 * Creates the rules for all ports of a Service. Two ports with the same name would have the same chains. The API
 * forbids this; if it happens, the chains of the first port are used.
 * @param lost entrances at external IPs that belong to other Services
 */
export function serviceRules(
  view: ServiceView,
  config: ProxyConfig,
  lost: ReadonlySet<Entrance> = new Set(),
): ServicePortRules[] {
  const taken = new Set<string>();
  return proxiedPorts(view.service).map((port) => {
    const externalIPs = port.externalIPs.filter((address) => !lost.has(entranceOf(port, address)));
    const rules = servicePortRules(
      { ...port, externalIPs },
      selectUsableEndpoints(endpointsOfPort(port, view.slices, config.nodeName)),
      config,
    );
    const chains = rules.chains.filter(({ name }) => !taken.has(name));
    for (const { name } of chains) taken.add(name);
    return { ...rules, chains };
  });
}

function sameView(a: ServiceView, b: ServiceView): boolean {
  return (
    a.service === b.service &&
    a.slices.length === b.slices.length &&
    a.slices.every((slice, index) => slice === b.slices[index])
  );
}

function assemble(
  ports: readonly ServicePortRules[],
  shared: SharedChains,
  policies: DesiredTable | undefined,
  serviceCidrs: readonly string[],
  pool: PoolRules,
): RuleSet {
  // This function uses loops, because flatMap would create a list for each of thousands of ports.
  const gather = <T>(pick: (rules: ServicePortRules) => readonly T[]): T[] => {
    const all: T[] = [];
    for (const port of ports) for (const one of pick(port)) all.push(one);
    return all;
  };
  const nodeAddresses = gather((p) => p.nodeAddresses);
  return {
    mangle: policies,
    nat: {
      chains: [
        { name: names.servicesChain, rules: [...gather((p) => p.services), ...pool.nat, ...shared.toNodePorts] },
        { name: names.nodePortsChain, rules: gather((p) => p.nodePorts) },
        ...shared.nat,
        ...gather((p) => p.chains),
        ...(nodeAddresses.length === 0
          ? []
          : nodeAddressChains(
              nodeAddresses,
              gather((p) => p.nodeLocal),
            )),
      ],
      jumps: nodeAddresses.length === 0 ? natJumps : [...natJumps, ...nodeAddressJumps],
    },
    filter: {
      chains: [
        { name: names.servicesChain, rules: [...gather((p) => p.refused), ...serviceCidrs.map(refuseRest)] },
        { name: names.externalServicesChain, rules: gather((p) => p.refusedExternally) },
        { name: names.sourceRangesChain, rules: [...gather((p) => p.keptOut), ...pool.filter] },
        ...shared.filter,
      ],
      jumps: filterJumps,
    },
  };
}

/**
 * Creates the chains for load balancer ports at this node's own addresses. A connection to a port with a listening
 * process of the host leaves the chain and goes to that process. The match `socket` checks this for each connection, so
 * a process that starts later receives connections at once. The match does not work for connections that the host
 * itself opens. They use lists of free ports, whose entries expire.
 */
function nodeAddressChains(fromOutside: readonly Rule[], fromHost: readonly Rule[]): Chain[] {
  const usedByHost = r.match('socket', r.option('--nowildcard'));
  return [
    { name: names.nodeAddressesChain, rules: [r.rule(usedByHost, r.returnFromChain()), ...fromOutside] },
    { name: names.nodeLocalChain, rules: fromHost },
  ];
}

/**
 * Creates the rule that rejects traffic to unused cluster IPs, which would otherwise leave through the default route.
 * Traffic to existing Services does not reach this rule, because the nat table has already changed its destination.
 */
function refuseRest(cidr: string): Rule {
  return r.rule(r.comment('no service has this address and port'), r.destination(cidr), r.reject());
}

interface PoolRules {
  readonly nat: readonly Rule[];
  readonly filter: readonly Rule[];
}

/**
 * Creates the rules that close all other ports of the addresses from the pool. Such an address is a local address of the
 * node that announces it, so NodePorts, host ports and the processes of the host would answer there. The rule in the
 * nat table follows those of the Services, and ends the address translation. The rule in the filter table rejects what
 * was not translated, except ping.
 */
function closePoolAddresses(services: readonly Service[], { ownAddresses = [] }: ProxyConfig): PoolRules {
  // A pool that contains an address of this node by mistake must not disconnect the node.
  const addresses = [...new Set(services.flatMap(poolAddressesOf))].filter((ip) => !ownAddresses.includes(ip));
  const matches = addresses
    .toSorted()
    .map((ip) => [r.comment('no service has this port'), r.destination(`${ip}/32`), r.destinationType('LOCAL')]);
  return {
    nat: matches.map((parts) => r.rule(...parts, r.accept())),
    filter: matches.map((parts) => r.rule(...parts, r.not(r.protocol('icmp')), r.reject())),
  };
}

interface SharedChains {
  readonly nat: readonly Chain[];
  readonly filter: readonly Chain[];
  readonly toNodePorts: readonly Rule[];
}

function sharedChains(config: ProxyConfig): SharedChains {
  const mark = config.masqueradeMark;
  const firewall: Chain = {
    name: names.firewallChain,
    // The sysctl route_localnet lets other hosts in the same network reach 127.0.0.0/8 on this node (CVE-2020-8558).
    // This rule prevents it. Upstream's kubelet creates the same chain.
    rules: [
      r.rule(
        r.comment('block incoming localnet connections'),
        r.destination('127.0.0.0/8'),
        r.not(r.source('127.0.0.0/8')),
        r.not(r.conntrackState('RELATED', 'ESTABLISHED', 'DNAT')),
        r.drop(),
      ),
    ],
  };
  return {
    nat: [
      { name: names.markMasqueradeChain, rules: [r.rule(r.setMarkBits(mark))] },
      {
        name: names.postroutingChain,
        rules: [
          r.rule(r.not(r.hasMark(mark)), r.returnFromChain()),
          // The mark is cleared, so that the packet is not masqueraded again if it passes this chain twice (IPsec,
          // overlay networks).
          r.rule(r.xorMarkBits(mark)),
          r.rule(r.comment('kubernetes service traffic requiring SNAT'), r.masquerade()),
        ],
      },
    ],
    filter: [
      {
        name: names.forwardChain,
        rules: [
          // conntrack does not translate the addresses of invalid packets. The client would receive them from an
          // unexpected address and reset the connection.
          r.rule(r.conntrackState('INVALID'), r.drop()),
          r.rule(r.comment('kubernetes forwarding rules'), r.hasMark(mark), r.accept()),
          r.rule(
            r.comment('kubernetes forwarding conntrack rule'),
            r.conntrackState('RELATED', 'ESTABLISHED'),
            r.accept(),
          ),
        ],
      },
      firewall,
    ],
    toNodePorts: nodePortEntries(config),
  };
}

/**
 * Creates the last rules of the chain KUBE-SERVICES, which jump to KUBE-NODEPORTS. Rules for cluster IPs come first,
 * because they have priority over NodePorts.
 */
function nodePortEntries(config: ProxyConfig): Rule[] {
  const words = r.comment('kubernetes service nodeports; NOTE: this must be the last rule in this chain');
  const to = r.jump(names.nodePortsChain);
  if (config.nodePortAddresses !== undefined)
    return config.nodePortAddresses.map((address) => r.rule(words, r.destination(`${address}/32`), to));
  const notLocalhost = config.localhostNodePorts ? [] : [r.not(r.destination('127.0.0.0/8'))];
  return [r.rule(words, ...notLocalhost, r.destinationType('LOCAL'), to)];
}

function entry(chain: BuiltinChain, to: string, ...parts: readonly RulePart[]): Jump {
  return { chain, place: 'first', rule: r.rule(...parts, r.jump(to)) };
}

const balancers = r.comment('kubernetes load balancer firewall');
const portals = r.comment('kubernetes service portals');
const visible = r.comment('kubernetes externally-visible service portals');
const opening = r.conntrackState('NEW');

const natJumps: readonly Jump[] = [
  entry('PREROUTING', names.servicesChain, portals),
  entry('OUTPUT', names.servicesChain, portals),
  entry('POSTROUTING', names.postroutingChain, r.comment('kubernetes postrouting rules')),
];

/**
 * Rules that jump to the chains for load balancers at node addresses. They are the last rules of their chains, so that
 * NodePorts and host ports of pods have priority.
 */
const nodeAddressJumps: readonly Jump[] = (
  [
    ['PREROUTING', names.nodeAddressesChain],
    ['OUTPUT', names.nodeLocalChain],
  ] as const
).map(([chain, to]) => ({
  chain,
  place: 'last',
  rule: r.rule(r.comment('kubernetes load balancers at node addresses'), r.destinationType('LOCAL'), r.jump(to)),
}));

const filterJumps: readonly Jump[] = [
  entry('INPUT', names.externalServicesChain, opening, visible),
  entry('FORWARD', names.forwardChain, r.comment('kubernetes forwarding rules')),
  entry('FORWARD', names.servicesChain, opening, portals),
  entry('FORWARD', names.externalServicesChain, opening, visible),
  entry('OUTPUT', names.servicesChain, opening, portals),
  entry('INPUT', names.sourceRangesChain, opening, balancers),
  entry('FORWARD', names.sourceRangesChain, opening, balancers),
  entry('OUTPUT', names.sourceRangesChain, opening, balancers),
  entry('INPUT', names.firewallChain),
  entry('OUTPUT', names.firewallChain),
];
