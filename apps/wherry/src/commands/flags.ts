import { string, type Invocation, UsageError, duration, list, bool } from '@wherry/command-line';
import { storeTimeoutMs } from '../config/control-plane.ts';
import type { NetworkFlags } from '../config/network-flags.ts';
import { toSocketUrl } from '../host/choose-runtime.ts';
import { wherryContext } from '../host/kubeconfigs/kubeconfigs.ts';
import { dockerConfigurationPath } from '../host/paths.ts';
import type { Need } from './needs/needs.ts';

export const homeFlag = {
  home: string('Directory of the cluster, if "up", "init" or "join" was run with --home'),
};

/** Returns the arguments of a command. Throws UsageError unless there is exactly one for each name. */
export function requireArguments<const N extends readonly string[]>(
  { args }: Pick<Invocation, 'args'>,
  names: N,
): { [K in keyof N]: string } {
  if (args.length < names.length) throw new UsageError(`${names[args.length]} is not provided`);
  if (args.length > names.length) throw new UsageError(`unexpected argument ${JSON.stringify(args[names.length])}`);
  return args.slice() as { [K in keyof N]: string };
}

/** Returns the `checkArguments` of a command that has exactly these arguments. */
export function exactArguments(...names: string[]): (invocation: Pick<Invocation, 'args'>) => void {
  return (invocation) => void requireArguments(invocation, names);
}

export const noArguments: ReturnType<typeof exactArguments> = exactArguments();

/**
 * Keeps `up`, `down` and `reset` from changing this host's cluster if the command line suggests another one.
 * @param advice how to choose another cluster or host
 */
export function rejectOtherTarget(
  { args, flags, session }: Pick<Invocation, 'args' | 'flags' | 'session'>,
  advice: string,
): void {
  const { namespace = 'default', context = wherryContext } = session.flags;
  if (args.length > 0) throw new UsageError(`unexpected argument ${JSON.stringify(args[0])}; ${advice}`);
  if (flags['name'] || flags['home']) return;
  if (namespace !== 'default') throw new UsageError(`-n is short for --namespace, which selects no cluster; ${advice}`);
  if (context !== wherryContext) throw new UsageError(`--context selects no cluster for this command; ${advice}`);
}

/** The flags that `up` and `init` share. */
export const networkFlags = {
  'pod-network-cidr': string(
    'CIDR range for the IP addresses of pods: IPv4, IPv6, or one of each with a comma between them (default 10.244.0.0/16)',
  ),
  'service-cidr': string(
    'CIDR range for the cluster IPs of Services, with the IP families of --pod-network-cidr (default 10.96.0.0/16)',
  ),
  'proxy-mode': string(
    'How kube-proxy programs the kernel: iptables, nftables, ipvs, or none to leave Services and NetworkPolicies to an add-on (default iptables)',
  ),
  'ipvs-scheduler': string('How the proxy mode ipvs chooses an endpoint: rr, lc or sh (default rr)'),
};

export function readNetworkFlags(given: (name: keyof typeof networkFlags) => string | undefined): NetworkFlags {
  return {
    podCidr: given('pod-network-cidr'),
    serviceCidr: given('service-cidr'),
    proxyMode: given('proxy-mode'),
    ipvsScheduler: given('ipvs-scheduler'),
  };
}

/** Connection flags with etcdctl's names. By default, the certificates of this host's cluster are used. */
export const etcdConnectionFlags = {
  endpoints: list('URLs of the etcd v3 API (default: all members of this cluster)'),
  cacert: string('CA bundle for verifying the serving certificates of the etcd v3 API (PEM)'),
  cert: string('Client certificate for the etcd v3 API (PEM)'),
  key: string('Private key of --cert (PEM)'),
  home: string('Directory of the cluster, if "up", "init" or "join" was run with --home'),
  'command-timeout': duration('Timeout of each request', storeTimeoutMs),
};

/** Returns the needs of a command with `etcdConnectionFlags`. With its own certificates, it can reach any store. */
export function storeNeeds({ flags }: Pick<Invocation<typeof etcdConnectionFlags>, 'flags'>): Need[] {
  return flags.cacert && flags.cert && flags.key ? [] : ['control-plane', 'host-files'];
}

export const runtimeFlags = {
  'container-runtime': string(
    'Container runtime: docker, containerd, cri-o, or the socket of Docker or of a CRI runtime (default: the first of these three that answers)',
  ),
  'container-runtime-endpoint': string('Alias of --container-runtime'),
  'cri-socket': string('Alias of --container-runtime', '', { hidden: true }),
};

export const liveRestoreFlag = {
  'docker-live-restore': bool(
    `Set live-restore in ${dockerConfigurationPath}, so that pods keep running while Docker restarts or is upgraded`,
  ),
};

export const installMissingFlag = {
  'install-missing': bool(
    "Install missing programs and the container runtime from this host's distribution, and start the runtime; they stay if a later step fails",
  ),
};

export const skipIfJoinedFlag = {
  'skip-if-joined': bool(
    'Succeed without a change if this host already belongs to the cluster, with this role and name',
  ),
};

/** Returns the socket that one of `runtimeFlags` names. */
export function givenRuntime(flags: Readonly<Record<keyof typeof runtimeFlags, string>>): string | undefined {
  const given = flags['container-runtime'] || flags['container-runtime-endpoint'] || flags['cri-socket'];
  return given === '' ? undefined : toSocketUrl(given);
}
