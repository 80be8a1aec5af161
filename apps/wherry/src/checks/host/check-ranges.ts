import {
  bitsOf,
  type Cidr,
  cidrContains,
  cidrsOverlap,
  formatCidr,
  parseCidr,
  parseIp,
  runProgram,
} from '@wherry/basics';
import type { ClusterConfiguration } from '../../config/cluster-configuration.ts';
import { type Family, parseRanges } from '../../config/cluster-ranges.ts';
import type { Finding } from '../../host/finding.ts';
import { whyIpv6IsOff } from '../../host/network/host-address.ts';
import { isOnPath } from '../../host/packages.ts';

/** The fields of `ip -json route`. */
export interface Route {
  dst: string;
  dev?: string;
  gateway?: string;
  protocol?: string;
  /** Absent for the main table. */
  table?: string;
  /** Absent for ordinary routes. */
  type?: string;
}

/** Routing protocol number that marks the routes to the pods of other nodes. */
export const routeProtocol = '201';

/** Routes of these types lead to the host's own addresses, among them those of Services with IPVS, or to another table. */
const ignoredTypes = ['local', 'broadcast', 'anycast', 'multicast', 'throw'];

/** Reads all tables, because VPNs such as Tailscale and strongSwan have their own. */
export async function gatherRoutes(families: readonly Family[]): Promise<Route[]> {
  if (!isOnPath('ip')) return [];
  const env = { PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin` };
  const show = (family: Family): Promise<string> =>
    runProgram('ip', ['-json', `-${family}`, 'route', 'show', 'table', 'all'], { env });
  const texts = await Promise.all(families.filter((family) => family === 4 || whyIpv6IsOff() === undefined).map(show));
  return texts
    .flatMap((text) => JSON.parse(text || '[]') as Route[])
    .filter(({ type = '' }) => !ignoredTypes.includes(type));
}

/**
 * Compares the routes of a host with the ranges of pods and Services. The networks of the host's addresses are among
 * its routes. A route inside a range takes traffic from the cluster; one around it only loses some addresses to it.
 */
export function checkRanges({ networking, podNetwork }: ClusterConfiguration, routes: readonly Route[]): Finding[] {
  const check = 'ranges';
  const remedy =
    'give that network or VPN another range, or remove its route; a new cluster can avoid it with --pod-network-cidr and --service-cidr';
  const foreign = routes.filter(({ dev = '', protocol }) => protocol !== routeProtocol && !dev.startsWith('wherry'));
  const ranges = [
    ['pods', networking.podSubnet],
    ['Services', networking.serviceSubnet],
  ] as const;
  // The routes of a network add-on cannot be told from foreign ones.
  const checked = podNetwork.backend === 'none' ? ranges.slice(1) : ranges;
  const problems = checked.flatMap(([owners, list]) =>
    foreign.flatMap(({ dst, dev = 'no device' }): Finding[] => {
      const target = parseDestination(dst);
      // VPNs replace the default route by two routes with the prefix /1.
      if (target === undefined || target.prefix <= 1) return [];
      const range = parseRanges(list).find((one) => cidrsOverlap(one, target));
      if (range === undefined) return [];
      const text = formatCidr(range);
      const fatal = cidrContains(range, target);
      const effect = fatal ? `it takes traffic from ${owners}` : `machines with addresses in ${text} cannot be reached`;
      const problem = `the route to ${dst} on ${dev} overlaps with ${text}, the range of ${owners}: ${effect}`;
      return [{ check, ok: false, fatal, problem, remedy }];
    }),
  );
  return problems.length > 0
    ? problems
    : [{ check, ok: true, fatal: true, found: 'no route overlaps with pods or Services' }];
}

/** `ip` omits the prefix of a route to a single address. */
export function parseDestination(text: string): Cidr | undefined {
  const ip = parseIp(text);
  return ip === undefined ? parseCidr(text) : { ...ip, prefix: bitsOf(ip) };
}
