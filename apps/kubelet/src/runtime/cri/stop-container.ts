import { readFile } from 'node:fs/promises';
import { constants } from 'node:os';
import { poll } from '@wherry/basics';
import { type Cri, ignoreNotFound } from '@wherry/grpc/cri';
import { isProcessGone } from '../../cgroups/cgroup-usage.ts';
import { timerDelayMs } from '../../timers.ts';
import { containerLabels } from '../labels.ts';
import { parseVerboseStatus } from './cri-status.ts';

const realTime = { SIGRTMIN: 34, SIGRTMAX: 64 } as const;

/** Stops a container. If the runtime has ignored the stopSignal of its spec, the kubelet sends that signal itself. */
export async function stopContainer(
  cri: Cri,
  containerId: string,
  graceSeconds: number,
  timeoutMs: number,
): Promise<void> {
  // Runtimes convert the timeout to nanoseconds, and values far above 68 years overflow.
  let timeout = Math.min(graceSeconds, 2 ** 31 - 1);
  const read = (verbose: boolean) =>
    cri.runtime.call('ContainerStatus', { containerId, verbose }).catch(ignoreNotFound);
  const { status } = (await read(false)) ?? {};
  const wanted = status?.annotations[containerLabels.stopSignal];
  if (wanted !== undefined && status?.stopSignal === 'RUNTIME_DEFAULT' && timeout > 0) {
    const { pid = 0 } = parseVerboseStatus((await read(true))?.info ?? {});
    if (await sendSignal(containerId, pid, wanted)) {
      const hasExited = async (): Promise<boolean> => (await read(false))?.status?.state !== 'CONTAINER_RUNNING';
      await poll(hasExited, { timeoutMs: timeout * 1000, intervalMs: 100 });
      timeout = 0;
    }
  }
  const deadlineMs = timerDelayMs(timeout * 1000 + timeoutMs);
  await cri.runtime.call('StopContainer', { containerId, timeout }, deadlineMs).catch(ignoreNotFound);
}

/** Returns false unless the process is in the cgroup of the container. It may have ended, or be a virtual machine. */
async function sendSignal(containerId: string, pid: number, name: string): Promise<boolean> {
  try {
    if (!(await readFile(`/proc/${pid}/cgroup`, 'utf8')).includes(containerId)) return false;
    return process.kill(pid, signalNumber(name));
  } catch (error) {
    if (isProcessGone(error)) return false;
    throw error;
  }
}

/** @param name a value of lifecycle.stopSignal, such as SIGUSR1 or SIGRTMIN+3 */
function signalNumber(name: string): number {
  const [, base = '', offset = '0'] = /^(\w+)([+-]\d+)?$/.exec(name) ?? [];
  const numbers: Record<string, number> = { ...constants.signals, SIGCLD: constants.signals.SIGCHLD, ...realTime };
  return (numbers[base] ?? constants.signals.SIGTERM) + Number(offset);
}
