import { joinHostPort } from '@wherry/basics';
import { parseCaCertHash } from '../../certs/bootstrap/ca-cert-hash.ts';
import { parseBootstrapToken } from '../../certs/bootstrap/token.ts';
import { parseEndpoint } from '../../config/cluster-configuration.ts';
import type { JoinConfiguration } from '../../config/configuration-file.ts';
import { type ExtraArg, extraArgsProblems } from '../../config/extra-args.ts';
import type { Host } from '../../config/host.ts';
import { toSocketUrl } from '../../host/choose-runtime.ts';
import { splitAddresses } from '../../host/network/node-addresses.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { type HostDefaults, hostProblems, certificateKeyProblems } from './init-options.ts';

export interface JoinOptions {
  paths: ClusterPaths;
  role: Host['role'];
  /** Address of an apiserver or of the load balancer, as `host:port`. */
  endpoint: string;
  token: string;
  caCertHashes: readonly string[];
  unsafeSkipCaVerification: boolean;
  nodeName: string;
  /** The addresses of this host that a flag or the configuration file gave. The others are detected. */
  givenIps: readonly string[];
  /** URL of the socket of the container runtime, with the scheme unix://. */
  runtimeEndpoint: string;
  certificateKey: string | undefined;
  kubeletExtraArgs?: ExtraArg[] | undefined;
  ignorePreflightErrors: readonly string[];
  /** Whether to turn on the live-restore of the Docker engine. */
  liveRestore: boolean;
  /** Whether to install missing programs, and to start the runtime. */
  installMissing?: boolean;
}

/** Flags that were set on the command line. The others are undefined. */
export interface JoinFlags {
  endpoint?: string | undefined;
  token?: string | undefined;
  caCertHashes?: readonly string[] | undefined;
  unsafeSkipCaVerification?: boolean | undefined;
  controlPlane?: boolean | undefined;
  certificateKey?: string | undefined;
  nodeName?: string | undefined;
  nodeIp?: string | undefined;
  runtimeEndpoint?: string | undefined;
}

/** Combines the options. Flags take precedence over the configuration file, and the file over the defaults. */
export function joinOptions(
  flags: JoinFlags,
  file: JoinConfiguration = {},
  defaults: HostDefaults,
): Omit<JoinOptions, 'paths' | 'ignorePreflightErrors' | 'liveRestore'> {
  const found = file.discovery?.bootstrapToken ?? {};
  const parsed = parseEndpoint(flags.endpoint ?? found.apiServerEndpoint ?? '');
  return {
    role: flags.controlPlane === true || file.controlPlane !== undefined ? 'control-plane' : 'worker',
    endpoint: parsed === undefined ? (flags.endpoint ?? '') : joinHostPort(parsed.host, parsed.port),
    token: flags.token ?? found.token ?? '',
    caCertHashes: flags.caCertHashes ?? found.caCertHashes ?? [],
    unsafeSkipCaVerification: flags.unsafeSkipCaVerification ?? found.unsafeSkipCAVerification ?? false,
    nodeName: (flags.nodeName ?? file.nodeRegistration?.name ?? defaults.nodeName).toLowerCase(),
    givenIps: splitAddresses(flags.nodeIp ?? file.controlPlane?.localAPIEndpoint?.advertiseAddress),
    runtimeEndpoint: toSocketUrl(flags.runtimeEndpoint ?? file.nodeRegistration?.criSocket ?? defaults.runtimeEndpoint),
    certificateKey: flags.certificateKey ?? file.controlPlane?.certificateKey,
    kubeletExtraArgs: file.nodeRegistration?.kubeletExtraArgs,
  };
}

/**
 * Returns the problems of the options that do not depend on the cluster or the host.
 * @param isMember whether the host already trusts the cluster, and so needs neither token nor hash
 */
export function joinProblems(options: ReturnType<typeof joinOptions>, isMember = false): string[] {
  const { endpoint, token, caCertHashes, unsafeSkipCaVerification, role, certificateKey } = options;
  const hint = 'run "wherry token create --print-join-command" on a control plane to get the complete join command';
  return [
    ...(endpoint === '' ? [`the address of an apiserver is missing; ${hint}`] : []),
    ...(endpoint !== '' && parseEndpoint(endpoint) === undefined
      ? [`${JSON.stringify(endpoint)} is not HOST or HOST:PORT; ${hint}`]
      : []),
    ...(token === '' && !isMember ? [`--token is missing; ${hint}`] : []),
    ...(token === '' ? [] : parseProblems('--token', () => parseBootstrapToken(token), hint)),
    ...(caCertHashes.length === 0 && !unsafeSkipCaVerification && !isMember
      ? [`--discovery-token-ca-cert-hash is missing; ${hint}`]
      : []),
    ...caCertHashes.flatMap((hash) =>
      parseProblems('--discovery-token-ca-cert-hash', () => parseCaCertHash(hash), hint),
    ),
    ...(role === 'worker' && certificateKey !== undefined
      ? ['--certificate-key can only be used with --control-plane; add --control-plane, or omit the key']
      : []),
    ...hostProblems(options),
    ...extraArgsProblems({ kubelet: options.kubeletExtraArgs ?? [] }),
    ...certificateKeyProblems(certificateKey),
  ];
}

function parseProblems(flag: string, parse: () => unknown, remedy: string): string[] {
  try {
    parse();
    return [];
  } catch (error) {
    return [`${flag}: ${(error as Error).message}; ${remedy}`];
  }
}
