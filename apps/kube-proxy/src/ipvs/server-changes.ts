import type { VirtualServer } from './virtual-servers.ts';

export type Scheduler = 'rr' | 'lc' | 'sh';

/** A virtual server in the kernel. */
interface ListedServer {
  /** The address without the port. */
  readonly host: string;
  /** Scheduler and persistence, as options of ipvsadm. */
  readonly options: string;
  readonly endpoints: Map<string, { readonly weight: number; readonly connections: number }>;
}

/** The keys name the servers as ipvsadm's options do: `-t 10.96.0.1:443`. */
export type ListedServers = Map<string, ListedServer>;

const protocolOptions = { tcp: '-t', udp: '-u', sctp: '--sctp-service' };

/** Parses the output of `ipvsadm -Ln`. Servers for firewall marks are left out. */
export function parseServers(text: string): ListedServers {
  const servers = new Map<string, ListedServer>();
  let current: ListedServer | undefined;
  for (const line of text.split('\n')) {
    const [kind = '', address = '', ...rest] = line.trim().split(/\s+/);
    if (kind === '->') {
      const [, weight, active, inactive] = rest.map(Number);
      current?.endpoints.set(address, { weight: weight ?? 0, connections: (active ?? 0) + (inactive ?? 0) });
      continue;
    }
    current = undefined;
    const protocol = kind.toLowerCase();
    if (protocol !== 'tcp' && protocol !== 'udp' && protocol !== 'sctp') continue;
    const seconds = rest.includes('persistent') ? Number(rest[rest.indexOf('persistent') + 1]) : undefined;
    const options = optionsOf(rest[0] ?? '', rest.includes('(sh-fallback)'), seconds);
    current = { host: address.replace(/^\[|]?:\d+$/g, ''), options, endpoints: new Map() };
    servers.set(`${protocolOptions[protocol]} ${address}`, current);
  }
  return servers;
}

/**
 * Returns the commands for `ipvsadm --restore` that give the wanted servers their options and endpoints. An endpoint
 * that is no longer wanted first gets the weight 0, and is removed when it has no connections. UDP has no end of
 * connection, so its endpoints are removed at once.
 */
export function serverUpdates(wanted: readonly VirtualServer[], listed: ListedServers, scheduler: Scheduler): string[] {
  return wanted.flatMap((server) => {
    const key = keyOf(server);
    const old = listed.get(key);
    // Without the fallback, sh refuses the clients of an endpoint with the weight 0.
    const options = optionsOf(scheduler, scheduler === 'sh', server.servicePort.affinitySeconds);
    const verb = old ? '-E' : '-A';
    const commands = old?.options === options ? [] : [`${verb} ${key} ${options}`];
    for (const endpoint of server.endpoints) {
      const weight = old?.endpoints.get(endpoint)?.weight;
      if (weight !== 1) commands.push(`${weight === undefined ? '-a' : '-e'} ${key} -r ${endpoint} -m -w 1`);
    }
    const isWanted = new Set(server.endpoints);
    for (const [endpoint, { weight, connections }] of old?.endpoints ?? []) {
      if (isWanted.has(endpoint)) continue;
      const isDrained = weight === 0 && connections === 0;
      if (isDrained || server.servicePort.protocol === 'udp') commands.push(`-d ${key} -r ${endpoint}`);
      else if (weight !== 0) commands.push(`-e ${key} -r ${endpoint} -m -w 0`);
    }
    return commands;
  });
}

/** Returns the keys of the unwanted servers at these addresses. Servers at others belong to the host. */
export function unwantedServers(
  wanted: readonly VirtualServer[],
  listed: ListedServers,
  ownAddresses: ReadonlySet<string>,
): string[] {
  const isWanted = new Set(wanted.map(keyOf));
  return [...listed].flatMap(([key, { host }]) => (ownAddresses.has(host) && !isWanted.has(key) ? [key] : []));
}

function keyOf({ servicePort, address }: VirtualServer): string {
  return `${protocolOptions[servicePort.protocol]} ${address}`;
}

function optionsOf(scheduler: string, hasFallback: boolean, seconds: number | undefined): string {
  const fallback = hasFallback ? ' -b sh-fallback' : '';
  const persistence = seconds === undefined ? '' : ` -p ${seconds}`;
  return `-s ${scheduler}${fallback}${persistence}`;
}
