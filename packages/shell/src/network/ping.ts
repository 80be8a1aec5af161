import { Options } from '../commands/options.ts';
import { untilAborted } from '../kernel/condition.ts';
import { CommandError } from '../kernel/errors.ts';
import type { Task } from '../kernel/task.ts';
import { reportOutside } from './connections.ts';
import { requireHost } from './resolver.ts';

const defaultIntervalMs = 1000;
const defaultReplyTimeoutMs = 10_000;

/**
 * `ping [-q] [-c COUNT] [-i INTERVAL] [-W TIMEOUT] [-w DEADLINE] HOST` succeeds if the host answers at least once.
 * The statistics are also printed after Ctrl-C.
 */
export async function ping(task: Task): Promise<number> {
  const options = new Options(task, 'q c= i= w= W=');
  const [host] = options.expect(1, 1);
  const count = options.count('c', 0) || Infinity;
  const { address } = await requireHost(task, host);
  await task.print(`PING ${host} (${address}): 56 data bytes\n`);
  if (task.files.user.capabilities?.has('NET_RAW') === false) {
    task.notSimulated('that ping fails in some images, such as busybox, without the capability NET_RAW', 'network');
  }

  let sent = 0;
  let received = 0;
  const sendAll = async (signal: AbortSignal) => {
    const pause = (ms: number) => task.withTimeout(ms, untilAborted, signal);
    while (sent < count) {
      if (sent > 0) await pause(options.durationMs('i') ?? defaultIntervalMs);
      await task.work();
      const result = task.system.network.ping(address);
      if (result === 'outside') {
        const failure = reportOutside(task, address);
        throw new CommandError(`sendto: ${failure}`);
      }
      const sequence = sent;
      sent++;
      if (result !== 'answered') continue;
      received++;
      if (!options.has('q')) await task.print(`64 bytes from ${address}: seq=${sequence} ttl=64 time=0.000 ms\n`);
    }
    if (received === 0) await pause(options.durationMs('W') ?? defaultReplyTimeoutMs);
  };
  const interrupted = new Promise<void>((resolve) => task.onSignal('INT', resolve));
  const deadlineMs = options.durationMs('w') || Infinity;
  await task.withTimeout(deadlineMs, (signal) => Promise.race([sendAll(signal), interrupted]));

  const lostPercent = sent === 0 ? 0 : Math.floor((100 * (sent - received)) / sent);
  const totals = `${sent} packets transmitted, ${received} packets received, ${lostPercent}% packet loss`;
  await task.print(`\n--- ${host} ping statistics ---\n${totals}\n`);
  if (received === 0) return 1;
  await task.print('round-trip min/avg/max = 0.000/0.000/0.000 ms\n');
  return 0;
}
