import { wireguard } from '@wherry/api/wireguard';
import { cidrContains, cidrsOverlap, familyOf, parseCidr, parseIp, shellWord } from '@wherry/basics';
import type { Family } from '../../config/cluster-ranges.ts';
import type { Finding } from '../../host/finding.ts';
import { parseDestination } from './check-ranges.ts';

/** The line of a zone of firewalld that accepts and forwards everything. */
export const acceptsAll = /^\s*target: ACCEPT$/m;
const vxlanPort = '8472/udp';
const kubeProxyPort = '10256/tcp';
const nfsPort = '2049/tcp';
/** These ports have no authentication, so only hosts of the cluster may use them. */
const privatePorts = [kubeProxyPort, vxlanPort, nfsPort];
/** Further ports of control planes: the apiserver, and the store for clients and for other members. */
const controlPlanePorts = ['6443/tcp', '2379/tcp', '2380/tcp'];

/** Active firewall of this host, for one IP family. Both firewalld and ufw drop incoming traffic by default. */
export interface Firewall {
  readonly program: 'firewalld' | 'ufw';
  /** Ports that the firewall opens, such as 6443/tcp or 2379-2380/tcp, and address ranges that it trusts. */
  readonly allowed: readonly string[];
  /** firewalld's zone of the node's interface, if it has one. */
  readonly zone?: string | undefined;
  /** The addresses of all pods of the cluster. */
  readonly podRange: string;
  /** Address range of the cluster's hosts. It is assumed to be the network segment of this host. */
  readonly hostRange: string;
  /** Whether the cluster has no other hosts, so that no port must be open. */
  readonly isAlone?: boolean;
  /** The backend of the pod network. Default: vxlan. */
  readonly backend?: string;
  /** Whether the host exports the folder of shared volumes. */
  readonly exportsNfs?: boolean;
  /** Only with host-gw: the state of firewalld's policy that forwards packets from hosts to pods. */
  readonly podPolicy?: 'absent' | 'incomplete' | 'complete' | undefined;
  /** ufw's rules that deny traffic, each with the entries of `allowed` that come before it. */
  readonly denials?: readonly { denied: string; allowedBefore: readonly string[] }[];
}

export type Ranges = Pick<Firewall, 'podRange' | 'hostRange'>;

/**
 * Checks whether the firewall allows the traffic of the cluster. The suggested fix is a command that adds the rules.
 */
export function evaluateFirewall(firewall: Firewall, role: 'control-plane' | 'worker'): Finding {
  const { program, allowed, podRange, hostRange, isAlone, podPolicy = 'complete', denials = [] } = firewall;
  const ports = portsToOpen(firewall, role);
  const covers = (entries: readonly string[], need: string): boolean =>
    entries.some((entry) =>
      need === podRange ? containsRange(entry, podRange) : containsRange(entry, hostRange) || containsPort(entry, need),
    );
  const isDenied = (need: string): boolean =>
    denials.some(({ denied, allowedBefore }) => covers([denied], need) && !covers(allowedBefore, need));
  const missing = [...ports, podRange].filter((need) => !covers(allowed, need) || isDenied(need));
  const needsPolicy = podPolicy !== 'complete' && !allowed.some((entry) => containsRange(entry, hostRange));
  const blocked = needsPolicy ? [...missing, `from ${hostRange} to pods`] : missing;
  const check = 'firewall';
  const trial = isAlone === true ? '' : '; "wherry doctor" on another host tries them';
  if (blocked.length === 0)
    return { check, ok: true, fatal: false, found: `${program}, with the necessary rules${trial}` };
  const commands =
    program === 'ufw'
      ? missing.map((need) => ufwCommand(firewall, need, isDenied(need)))
      : firewalldCommands(firewall, missing, needsPolicy);
  const problem = `${program} blocks traffic of the cluster: ${blocked.join(', ')}`;
  return { check, ok: false, fatal: false, problem, remedy: commands.join(' && ') };
}

export function describeUfw(status: string, ranges: Ranges): Firewall {
  const parse = (text: string): string[] => parseUfwStatus(text, familyOf(ranges.podRange), ranges.hostRange);
  const lines = status.split('\n').filter((line) => !line.startsWith('Default:'));
  const denials = lines.flatMap((line, index) => {
    const opposite = line.replace(/ (DENY|REJECT) /, ' ALLOW ');
    const entries = opposite === line ? [] : parse(opposite);
    return entries.map((denied) => ({ denied, allowedBefore: parse(lines.slice(0, index).join('\n')) }));
  });
  return { ...ranges, program: 'ufw', allowed: parse(status), denials };
}

/** A policy opens only the way to pods. The trusted zone would open all ports of this host to its neighbours too. */
export function podPolicyOf({ podRange, hostRange }: Ranges): { name: string; rule: string } {
  const family = `ipv${familyOf(podRange)}`;
  const rule = `rule family="${family}" source address="${hostRange}" destination address="${podRange}" accept`;
  return { name: `wherry-pods-${family}`, rule };
}

function portsToOpen(firewall: Firewall, role: 'control-plane' | 'worker'): string[] {
  if (firewall.isAlone === true) return [];
  const nodePorts = [...portsOfNode(firewall), ...(firewall.exportsNfs === true ? [nfsPort] : [])];
  return role === 'worker' ? nodePorts : [...controlPlanePorts, ...nodePorts];
}

function portsOfNode({ backend = 'vxlan' }: Firewall): string[] {
  // The kubelet and kube-proxy are reached through the tunnel, whose port can be open to everybody.
  if (backend === 'wireguard') return [`${wireguard.port}/udp`];
  const daemonPorts = ['10250/tcp', kubeProxyPort];
  return backend === 'vxlan' ? [...daemonPorts, vxlanPort] : daemonPorts;
}

function containsRange(entry: string, range: string): boolean {
  const outer = parseCidr(entry);
  const inner = parseCidr(range) ?? parseIp(range);
  return outer !== undefined && inner !== undefined && cidrContains(outer, inner);
}

/** @param entry such as `6443`, `80,443/tcp`, `2379:2380/tcp` or `2379-2380/tcp` */
function containsPort(entry: string, wanted: string): boolean {
  const [, numbers = '', protocol] = /^([\d,:-]+)(?:\/(tcp|udp))?$/.exec(entry) ?? [];
  const port = Number.parseInt(wanted, 10);
  if (protocol !== undefined && !wanted.endsWith(protocol)) return false;
  return numbers.split(',').some((part) => {
    const [first = 0, last = first] = part.split(/[:-]/).map(Number);
    return first <= port && port <= last;
  });
}

function ufwCommand({ podRange, hostRange }: Ranges, need: string, isDenied: boolean): string {
  const [port, protocol] = need.split('/');
  const fromHosts = `proto ${protocol} from ${hostRange} to any port ${port}`;
  const toPort = privatePorts.includes(need) || isDenied ? fromHosts : need;
  const rule = need === podRange ? `allow from ${podRange}` : `allow ${toPort}`;
  // The first rule that matches decides. ufw does not prepend a rule for traffic that has one, so that one is replaced
  // and deleted first.
  return isDenied ? `ufw ${rule} && ufw delete ${rule} && ufw prepend ${rule}` : `ufw ${rule}`;
}

function firewalldCommands(firewall: Firewall, missing: readonly string[], needsPolicy: boolean): string[] {
  const { zone, podRange, hostRange, podPolicy } = firewall;
  const inZone = zone ? `--zone=${shellWord(zone)} ` : '';
  const changes = missing.map((need) => {
    if (need === podRange) return `--zone=trusted --add-source=${podRange}`;
    if (!privatePorts.includes(need)) return `${inZone}--add-port=${need}`;
    const [port, protocol] = need.split('/');
    const fromHosts = `rule family="ipv${familyOf(hostRange)}" source address="${hostRange}" port port="${port}" protocol="${protocol}" accept`;
    return `${inZone}--add-rich-rule=${shellWord(fromHosts)}`;
  });
  const { name, rule } = podPolicyOf(firewall);
  const policy = ['--add-ingress-zone=ANY', '--add-egress-zone=ANY', `--add-rich-rule=${shellWord(rule)}`];
  if (needsPolicy && podPolicy === 'absent') changes.push(`--new-policy=${name}`);
  if (needsPolicy) changes.push(...policy.map((change) => `--policy=${name} ${change}`));
  return [...changes.map((change) => `firewall-cmd --permanent ${change}`), 'firewall-cmd --reload'];
}

/** A rule for some addresses of the range counts, because the owner knows which of them are hosts of the cluster. */
function mayBeHost(source: string, hostRange = ''): boolean {
  const from = parseDestination(source);
  const hosts = parseDestination(hostRange);
  return from === undefined || hosts === undefined || cidrsOverlap(from, hosts);
}

/**
 * Returns the ports and address ranges that ufw allows.
 * @param status output of `ufw status verbose`, with lines such as "6443/tcp  ALLOW IN  Anywhere"
 */
export function parseUfwStatus(status: string, family: Family = 4, hostRange?: string): string[] {
  const everywhere = family === 4 ? '0.0.0.0/0' : '::/0';
  const rules = [...status.matchAll(/^(\S+)( \(v6\))? +ALLOW(?: IN)? +(?!OUT |FWD )(\S+)/gm)];
  const allowed = rules.flatMap(([, to = '', ipv6Mark, from = '']) => {
    const ruleFamily = ipv6Mark === undefined ? familyOf(from) : 6;
    if (ruleFamily !== family) return [];
    // A rule for one port does not make its source trusted.
    if (to !== 'Anywhere') return mayBeHost(from, hostRange) ? [to] : [];
    return from === 'Anywhere' ? [everywhere] : [from];
  });
  return /^Default: allow \(incoming\)/m.test(status) ? [everywhere, ...allowed] : allowed;
}

/** Returns the ports that a zone opens, from the output of `firewall-cmd --list-all`. */
export function parseFirewalldZone(listing: string, family: Family = 4, hostRange?: string): string[] {
  if (acceptsAll.test(listing)) return ['1-65535'];
  const ports = /^\s*ports: (.+)$/m.exec(listing)?.[1]?.split(' ') ?? [];
  const lines = listing
    .split('\n')
    .filter((line) => !line.includes(`family="ipv${family === 4 ? 6 : 4}"`))
    .filter((line) => mayBeHost(/ source address="(.*?)"/.exec(line)?.[1] ?? '', hostRange));
  const rules = [...lines.join('\n').matchAll(/ port port="([\d-]+)" protocol="(tcp|udp)".* accept/g)];
  return [...ports, ...rules.map(([, port, protocol]) => `${port}/${protocol}`)];
}
