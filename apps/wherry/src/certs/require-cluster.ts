import { configMaps } from '@wherry/api';
import { isTemporaryFailure, type RestClient } from '@wherry/client';
import { CliError, statusOf } from '@wherry/command-line';
import { clusterInfoName, clusterInfoNamespace } from '../bootstrap/cluster-info.ts';

const timeoutMs = 15_000;

/**
 * Reads one public object, which needs an apiserver and a majority of the store.
 * @param reason why the command needs the cluster
 * @throws {CliError} with the next step, if the cluster does not answer
 */
export async function requireCluster(client: RestClient, reason: string): Promise<void> {
  const signal = AbortSignal.timeout(timeoutMs);
  try {
    await client.resource(configMaps).get(clusterInfoName, { namespace: clusterInfoNamespace, signal });
  } catch (error) {
    // A refusal is an answer too.
    if (statusOf(error) !== undefined && !isTemporaryFailure(error)) return;
    throw new CliError(
      `${reason}, and it does not answer (${(error as Error).message}); "wherry status" on a control plane shows how to repair it; then run this command again`,
    );
  }
}
