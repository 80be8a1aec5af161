import { existsSync } from 'node:fs';
import { retry, runProgram } from '@wherry/basics';
import type { PodIdentity, SandboxStatus } from '../runtime/container-runtime.ts';
import { inspectAll, type RuntimeReader } from '../runtime/inspect-all.ts';
import { isConnectionError } from '../runtime/runtime-error.ts';
import type { SandboxKey } from './network.ts';

/** A running sandbox with its own network namespace. Lost records of addresses are rebuilt from these sandboxes. */
export interface ExistingSandbox extends SandboxStatus {
  readonly key: SandboxKey;
  readonly pod: PodIdentity;
}

export async function findExistingSandboxes(runtime: RuntimeReader): Promise<ExistingSandbox[]> {
  const inspect = () => Array.fromAsync(inspectAll(runtime, ({ isSandbox }) => isSandbox));
  const all = await retry(inspect, { timeoutMs: 120_000, intervalMs: 1_000, isTemporary: isConnectionError });
  return all
    .filter((one) => one.kind === 'sandbox')
    .filter(({ sandbox }) => sandbox.running && !sandbox.hostNetwork)
    .map(({ pod, sandbox }) => ({ ...sandbox, pod, key: { podUid: pod.uid, attempt: sandbox.attempt } }));
}

/** Returns the addresses of the interface eth0 of a sandbox; none if the sandbox has ended. */
export async function readSandboxAddresses({ pid }: ExistingSandbox): Promise<string[]> {
  try {
    const text = await runProgram('nsenter', ['-t', String(pid), '-n', 'ip', '-o', 'addr', 'show', 'scope', 'global']);
    return [...text.matchAll(/^\d+: eth0 +inet6? ([\da-f.:]+)/gm)].map((match) => match[1]!);
  } catch (error) {
    if (existsSync(`/proc/${pid}/ns/net`)) throw error;
    return [];
  }
}
