import { poll } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { addOns, withNeededAddOn } from './add-on-list.ts';
import { readGatewayProblem } from './gateway/gateway-status.ts';
import { readManifest } from './manifest.ts';
import { readWorkloadStatuses, type PodProblem } from './workload-status.ts';

const pollMs = 250;

/**
 * Waits until all pods of an add-on are ready, and its Gateway is programmed.
 * @throws {Error} after the time limit, or as soon as a pod has a problem that only a user can solve
 */
export async function waitForAddOn(
  client: RestClient,
  name: string,
  { timeoutMs, signal }: { timeoutMs: number; signal?: AbortSignal },
): Promise<void> {
  const manifest = addOns
    .filter((addOn) => addOn.name === name)
    .flatMap(withNeededAddOn)
    .flatMap(readManifest);
  let problem: PodProblem | undefined;
  const isReady = async (): Promise<boolean> => {
    const pending = (await readWorkloadStatuses(client, manifest)).filter(({ isDone }) => !isDone);
    problem = pending.map((workload) => workload.problem).find((one) => one !== undefined);
    if (problem?.isLasting === true) throw new Error(problem.message);
    if (pending.length > 0) return false;
    const message = await readGatewayProblem(client, manifest);
    if (message !== undefined) problem = { message, isLasting: false };
    return message === undefined;
  };
  if (!(await poll(isReady, { timeoutMs, intervalMs: pollMs, signal })))
    throw new Error(problem?.message ?? `its pods were not ready after ${timeoutMs / 1000} seconds`);
}
