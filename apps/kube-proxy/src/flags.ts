import { parseCidr } from '@wherry/basics';
import {
  booleanFlag,
  durationFlag,
  integerFlag,
  listFlag,
  stringFlag,
  type FlagTable,
  type FlagValues,
} from '@wherry/daemon';

/** The flags of kube-proxy. Names and defaults are the same as in upstream. */
export const proxyFlags = {
  kubeconfig: stringFlag('Path to a kubeconfig file with the address of the apiserver and the credentials for it'),
  hostnameOverride: stringFlag("Name of the node; defaults to the host's name"),
  clusterCidr: stringFlag('CIDR range of pods; traffic to Services from outside this range is masqueraded'),
  bindAddress: stringFlag(
    'The IP address that --nodeport-addresses=primary stands for; 0.0.0.0 to use the IP address of the Node object',
    '0.0.0.0',
  ),
  healthzBindAddress: stringFlag(
    'The IP address and port to serve /healthz and /livez on; empty to disable',
    '0.0.0.0:10256',
  ),
  metricsBindAddress: stringFlag('The IP address and port to serve /metrics on; empty to disable', '127.0.0.1:10249'),
  iptablesSyncPeriod: durationFlag(
    'Interval between full syncs, which compare all iptables rules with the expected ones',
    30_000,
    { min: 1 },
  ),
  iptablesMinSyncPeriod: durationFlag(
    'Minimum time between two syncs of iptables rules when Services or endpoints change',
    1_000,
  ),
  iptablesMasqueradeBit: integerFlag('The bit of the fwmark (0 to 31) that marks packets for masquerading', 14, {
    max: 31,
  }),
  iptablesLocalhostNodeports: booleanFlag('Allow access to NodePort Services on 127.0.0.1', true),
  masqueradeAll: booleanFlag('Masquerade all traffic to cluster IPs of Services', false),
  nodeportAddresses: listFlag(
    'CIDR ranges of the node addresses on which to accept NodePort connections, or "primary"; if empty, all addresses',
  ),
  conntrackMaxPerCore: integerFlag(
    'Number of connections to track for each CPU core; a larger limit of the host stays; 0 leaves the limit as it is',
    32_768,
  ),
  conntrackMin: integerFlag('Minimum number of connections to track, unless --conntrack-max-per-core is 0', 131_072),
  networkPolicies: booleanFlag(
    'Enforce NetworkPolicies; disable this if another program enforces them (not in upstream kube-proxy)',
    true,
  ),
  cleanup: booleanFlag('Remove all iptables rules of kube-proxy and exit', false),
} satisfies FlagTable;

export type ProxyFlags = FlagValues<typeof proxyFlags>;

/**
 * Checks flags that depend on each other.
 * @throws {Error} with the name of the invalid flag
 */
export function checkProxyFlags(flags: ProxyFlags): void {
  if (flags.iptablesMinSyncPeriod > flags.iptablesSyncPeriod)
    throw new Error('--iptables-min-sync-period must not be greater than --iptables-sync-period');
  const invalid = flags.clusterCidr?.split(',').find((cidr) => parseCidr(cidr) === undefined);
  if (invalid !== undefined) throw new Error(`invalid CIDR address: ${JSON.stringify(invalid)} in --cluster-cidr`);
}

/** Returns the IPv4 CIDR range in --cluster-cidr, which can also contain an IPv6 range. */
export function ipv4ClusterCidr(flags: ProxyFlags): string | undefined {
  return flags.clusterCidr?.split(',').find((cidr) => !cidr.includes(':'));
}

export interface ListenAddress {
  readonly host: string;
  readonly port: number;
}

/**
 * Parses the address of a flag such as --healthz-bind-address: HOST:PORT, [IPV6]:PORT, :PORT or only HOST, which uses
 * the default port. Returns undefined for an empty text.
 */
export function parseListenAddress(flag: string, text: string, defaultPort: number): ListenAddress | undefined {
  if (text === '') return undefined;
  const [, v6, plain, port] = /^(?:\[([\da-f:]+)\]|([^:]*))(?::(\d+))?$/i.exec(text) ?? [];
  const number = port === undefined ? defaultPort : Number(port);
  if ((v6 === undefined && plain === undefined) || number > 65_535)
    throw new Error(`${flag}: expected ADDRESS:PORT, not ${JSON.stringify(text)}`);
  return { host: v6 ?? (plain === '' || plain === undefined ? '0.0.0.0' : plain), port: number };
}
