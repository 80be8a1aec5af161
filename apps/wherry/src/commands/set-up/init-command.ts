import { hostname } from 'node:os';
import { bool, type CommandSpec, duration, int, type Invocation, list, string } from '@wherry/command-line';
import { failOnProblems } from '../../checks/host-checks.ts';
import { networkFlagProblems } from '../../config/network-flags.ts';
import { defaultRuntime } from '../../host/choose-runtime.ts';
import { readConfigurationFile } from '../../host/host-defaults.ts';
import { type ClusterPaths, clusterPaths } from '../../host/paths.ts';
import { alreadyJoinedMessage } from '../../life-cycle/create/already-joined.ts';
import { initOptions, initProblems } from '../../life-cycle/create/init-options.ts';
import { init } from '../../life-cycle/create/init.ts';
import {
  givenRuntime,
  installMissingFlag,
  skipIfJoinedFlag,
  liveRestoreFlag,
  runtimeFlags,
  networkFlags,
  readNetworkFlags,
  noArguments,
} from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';

const initFlags = {
  'control-plane-endpoint': string(
    'Stable address of the control plane, as HOST or HOST:PORT, such as that of a load balancer in front of the apiservers',
  ),
  'announce-endpoint': bool(
    'Let one ready control plane at a time have the IP address of --control-plane-endpoint, which must be a free one in their network segment',
  ),
  'apiserver-advertise-address': string(
    'IP address at which other hosts reach this one; with dual stack, one of each family may be given (default: the address of the interface with the default route)',
  ),
  'node-ip': string('Alias of --apiserver-advertise-address'),
  'apiserver-cert-extra-sans': list("Additional DNS names and IP addresses for the apiserver's serving certificate"),
  ...networkFlags,
  'service-dns-domain': string('DNS domain of Services, which cannot be changed later (default cluster.local)'),
  'pod-network-backend': string(
    'How to connect pods on different nodes: vxlan (tunnels), wireguard (encrypted tunnels; workers can be behind NAT), host-gw (routes; all nodes must be in one network segment) or none (you install a network add-on) (default vxlan)',
  ),
  'node-name': string("Name of the node (default: the host's name)"),
  ...runtimeFlags,
  ...liveRestoreFlag,
  ...installMissingFlag,
  ...skipIfJoinedFlag,
  'upload-certs': bool(
    'Upload the certificates that control planes share, encrypted, to a Secret that expires after two hours',
  ),
  'certificate-key': string('Key for encrypting the uploaded certificates (default: a random key)'),
  token: string('Bootstrap token with which other hosts join (default: a random token)'),
  'token-ttl': duration('Lifetime of the bootstrap token; 0 for no expiration', 24 * 3_600_000),
  'backup-interval': string(
    'Interval of scheduled backups on every control plane, which contain the keys of the cluster; 0 for none (default 24h)',
  ),
  'backup-retention': int('Number of scheduled backups to keep on each control plane', 5),
  'ignore-preflight-errors': list("Preflight checks whose errors to ignore; 'all' ignores the errors of all checks"),
  config: string('YAML file with a ClusterConfiguration and an InitConfiguration; flags take precedence over the file'),
  home: string('Directory for all files of this cluster, instead of /var/lib, /etc, /run and /var/log'),
};

export const initCommand: CommandSpec = defineClusterCommand({
  name: 'init',
  summary: 'Create a cluster, with this host as its first control plane',
  usage: '[flags]',
  description: `Create a cluster, with this host as its first control plane, and print the commands with which other hosts join.

The host is checked first. If a check fails, nothing is changed. It is safe to run the command again if it was
interrupted.`,
  examples: `# Create a cluster, with this host as its first control plane
wherry init

# Create a cluster whose control planes will be behind a load balancer
wherry init --control-plane-endpoint=k8s.example.com:6443 --upload-certs

# Create a cluster whose control planes share a free address of their network
wherry init --control-plane-endpoint=192.168.1.50 --announce-endpoint --upload-certs

# Create a cluster with IPv4 and IPv6, and with nftables
wherry init --pod-network-cidr=10.244.0.0/16,fd00:10:244::/56 --service-cidr=10.96.0.0/16,fd00:10:96::/112 --proxy-mode=nftables`,
  flags: initFlags,
  needs: ['root'],
  checkArguments: noArguments,
  run: async ({ flags, changed, out }) => {
    const paths = clusterPaths(flags.home || undefined);
    const options = await readInitOptions({ flags, changed }, paths);
    const skipped =
      flags['skip-if-joined'] && (await alreadyJoinedMessage(paths, { ...options, role: 'control-plane' }));
    if (skipped) return out(skipped);
    const more = {
      uploadCerts: flags['upload-certs'],
      ignorePreflightErrors: flags['ignore-preflight-errors'],
      installMissing: flags['install-missing'],
    };
    out(await init({ ...options, ...more, paths, liveRestore: flags['docker-live-restore'] }));
  },
});

/** Combines the flags with the file of --config. @throws {CliError} if the result is invalid */
export async function readInitOptions(
  { flags, changed }: Pick<Invocation<typeof initFlags>, 'flags' | 'changed'>,
  paths: ClusterPaths,
): Promise<ReturnType<typeof initOptions>> {
  const given = (name: keyof typeof flags): string | undefined => (changed(name) ? (flags[name] as string) : undefined);
  const nodeIp = given('apiserver-advertise-address') ?? given('node-ip');
  const network = readNetworkFlags(given);
  const options = initOptions(
    {
      controlPlaneEndpoint: given('control-plane-endpoint'),
      announceEndpoint: changed('announce-endpoint') ? flags['announce-endpoint'] : undefined,
      nodeIp,
      certSans: flags['apiserver-cert-extra-sans'],
      ...network,
      dnsDomain: given('service-dns-domain'),
      backend: given('pod-network-backend'),
      nodeName: given('node-name'),
      runtimeEndpoint: givenRuntime(flags),
      certificateKey: given('certificate-key'),
      token: given('token'),
      tokenTtlMs: changed('token-ttl') ? flags['token-ttl'] : undefined,
      backupInterval: given('backup-interval'),
      backupRetention: changed('backup-retention') ? flags['backup-retention'] : undefined,
    },
    readConfigurationFile(flags.config, 'init'),
    { nodeName: hostname(), runtimeEndpoint: givenRuntime(flags) ?? (await defaultRuntime(paths)) },
  );
  failOnProblems([...initProblems(options), ...networkFlagProblems(options.cluster, network)]);
  return options;
}
