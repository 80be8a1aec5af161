import { parseDuration } from '@wherry/basics';
import { bootstrapTokenPattern } from '../../certs/bootstrap/token.ts';
import {
  type ClusterConfiguration,
  defaultClusterConfiguration,
  type PodNetworkBackend,
} from '../../config/cluster-configuration.ts';
import type { ConfigurationFile, InitConfiguration } from '../../config/configuration-file.ts';
import { type NetworkFlags, withNetworkFlags } from '../../config/network-flags.ts';
import { removeEmptyFields, type Settings, settingsProblems } from '../../config/settings.ts';
import { runtimeProblems, toSocketUrl } from '../../host/choose-runtime.ts';
import { givenAddressProblems, splitAddresses } from '../../host/network/node-addresses.ts';
import type { ClusterPaths } from '../../host/paths.ts';

export interface InitOptions extends Settings {
  paths: ClusterPaths;
  nodeName: string;
  /** The addresses of this host that a flag or the configuration file gave. The others are detected. */
  givenIps: readonly string[];
  /** URL of the socket of the container runtime, with the scheme unix://. */
  runtimeEndpoint: string;
  uploadCerts: boolean;
  certificateKey: string | undefined;
  token: string | undefined;
  /** Lifetime of the bootstrap token; 0 if it never expires. */
  tokenTtlMs: number;
  ignorePreflightErrors: readonly string[];
  /** Whether to turn on the live-restore of the Docker engine. */
  liveRestore: boolean;
  /** Whether to install missing programs, and to start the runtime. */
  installMissing?: boolean;
}

/** Flags that were set on the command line. The others are undefined. */
export interface InitFlags extends NetworkFlags {
  controlPlaneEndpoint?: string | undefined;
  announceEndpoint?: boolean | undefined;
  nodeIp?: string | undefined;
  certSans?: readonly string[] | undefined;
  backend?: string | undefined;
  nodeName?: string | undefined;
  runtimeEndpoint?: string | undefined;
  certificateKey?: string | undefined;
  token?: string | undefined;
  tokenTtlMs?: number | undefined;
  backupInterval?: string | undefined;
  backupRetention?: number | undefined;
}

export interface HostDefaults {
  nodeName: string;
  runtimeEndpoint: string;
}

const defaultBackupInterval = '24h';
const defaultTtlMs = 24 * 3_600_000;

/** Combines the options. Flags take precedence over the configuration file, and the file over the defaults. */
export function initOptions(
  flags: InitFlags,
  file: Partial<ConfigurationFile>,
  defaults: HostDefaults,
): Omit<InitOptions, 'paths' | 'uploadCerts' | 'ignorePreflightErrors' | 'liveRestore'> {
  const init: InitConfiguration = file.init ?? {};
  const [givenToken] = init.bootstrapTokens ?? [];
  return {
    nodeName: (flags.nodeName ?? init.nodeRegistration?.name ?? defaults.nodeName).toLowerCase(),
    givenIps: splitAddresses(flags.nodeIp ?? init.localAPIEndpoint?.advertiseAddress),
    runtimeEndpoint: toSocketUrl(flags.runtimeEndpoint ?? init.nodeRegistration?.criSocket ?? defaults.runtimeEndpoint),
    cluster: clusterFromFlags(flags, file.cluster ?? defaultClusterConfiguration()),
    kubeletExtraArgs: init.nodeRegistration?.kubeletExtraArgs,
    certificateKey: flags.certificateKey ?? init.certificateKey,
    token: flags.token ?? givenToken?.token,
    tokenTtlMs: flags.tokenTtlMs ?? parseTtl(givenToken?.ttl) ?? defaultTtlMs,
  };
}

/** Returns the problems of the options that do not depend on the host. */
export function initProblems(options: ReturnType<typeof initOptions>): string[] {
  const { token, tokenTtlMs, certificateKey } = options;
  return [
    ...hostProblems(options),
    ...settingsProblems(options),
    ...(token === undefined || bootstrapTokenPattern.test(token)
      ? []
      : [
          '--token: the bootstrap token was not of the form "\\A([a-z0-9]{6})\\.([a-z0-9]{16})\\z"; omit the flag to generate a token',
        ]),
    ...(Number.isFinite(tokenTtlMs) && tokenTtlMs >= 0
      ? []
      : ['--token-ttl: the lifetime of a token must not be negative']),
    ...certificateKeyProblems(certificateKey),
  ];
}

export function hostProblems(options: HostDefaults & Pick<InitOptions, 'givenIps'>): string[] {
  const { nodeName, givenIps, runtimeEndpoint } = options;
  return [
    ...(/^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/.test(nodeName) && nodeName.length <= 253
      ? []
      : [
          `--node-name: ${JSON.stringify(nodeName)} is not a valid node name: use lower-case letters, digits, "-" and "."`,
        ]),
    ...givenAddressProblems(givenIps),
    ...runtimeProblems(runtimeEndpoint),
  ];
}

export function certificateKeyProblems(key: string | undefined): string[] {
  return key === undefined || /^[0-9a-fA-F]{64}$/.test(key)
    ? []
    : ['--certificate-key: the key must have 64 hexadecimal digits; "wherry certs certificate-key" generates one'];
}

function clusterFromFlags(flags: InitFlags, given: ClusterConfiguration): ClusterConfiguration {
  const { podNetwork, backup } = given;
  const interval = flags.backupInterval ?? backup?.interval ?? defaultBackupInterval;
  return removeEmptyFields({
    ...withNetworkFlags(given, flags),
    controlPlaneEndpoint: flags.controlPlaneEndpoint ?? given.controlPlaneEndpoint,
    announceEndpoint: (flags.announceEndpoint ?? given.announceEndpoint) || undefined,
    podNetwork: { backend: (flags.backend as PodNetworkBackend | undefined) ?? podNetwork.backend },
    apiServer: { ...given.apiServer, certSANs: [...(given.apiServer?.certSANs ?? []), ...(flags.certSans ?? [])] },
    backup: {
      ...backup,
      interval: parseDuration(interval) === 0 ? undefined : interval,
      retention: flags.backupRetention ?? backup?.retention,
    },
  });
}

/** Parses the lifetime of a token. The result is NaN if the format is invalid. */
function parseTtl(text: string | undefined): number | undefined {
  return text === undefined ? undefined : (parseDuration(text) ?? Number.NaN);
}
