import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { unlessFailing, succeeds } from '../expected-errors.ts';

/** Number of clock ticks per second on all supported platforms. The times in /proc/PID/stat are in clock ticks. */
const ticksPerSecond = 100;
/** ESRCH means that the process ended while its file in /proc was read. */
const missing = ['ENOENT', 'ESRCH'];

/** Returns the command line of a process; undefined if it has ended. */
export function commandLineOf(pid: number): string[] | undefined {
  const words = readFileIfExists(`/proc/${pid}/cmdline`)?.split('\0').slice(0, -1);
  return words === undefined || words.length === 0 ? undefined : words;
}

const loadTimeoutMs = 5_000;
const loadPollMs = 1;

/**
 * Waits until the kernel has loaded the program of a process that was just started. Until then the process has no
 * command line, just like one that has ended.
 */
export function waitUntilLoaded(pid: number): void {
  const deadline = Date.now() + loadTimeoutMs;
  const never = new Int32Array(new SharedArrayBuffer(4));
  while (commandLineOf(pid) === undefined && !hasEnded(pid) && Date.now() < deadline)
    Atomics.wait(never, 0, 0, loadPollMs);
}

/**
 * Returns whether a process has ended. A zombie process has ended, although its parent has not yet read its exit code.
 */
export function hasEnded(pid: number): boolean {
  const stat = readFileIfExists(`/proc/${pid}/stat`);
  return stat === undefined || ['Z', 'X'].includes(stat.charAt(stat.lastIndexOf(')') + 2));
}

/** Returns whether the main thread of a process is running, or is waiting for a CPU or a disk. */
export function isBusy(pid: number): boolean {
  const stat = readFileIfExists(`/proc/${pid}/stat`) ?? '';
  return ['R', 'D'].includes(stat.charAt(stat.lastIndexOf(')') + 2));
}

/** Returns the file to which a process writes its standard output. */
export function stdoutPathOf(pid: number): string | undefined {
  return unlessFailing(missing, () => readlinkSync(`/proc/${pid}/fd/1`));
}

/** Returns the start time of a process in milliseconds since 1970. */
export function startTimeOf(pid: number): number | undefined {
  const stat = readFileIfExists(`/proc/${pid}/stat`);
  const boot = /^btime (\d+)$/m.exec(readFileSync('/proc/stat', 'utf8'))?.[1];
  if (stat === undefined || boot === undefined) return undefined;
  // The second field is the program's name in brackets, which can contain spaces. The start time is field 22.
  const ticks = Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19]);
  return Math.round(Number(boot) * 1000 + (ticks / ticksPerSecond) * 1000);
}

/**
 * Returns whether a debugger holds a process: a tracer such as gdb has stopped it, or Node's inspector is open and the
 * main thread sleeps, as it does at a breakpoint.
 */
export function isStoppedInDebugger(pid: number): boolean {
  const stat = readFileIfExists(`/proc/${pid}/stat`) ?? '';
  const state = stat.charAt(stat.lastIndexOf(')') + 2);
  if (state !== 'S') return state === 't';
  const threads = unlessFailing(missing, () => readdirSync(`/proc/${pid}/task`)) ?? [];
  return threads.some((thread) => readFileIfExists(`/proc/${pid}/task/${thread}/comm`) === 'InspectorIo\n');
}

/** @returns false if the process has ended */
export function signalProcess(pid: number, signal: NodeJS.Signals): boolean {
  return succeeds(['ESRCH'], () => process.kill(pid, signal));
}

export function readFileIfExists(path: string): string | undefined {
  return unlessFailing(missing, () => readFileSync(path, 'utf8'));
}

export function effectiveCapabilities(): bigint {
  return BigInt(`0x${/^CapEff:\s*([0-9a-f]+)$/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '0'}`);
}
