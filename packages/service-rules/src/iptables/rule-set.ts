import * as r from '@wherry/node-iptables/rules';
import { hostCidr } from '@wherry/basics/ip';
import type { BuiltinChain, Chain, Jump, RulePart, Rule, RuleSet } from '@wherry/node-iptables/rules';
import { cacheByObject } from '../model/cache-by-object.ts';
import type { ProxyConfig } from '../model/config.ts';
import type { IpFamily } from '../model/family.ts';
import type { ProxyModel } from '../model/model.ts';
import type { ServiceModel } from '../model/service-model.ts';
import { type Balancer, randomBalancer } from './balancer.ts';
import * as names from './chain-names.ts';
import { policyRules } from './policy-rules.ts';
import { servicePortRules, type ServicePortRules } from './port-rules.ts';

/**
 * Creates the rules for a model. Unchanged parts of the model keep the same chain objects, which diff() then skips. The
 * mangle table is missing until the policies are known.
 */
export function proxyRules(model: ProxyModel, balancer = randomBalancer): RuleSet {
  const { config, services, serviceCidrs, poolAddresses, policies } = model;
  const rulesOf = cachedServiceRules(balancer);
  const ports: ServicePortRules[] = [];
  for (const service of services) ports.push(...rulesOf(service, config, balancer));
  const shared = cachedSharedChains(config);
  const pool = closePoolAddresses(poolAddresses, config.family);
  // This function uses loops, because flatMap would create a list for each of thousands of ports.
  const gather = <T>(pick: (rules: ServicePortRules) => readonly T[]): T[] => {
    const all: T[] = [];
    for (const port of ports) for (const one of pick(port)) all.push(one);
    return all;
  };
  const nodeAddresses = gather((p) => p.nodeAddresses);
  return {
    mangle: policies && cachedPolicyRules(policies),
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
        { name: names.sourceRangesChain, rules: [...gather((p) => p.keptOut), ...openApiPort(config), ...pool.filter] },
        ...shared.filter,
      ],
      jumps: config.family === 4 ? [...filterJumps, ...firewallJumps] : filterJumps,
    },
  };
}

const cachedServiceRules = cacheByObject((_balancer: Balancer) => cacheByObject(serviceRules));
const cachedSharedChains = cacheByObject(sharedChains);
const cachedPolicyRules = cacheByObject(policyRules);

/**
 * Creates the rules for all ports of a Service. Two ports with the same name would have the same chains. The API
 * forbids this; if it happens, the chains of the first port are used.
 */
function serviceRules(service: ServiceModel, config: ProxyConfig, balancer: Balancer): ServicePortRules[] {
  const taken = new Set<string>();
  return service.ports.map((port) => {
    const rules = servicePortRules(port, service, config, balancer);
    const chains = rules.chains.filter(({ name }) => !taken.has(name));
    for (const { name } of chains) taken.add(name);
    return { ...rules, chains };
  });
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

/**
 * Creates the rules that close all other ports of the addresses from the pool. Such an address is a local address of the
 * node that announces it, so NodePorts, host ports and the processes of the host would answer there. The rule in the
 * nat table follows those of the Services, and ends the address translation. The rule in the filter table rejects what
 * was not translated, except ping.
 */
function closePoolAddresses(addresses: readonly string[], family: IpFamily): { nat: Rule[]; filter: Rule[] } {
  const matches = addresses.map((ip) => [
    r.comment('no service has this port'),
    r.destination(hostCidr(ip)),
    r.destinationType('LOCAL'),
  ]);
  return {
    nat: matches.map((parts) => r.rule(...parts, r.accept())),
    filter: matches.map((parts) =>
      r.rule(...parts, r.not(r.protocol(family === 4 ? 'icmp' : 'ipv6-icmp')), r.reject()),
    ),
  };
}

function openApiPort({ apiEndpoint }: ProxyConfig): Rule[] {
  if (apiEndpoint === undefined) return [];
  const matches = [
    r.destination(hostCidr(apiEndpoint.address)),
    r.protocol('tcp'),
    r.destinationPort('tcp', apiEndpoint.port),
  ];
  return [r.rule(r.comment('port of the API'), ...matches, r.returnFromChain())];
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
      ...(config.family === 4 ? [firewall] : []),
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
    return config.nodePortAddresses.map((address) => r.rule(words, r.destination(hostCidr(address)), to));
  const localhost = config.family === 4 ? '127.0.0.0/8' : '::1/128';
  const notLocalhost = config.localhostNodePorts ? [] : [r.not(r.destination(localhost))];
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
];

const firewallJumps: readonly Jump[] = [entry('INPUT', names.firewallChain), entry('OUTPUT', names.firewallChain)];
