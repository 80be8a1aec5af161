import { hostname } from 'node:os';
import { bool, type CommandSpec, list, string, UsageError } from '@wherry/command-line';
import { failOnProblems } from '../../checks/host-checks.ts';
import { defaultRuntime, runtimeChangeProblems } from '../../host/choose-runtime.ts';
import { readConfigurationFile } from '../../host/host-defaults.ts';
import { readJoinedHost } from '../../host/host.ts';
import { clusterPaths } from '../../host/paths.ts';
import { alreadyJoinedMessage } from '../../life-cycle/create/already-joined.ts';
import { joinOptions, joinProblems } from '../../life-cycle/create/join-options.ts';
import { join } from '../../life-cycle/create/join.ts';
import { recoverWorkerRecord } from '../../life-cycle/create/lost-records.ts';
import { rejoin } from '../../life-cycle/create/rejoin.ts';
import { givenRuntime, installMissingFlag, skipIfJoinedFlag, liveRestoreFlag, runtimeFlags } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';

export const joinCommand: CommandSpec = defineClusterCommand({
  name: 'join',
  summary: 'Join this host to a cluster, as a worker or as a control plane',
  usage: 'HOST:PORT [flags]',
  description: `Join this host to a cluster that "wherry init" created.

HOST:PORT is the address of an apiserver, or of the load balancer in front of the apiservers. An IPv6 address has brackets:
[2001:db8::10]:6443. The host and the cluster are checked first. If a check fails, nothing is changed. It is safe to run the
command again if it was interrupted.

On a worker that has already joined, the command repairs the host in place, and keeps its name, pods and volumes. It
changes to the given server, which must belong to the same cluster, and replaces expired certificates. Only this needs a
token.`,
  examples: `# Join as a worker; "wherry token create --print-join-command" on a control plane prints this command
wherry join 192.0.2.10:6443 --token abcdef.0123456789abcdef --discovery-token-ca-cert-hash sha256:...

# Join as a control plane
wherry join 192.0.2.10:6443 --token ... --discovery-token-ca-cert-hash sha256:... --control-plane --certificate-key ...

# Tell a worker that its control plane has a new address
wherry join 192.0.2.20:6443`,
  flags: {
    token: string('Bootstrap token, which "wherry token create" prints on a control plane'),
    'discovery-token': string('Alias of --token', '', { hidden: true }),
    'tls-bootstrap-token': string('Alias of --token', '', { hidden: true }),
    'discovery-token-ca-cert-hash': list(
      "Hash of the public key of the cluster's CA certificate (format sha256:<hex>)",
    ),
    'discovery-token-unsafe-skip-ca-verification': bool('Skip verification of the CA certificate hash'),
    'control-plane': bool(
      'Join as a control plane: run an apiserver, a member of the store, a controller manager and a scheduler',
    ),
    'certificate-key': string(
      'Key for decrypting the certificates that "wherry certs upload" or "wherry init --upload-certs" uploaded',
    ),
    'node-name': string("Name of the node (default: the host's name)"),
    'node-ip': string(
      'IP address at which other hosts reach this one; with dual stack, one of each family may be given (default: the address from which it reaches HOST)',
    ),
    'apiserver-advertise-address': string('Alias of --node-ip'),
    ...runtimeFlags,
    ...liveRestoreFlag,
    ...installMissingFlag,
    ...skipIfJoinedFlag,
    'ignore-preflight-errors': list("Preflight checks whose errors to ignore; 'all' ignores the errors of all checks"),
    config: string('YAML file with a JoinConfiguration; flags take precedence over the file'),
    home: string('Directory for all files of this cluster, instead of /var/lib, /etc, /run and /var/log'),
  },
  needs: ['root'],
  checkArguments: ({ args }) => {
    if (args.length > 1) throw new UsageError(`unexpected argument ${JSON.stringify(args[1])}`);
  },
  run: async ({ flags, args, changed, out }) => {
    const given = (name: keyof typeof flags): string | undefined =>
      changed(name) ? (flags[name] as string) : undefined;
    const nodeIp = given('node-ip') ?? given('apiserver-advertise-address');
    const hashes = flags['discovery-token-ca-cert-hash'];
    const skip = 'discovery-token-unsafe-skip-ca-verification';
    const paths = clusterPaths(flags.home || undefined);
    recoverWorkerRecord(paths);
    const recorded = readJoinedHost(paths);
    const member = recorded?.complete === true && recorded.role === 'worker' ? recorded : undefined;
    const parsed = joinOptions(
      {
        endpoint: args[0],
        token: given('token') ?? given('discovery-token') ?? given('tls-bootstrap-token'),
        caCertHashes: hashes.length === 0 ? undefined : hashes,
        unsafeSkipCaVerification: changed(skip) ? flags[skip] : undefined,
        controlPlane: changed('control-plane') ? flags['control-plane'] : undefined,
        certificateKey: given('certificate-key'),
        nodeName: given('node-name'),
        nodeIp,
        runtimeEndpoint: givenRuntime(flags),
      },
      readConfigurationFile(flags.config, 'join').join,
      member ?? { nodeName: hostname(), runtimeEndpoint: givenRuntime(flags) ?? (await defaultRuntime(paths)) },
    );
    failOnProblems(joinProblems(parsed, member !== undefined));
    failOnProblems(runtimeChangeProblems(parsed.runtimeEndpoint, member?.runtimeEndpoint, 'reset'));
    const skipped = flags['skip-if-joined'] && (await alreadyJoinedMessage(paths, parsed));
    if (skipped) return out(skipped);
    const more = {
      ignorePreflightErrors: flags['ignore-preflight-errors'],
      installMissing: flags['install-missing'],
      liveRestore: flags['docker-live-restore'],
    };
    const options = { ...parsed, ...more, paths };
    out(await (member !== undefined && options.role === 'worker' ? rejoin(options) : join(options)));
  },
});
