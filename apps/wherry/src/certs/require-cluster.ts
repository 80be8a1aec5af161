import type { RestClient } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import { findApiProblem } from '../host/api-problem.ts';

const timeoutMs = 15_000;

/**
 * Reads one object, which needs an apiserver and a majority of the store.
 * @param reason why the command needs the cluster
 * @throws {CliError} with the next step, if the cluster does not answer
 */
export async function requireCluster(client: RestClient, reason: string): Promise<void> {
  const problem = await findApiProblem(client, timeoutMs);
  if (problem !== undefined) {
    throw new CliError(
      `${reason}, and it does not answer (${problem}); "wherry status" on a control plane shows how to repair it; then run this command again`,
    );
  }
}
