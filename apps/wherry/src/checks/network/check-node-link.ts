import {
  addressAt,
  bitsOf,
  familyOf,
  formatCidr,
  formatIp,
  mustParseIp,
  networkOf,
  ProgramError,
  runProgram,
} from '@wherry/basics';
import type { Host } from '../../config/host.ts';
import { setupOf } from '../../config/setup.ts';
import type { Finding } from '../../host/finding.ts';
import { listAddresses, type NodeAddresses } from '../../host/network/node-addresses.ts';
import { isOnPath } from '../../host/packages.ts';

/** The fields of `ip -json address`. */
interface Link {
  ifname: string;
  mtu: number;
  flags: string[];
  addr_info: { local: string; prefixlen: number }[];
}

const minIpv6Mtu = 1_280;
const vxlanIpv6Bytes = 70;

/** Checks that the interfaces with the node's addresses can connect it to other hosts. Returns only problems. */
export async function checkNodeLinks(
  host: NodeAddresses & Pick<Host, 'role' | 'cluster' | 'localControlPlanes'>,
): Promise<Finding[]> {
  if (!setupOf(host).hasOtherHosts || !isOnPath('ip')) return [];
  const findings: Finding[] = [];
  for (const link of await runIp<Link>('address', 'show')) {
    for (const { local, prefixlen } of link.addr_info) {
      if (!listAddresses(host).includes(local)) continue;
      findings.push(...checkBackend(link, local, host.cluster.podNetwork.backend));
      findings.push(...(await checkLocalRoute(link, local, prefixlen)));
    }
  }
  return findings;
}

function checkBackend({ ifname, mtu, flags }: Link, address: string, backend: string): Finding[] {
  const warning = { check: 'interface', ok: false, fatal: false };
  if (backend === 'host-gw' && flags.includes('POINTOPOINT')) {
    const problem = `${address} is on the tunnel ${ifname}, but host-gw needs all hosts in one network segment`;
    return [{ ...warning, problem, remedy: 'create the cluster with --pod-network-backend=vxlan' }];
  }
  const neededMtu = minIpv6Mtu + vxlanIpv6Bytes;
  if (backend !== 'vxlan' || familyOf(address) === 4 || mtu >= neededMtu) return [];
  const problem = `the MTU of ${ifname} is ${mtu}, but IPv6 in VXLAN needs ${neededMtu}`;
  const remedy = 'raise the MTU if that network allows it, or create the cluster with IPv4 ranges only';
  return [{ ...warning, problem, remedy }];
}

/** Finds a VPN whose routing table takes the packets to the host's neighbours. It sends no packet. */
async function checkLocalRoute({ ifname }: Link, address: string, prefix: number): Promise<Finding[]> {
  const network = networkOf({ ...mustParseIp(address), prefix });
  if (prefix > bitsOf(network) - 2) return [];
  const first = formatIp(addressAt(network, 1));
  const neighbour = first === address ? formatIp(addressAt(network, 2)) : first;
  const [route] = await runIp<{ dev?: string; table?: string }>('route', 'get', neighbour).catch((error: unknown) => {
    // The kernel has no route while the interface is down, which the check `address` reports.
    if (error instanceof ProgramError && error.message.includes('RTNETLINK answers')) return [];
    throw error;
  });
  if (route?.table === undefined || route.dev === ifname || route.dev === 'lo') return [];
  const range = formatCidr(network);
  const problem = `the routing table ${route.table} sends packets for ${range}, the network of ${ifname}, to ${route.dev}: other hosts may not reach this one`;
  const remedy = `exclude the local network in the settings of that VPN, or run "ip -${network.family} rule add priority 2500 to ${range} lookup main" at each boot`;
  return [{ check: 'local network', ok: false, fatal: false, problem, remedy }];
}

async function runIp<T>(...args: string[]): Promise<T[]> {
  const env = { PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin` };
  return JSON.parse((await runProgram('ip', ['-json', ...args], { timeoutMs: 10_000, env })) || '[]') as T[];
}
