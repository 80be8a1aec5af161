import { isNodeReady } from '@wherry/api';
import { retry } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { readNode } from '../cluster-api.ts';
import type { SshTarget } from '../ssh.ts';
import { readMembers } from '../store-members.ts';
import { WrongPasswordError } from '../sudo.ts';
import { readBootId } from './host-boot.ts';
import { readWorkloads } from './read-cluster.ts';
import { missingReplicas, type ReadyCounts } from './replicas.ts';

const intervalMs = 2_000;

/**
 * Waits until a host has booted, its node is ready, and its member of the store has caught up.
 * @param formerBootId a boot that must have ended
 */
export async function waitForHost(
  plane: SshTarget,
  host: SshTarget & { readonly nodeName: string },
  formerBootId: string | undefined,
  timeoutMs: number,
): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs;
  const wait = <T>(attempt: () => Promise<T>): Promise<T> => waitUntil(attempt, deadlineMs - performance.now());
  await wait(async () => {
    const bootId = await readBootId(host);
    if (bootId === formerBootId) throw new CliError(`${host.ssh} has not shut down`);
    const node = await readNode(plane, host.nodeName);
    // The kubelet writes both fields at once, so a condition from before the reboot does not count.
    if (node?.status?.nodeInfo?.bootID !== bootId || !isNodeReady(node))
      throw new CliError(`${host.ssh} has booted, but the node ${host.nodeName} is not ready`);
  });
  const members = await wait(() => readMembers(plane));
  if (!members.some(({ name }) => name === host.nodeName)) return;
  // The store goes on writing, so the member only has to reach this point.
  const goal = Math.max(...members.map(({ appliedIndex = 0 }) => appliedIndex));
  await wait(async () => {
    const member = (await readMembers(plane)).find(({ name }) => name === host.nodeName);
    if ((member?.appliedIndex ?? -1) < goal)
      throw new CliError(
        `the member ${host.nodeName} of the store has not caught up: ${member?.problem ?? 'it is behind'}`,
      );
  });
}

/** Waits until the workloads of a node have as many ready pods as before its drain. */
export function waitForReplicas(plane: SshTarget, before: ReadyCounts, timeoutMs: number): Promise<void> {
  return waitUntil(async () => {
    const missing = missingReplicas(await readWorkloads(plane), before);
    if (missing.length > 0) throw new CliError(missing.join('; '));
  }, timeoutMs);
}

/** A password that sudo has rejected is not tried again, because that could lock the account. */
function waitUntil<T>(attempt: () => Promise<T>, timeoutMs: number): Promise<T> {
  return retry(attempt, { timeoutMs, intervalMs, isTemporary: (error) => !(error instanceof WrongPasswordError) });
}
