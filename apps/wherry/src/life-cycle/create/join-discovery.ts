import { configMaps } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { CliError, statusOf } from '@wherry/command-line';
import { discoverClusterInfo } from '../../certs/bootstrap/discover.ts';
import { blockingProblems, failOnProblems, warningTexts } from '../../checks/host-checks.ts';
import { evaluateClocks } from '../../checks/host/check-clock.ts';
import type { ClusterConfiguration } from '../../config/cluster-configuration.ts';
import { clusterConfigurationKey, clusterConfigurationMapName } from '../../config/cluster-configuration.ts';
import { parseClusterConfiguration } from '../../config/configuration-file.ts';
import type { ClockDifference } from '../../host/clock.ts';
import type { JoinOptions } from './join-options.ts';

const reachTimeoutMs = 30_000;

export interface DiscoveredCluster {
  caPem: string;
  servers: string[];
  cluster: ClusterConfiguration;
  bootstrap: RestClient;
  /** Problems that do not prevent the host from joining. */
  warnings: string[];
}

export type DiscoveryOptions = Pick<
  JoinOptions,
  'endpoint' | 'token' | 'caCertHashes' | 'unsafeSkipCaVerification' | 'ignorePreflightErrors'
>;

/**
 * Fetches the CA certificate, the servers and the configuration of a cluster.
 * @throws {CliError} if the cluster cannot be verified, or if the clocks differ too much
 */
export async function discoverCluster(options: DiscoveryOptions): Promise<DiscoveredCluster> {
  const { endpoint: server, token, caCertHashes, unsafeSkipCaVerification } = options;
  const trust = { token, caCertHashes, unsafeSkipCaVerification };
  let warnings: string[] = [];
  const checkClock = (clock: ClockDifference): void => {
    const findings = evaluateClocks([clock]);
    failOnProblems(blockingProblems(findings, options.ignorePreflightErrors));
    warnings = warningTexts(findings);
  };
  const { caPem, servers } = await discoverClusterInfo({ server, ...trust, timeoutMs: reachTimeoutMs, checkClock });
  const bootstrap = new RestClient({ servers, ca: caPem, token });
  try {
    const { data } = await bootstrap
      .resource(configMaps)
      .get(clusterConfigurationMapName, { namespace: 'kube-system' });
    return { caPem, servers, cluster: parseClusterConfiguration(data?.[clusterConfigurationKey]), bootstrap, warnings };
  } catch (error) {
    await bootstrap[Symbol.asyncDispose]();
    throw explainRejectedToken(error);
  }
}

export function explainRejectedToken(error: unknown): unknown {
  if (statusOf(error)?.code !== 401) return error;
  return new CliError(
    'the cluster rejected the bootstrap token: it has expired, or it does not allow authentication; run "wherry token create --print-join-command" on a control plane to create a new one',
  );
}
