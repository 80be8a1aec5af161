import { isTemporaryFailure, RestClient } from '@wherry/client';
import { CliError, statusOf } from '@wherry/command-line';
import type { ClusterPaths } from '../paths.ts';
import { clusterClientConfig } from './kubeconfigs.ts';

export const apiRemedy = 'run "wherry status" on a control plane, which names the cause and the repair';

/**
 * Returns the reason why the API does not work. It reads an object, because an apiserver whose store has no majority
 * still accepts connections.
 */
export async function findApiProblem(client: RestClient, timeoutMs = 8_000): Promise<string | undefined> {
  const signal = AbortSignal.timeout(timeoutMs);
  try {
    // Kubelets may read Services too.
    await client.request({ method: 'GET', path: '/api/v1/namespaces/default/services/kubernetes', signal });
    return undefined;
  } catch (error) {
    if (signal.aborted) return `no answer within ${timeoutMs / 1000} s`;
    // A refusal is an answer. The user may have the permissions for the command, but not for this request.
    return statusOf(error) === undefined || isTemporaryFailure(error) ? (error as Error).message : undefined;
  }
}

/** Ends a command that needs the API within seconds if the API does not work. @throws {CliError} */
export async function requireApi(client: RestClient): Promise<void> {
  const problem = await findApiProblem(client);
  if (problem !== undefined) throw new CliError(`the API of the cluster does not work (${problem}); ${apiRemedy}`);
}

/** Runs one of these checks with the credentials of this host. */
export async function withHostClient<T>(paths: ClusterPaths, check: (client: RestClient) => Promise<T>): Promise<T> {
  await using client = openHostClient(paths);
  return await check(client);
}

/**
 * Returns a client with the permissions of this host: those of an administrator on control planes, or of the kubelet.
 */
export function openHostClient(paths: ClusterPaths): RestClient {
  const config = clusterClientConfig(paths);
  if (config === undefined) throw new CliError('this host has no kubeconfig');
  return new RestClient(config);
}
