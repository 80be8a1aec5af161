import { setTimeout as sleep } from 'node:timers/promises';
import type { RestClient } from '@wherry/client';
import { addOns } from './add-on-list.ts';
import { readManifest } from './manifest.ts';
import { readWorkloadStatuses } from './workload-status.ts';

const pollMs = 250;

/**
 * Waits until all pods of an add-on are ready.
 * @throws {Error} after the time limit, or as soon as a pod has a problem that only a user can solve
 */
export async function waitForAddOn(
  client: RestClient,
  name: string,
  { timeoutMs, signal }: { timeoutMs: number; signal?: AbortSignal },
): Promise<void> {
  const manifest = addOns.filter((addOn) => addOn.name === name).flatMap(readManifest);
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const pending = (await readWorkloadStatuses(client, manifest)).filter(({ isDone }) => !isDone);
    if (pending.length === 0) return;
    const problem = pending.map((workload) => workload.problem).find((one) => one !== undefined);
    if (problem?.isLasting === true || performance.now() > deadline)
      throw new Error(problem?.message ?? `its pods were not ready after ${timeoutMs / 1000} seconds`);
    await sleep(pollMs, undefined, { signal });
  }
}
