import { familyOf, formatIp, parseCidr, parseIp } from '@wherry/basics';
import {
  booleanFlag,
  durationFlag,
  integerFlag,
  listFlag,
  stringFlag,
  tracingFlags,
  type FlagTable,
  type FlagValues,
} from '@wherry/daemon';
import type { ApiEndpoint, IpFamily } from '@wherry/service-rules';

/** The flags of kube-proxy. Names and defaults are the same as in upstream. */
export const proxyFlags = {
  kubeconfig: stringFlag('Path to a kubeconfig file with the address of the apiserver and the credentials for it'),
  apiserversFile: stringFlag('File that keeps the current addresses of the apiservers, in place of --kubeconfig'),
  hostnameOverride: stringFlag("Name of the node; defaults to the host's name"),
  clusterCidr: stringFlag(
    'CIDR range of pods, or one of each IP family with a comma between them; traffic to Services from other addresses is masqueraded',
  ),
  bindAddress: stringFlag(
    'The IP address that --nodeport-addresses=primary stands for; 0.0.0.0 or :: to use the IP addresses of the Node object',
    '0.0.0.0',
  ),
  healthzBindAddress: stringFlag(
    'The IP address and port to serve /healthz and /livez on; empty to disable',
    '0.0.0.0:10256',
  ),
  metricsBindAddress: stringFlag('The IP address and port to serve /metrics on; empty to disable', '127.0.0.1:10249'),
  proxyMode: stringFlag(
    'The proxy mode to use: iptables, nftables, ipvs, or none if an add-on implements Services and NetworkPolicies',
    'iptables',
  ),
  apiEndpoint: stringFlag(
    'The IP address and port of the API that the control planes announce; its other ports are closed, and no Service can use it',
  ),
  localApiserver: stringFlag(
    'URL of the apiserver on this host; while it is ready, this node may announce --api-endpoint',
  ),
  ipvsScheduler: stringFlag(
    'How the ipvs mode chooses an endpoint: rr (in turn), lc (fewest connections) or sh (by the address of the client)',
    'rr',
  ),
  iptablesSyncPeriod: durationFlag(
    'Interval between full syncs, which compare all rules with the expected ones, in all modes',
    30_000,
    { min: 1 },
  ),
  iptablesMinSyncPeriod: durationFlag(
    'Minimum time between two syncs when Services or endpoints change, in all modes',
    1_000,
  ),
  iptablesMasqueradeBit: integerFlag(
    'The bit of the fwmark (0 to 31) that marks packets for masquerading, in all modes',
    14,
    {
      max: 31,
    },
  ),
  iptablesLocalhostNodeports: booleanFlag(
    'Allow access to NodePort Services on 127.0.0.1; only in the iptables mode',
    true,
  ),
  masqueradeAll: booleanFlag('Masquerade all traffic to cluster IPs of Services', false),
  nodeportAddresses: listFlag(
    'CIDR ranges of the node addresses on which to accept NodePort connections, or "primary"; if empty, all addresses',
  ),
  conntrackMaxPerCore: integerFlag(
    'Number of connections to track for each CPU core; a larger limit of the host stays; 0 leaves the limit as it is',
    32_768,
  ),
  conntrackMin: integerFlag('Minimum number of connections to track, unless --conntrack-max-per-core is 0', 131_072),
  conntrackTcpTimeoutEstablished: durationFlag(
    'Idle timeout for established TCP connections; 0 leaves it as it is',
    86_400_000,
  ),
  conntrackTcpTimeoutCloseWait: durationFlag(
    'Idle timeout for TCP connections in the state CLOSE_WAIT; 0 leaves it as it is',
    3_600_000,
  ),
  networkPolicies: booleanFlag(
    'Enforce NetworkPolicies; disable this if another program enforces them (not in upstream kube-proxy)',
    true,
  ),
  cleanup: booleanFlag('Remove the rules of all modes of kube-proxy and exit', false),
  ...tracingFlags,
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
  const families = flags.clusterCidr?.split(',').map(familyOf) ?? [];
  if (new Set(families).size < families.length)
    throw new Error(
      '--cluster-cidr must be a single CIDR or a dual-stack pair (e.g. 10.100.0.0/16,fde4:8dba:82e1::/48)',
    );
  if (parseIp(flags.bindAddress) === undefined)
    throw new Error(`invalid IP address: ${JSON.stringify(flags.bindAddress)} in --bind-address`);
  if (apiEndpointOf(flags) === undefined && flags.localApiserver !== undefined)
    throw new Error('--local-apiserver needs --api-endpoint');
}

/** @throws {Error} if the flag has no IP address */
export function apiEndpointOf({ apiEndpoint = '' }: ProxyFlags): ApiEndpoint | undefined {
  const given = parseListenAddress('--api-endpoint', apiEndpoint, 6443);
  if (given === undefined) return undefined;
  const ip = parseIp(given.host);
  if (ip === undefined) throw new Error(`invalid IP address: ${JSON.stringify(given.host)} in --api-endpoint`);
  return { address: formatIp(ip), port: given.port };
}

/** Returns the families of --cluster-cidr, the primary one first. Without that flag, --bind-address decides. */
export function configuredFamilies({ clusterCidr, bindAddress }: ProxyFlags): [IpFamily, ...IpFamily[]] {
  const [first = familyOf(bindAddress), ...others] = clusterCidr?.split(',').map(familyOf) ?? [];
  return [first, ...others];
}

/** @throws {Error} if the flag names another scheduler */
export function ipvsSchedulerOf({ ipvsScheduler: name }: ProxyFlags): 'rr' | 'lc' | 'sh' {
  if (name === '') return 'rr';
  if (name === 'rr' || name === 'lc' || name === 'sh') return name;
  throw new Error(`--ipvs-scheduler: unsupported scheduler ${JSON.stringify(name)}; use rr, lc or sh`);
}

/** As in upstream, only the iptables mode opens NodePorts on 127.0.0.1. */
export function hasLocalhostNodePorts({ proxyMode, iptablesLocalhostNodeports }: ProxyFlags): boolean {
  return proxyMode === 'iptables' && iptablesLocalhostNodeports;
}

export interface ListenAddress {
  readonly host: string;
  readonly port: number;
}

/** Returns the addresses of the servers. With IPv6 in use, 0.0.0.0 includes it, as in upstream. */
export function listenAddresses(
  flags: ProxyFlags,
): Record<'healthListen' | 'metricsListen', ListenAddress | undefined> {
  const widen = (listen: ListenAddress | undefined): ListenAddress | undefined =>
    listen?.host === '0.0.0.0' && configuredFamilies(flags).includes(6) ? { ...listen, host: '::' } : listen;
  return {
    healthListen: widen(parseListenAddress('--healthz-bind-address', flags.healthzBindAddress, 10_256)),
    metricsListen: widen(parseListenAddress('--metrics-bind-address', flags.metricsBindAddress, 10_249)),
  };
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
