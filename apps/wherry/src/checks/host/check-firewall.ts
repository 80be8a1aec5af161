import { networkInterfaces } from 'node:os';
import { familyOf, formatCidr, mustParseCidr, networkOf, parseIp, runProgram } from '@wherry/basics';
import { parseRanges } from '../../config/cluster-ranges.ts';
import type { Host } from '../../config/host.ts';
import { setupOf } from '../../config/setup.ts';
import type { Finding } from '../../host/finding.ts';
import { listAddresses, type NodeAddresses } from '../../host/network/node-addresses.ts';
import { checkForwardChains } from '../network/forward-chains.ts';
import { hostRangeOf } from '../network/host-range.ts';
import { gatherRoutes } from './check-ranges.ts';
import {
  acceptsAll,
  describeUfw,
  evaluateFirewall,
  type Firewall,
  parseFirewalldZone,
  podPolicyOf,
  type Ranges,
} from './firewall.ts';

const timeoutMs = 10_000;

/** Checks the firewall for each IP family of a host. Without firewalld and ufw, it returns only problems. */
export async function checkFirewall(
  host: NodeAddresses & Pick<Host, 'role' | 'cluster' | 'localControlPlanes'>,
  { exportsNfs = false } = {},
): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const address of listAddresses(host)) {
    const family = familyOf(address);
    const pods = parseRanges(host.cluster.networking.podSubnet).find((range) => range.family === family);
    if (pods === undefined || parseIp(address) === undefined) continue;
    const ranges = { podRange: formatCidr(networkOf(pods)), hostRange: await segmentOf(address) };
    const isAlone = !setupOf(host).hasOtherHosts;
    // In a tunnel, packets of hosts have addresses in the range of pods.
    const isRouted = !isAlone && host.cluster.podNetwork.backend === 'host-gw';
    const found = (await gatherFirewalld(address, ranges, isRouted)) ?? (await gatherUfw(ranges));
    const { backend } = host.cluster.podNetwork;
    if (found !== undefined) findings.push(evaluateFirewall({ ...found, isAlone, backend, exportsNfs }, host.role));
    findings.push(...(await checkForwardChains(pods, (...args) => output('nft', ...args))));
  }
  return findings;
}

/** Reads the zone of the hosts' range or of the node's interface, which need not be the default zone. */
async function gatherFirewalld(nodeIp: string, ranges: Ranges, isRouted: boolean): Promise<Firewall | undefined> {
  if ((await output('firewall-cmd', '--state')) === undefined) return undefined;
  const [device] =
    Object.entries(networkInterfaces()).find(([, all]) => all?.some(({ address }) => address === nodeIp)) ?? [];
  const zoneOf = async (subject: string) => (await output('firewall-cmd', `--get-zone-of-${subject}`))?.trim();
  const zone = (await zoneOf(`source=${ranges.hostRange}`)) || (device && (await zoneOf(`interface=${device}`)));
  const listing = (await output('firewall-cmd', ...(zone ? [`--zone=${zone}`] : []), '--list-all')) ?? '';
  const trusted = (await output('firewall-cmd', '--zone=trusted', '--list-sources')) ?? '';
  const allowed = [...parseFirewalldZone(listing, familyOf(nodeIp), ranges.hostRange), ...trusted.split(/\s+/)];
  const podPolicy = isRouted && !acceptsAll.test(listing) ? await gatherPodPolicy(ranges) : undefined;
  return { ...ranges, program: 'firewalld', zone, allowed, podPolicy };
}

async function gatherPodPolicy(ranges: Ranges): Promise<Firewall['podPolicy']> {
  // Before version 1.0, the trusted zone also accepts packets to its sources.
  if ((await output('firewall-cmd', '--version'))?.startsWith('0.') === true) return undefined;
  const { name, rule } = podPolicyOf(ranges);
  const listing = (await output('firewall-cmd', `--info-policy=${name}`)) ?? '';
  if ([rule, 'ingress-zones: ANY', 'egress-zones: ANY'].every((part) => listing.includes(part))) return 'complete';
  return (await output('firewall-cmd', '--permanent', `--info-policy=${name}`)) === undefined ? 'absent' : 'incomplete';
}

/** Forwarding needs no rule of ufw, because the kubelet adds its own to the same chain of iptables. */
async function gatherUfw(ranges: Ranges): Promise<Firewall | undefined> {
  const status = await output('ufw', 'status', 'verbose');
  return status?.startsWith('Status: active') === true ? describeUfw(status, ranges) : undefined;
}

/** Returns the network of the interface with this address, or the address itself if there is no such interface. */
async function segmentOf(address: string): Promise<string> {
  for (const [device, all] of Object.entries(networkInterfaces())) {
    const cidr = all?.find((one) => one.address === address)?.cidr;
    if (!cidr) continue;
    const routes = await gatherRoutes([familyOf(address)]);
    const destinations = routes.filter(({ dev }) => dev === device).map(({ dst }) => dst);
    return hostRangeOf(mustParseCidr(cidr), destinations);
  }
  return address;
}

/** Returns the output of a program, or undefined if it is not installed or fails. */
async function output(program: string, ...args: string[]): Promise<string | undefined> {
  const env = { PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin`, LC_ALL: 'C' };
  try {
    return await runProgram(program, args, { timeoutMs, maxOutputBytes: 1 << 28, env });
  } catch {
    return undefined;
  }
}
