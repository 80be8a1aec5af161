import { formatDuration } from '@wherry/basics';
import { runningContainers } from '../pod/state/pod-properties.ts';
import type { KubeletComponents } from '../worker/kubelet-components.ts';
import type { BackupHook } from './parse-hooks.ts';

export type HookParts = Pick<KubeletComponents, 'runtime' | 'containerCache' | 'recorder' | 'log' | 'rootDir' | 'now'>;

export class NotRunningError extends Error {}

const maxOutputLength = 300;

/** @throws {Error} if the command does not succeed within its time */
export async function runHook({ runtime, containerCache }: HookParts, podUid: string, hook: BackupHook): Promise<void> {
  const container = runningContainers(containerCache.pod(podUid)).find(({ name }) => name === hook.container);
  if (container === undefined) throw new NotRunningError(`the container ${hook.container} is not running`);
  const result = await runtime.execSync(container.id, hook.command, hook.timeoutMs);
  if (result === 'timeout') throw new Error(`the command timed out after ${formatDuration(hook.timeoutMs)}`);
  if (result.exitCode === 0) return;
  const output = result.output.trim().slice(-maxOutputLength);
  throw new Error(`the command exited with ${result.exitCode}${output && `: ${output}`}`);
}
