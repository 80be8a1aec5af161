import { spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { identifyDaemon, findRunningDaemons, matchesComponent } from '../host/running-daemons.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { commandLineOf, readFileIfExists, signalProcess, startTimeOf, waitUntilLoaded } from '../host/proc.ts';
import type { Component } from './components.ts';
import { formatLogLine } from './log-line.ts';
import { programPath } from './program-path.ts';

const stopTimeoutMs = 15_000;
const pollMs = 50;

/** The process that restarts hanging daemons of `wherry up`: the name of its files, and its flag of `wherry supervise`. */
export const watchdogProcess = { name: 'watchdog', flag: '--only-hanging' } as const;

/** Environment variables of a daemon. */
export interface DaemonEnvironment extends Readonly<Record<string, string>> {
  readonly NODE_OPTIONS: string;
}

/** malloc returns free memory at once. Without these limits, a daemon keeps up to 6 MB that it used only for a moment. */
const returnMemory = { MALLOC_TRIM_THRESHOLD_: '65536', MALLOC_MMAP_THRESHOLD_: '65536', MALLOC_TOP_PAD_: '0' };

/**
 * Sizes of V8's space for young objects, in MB. A small one needs less memory, but more collections. An apiserver would
 * spend a fifth of its time on them under load, while a kubelet creates few objects.
 */
const youngSpace = { apiserver: 8, kubelet: 1, other: 2 };

/**
 * Options of Node.js for a kubelet, which is idle most of the time. V8's compiler for very frequent functions would take
 * 8 MB. It can be switched off only by code, because NODE_OPTIONS may not contain that option. A single thread needs less
 * time than several ones, because each collection of young objects would wake all of them.
 */
const kubeletOptions =
  "--v8-pool-size=1 --import=data:text/javascript,process.getBuiltinModule('v8').setFlagsFromString('--no-turbofan')";

/**
 * Returns environment variables that reduce the memory of a daemon. --expose-gc lets idle daemons release memory. One
 * malloc arena replaces one for each thread. Apiservers keep free memory, because they soon need it again.
 * @param command command line of the daemon
 */
export function daemonEnvironment([, main = '', ...args]: readonly string[]): DaemonEnvironment {
  const name = (['apiserver', 'kubelet'] as const).find((daemon) => main === programPath(daemon)) ?? 'other';
  const own = { apiserver: heapOptions(args), kubelet: [kubeletOptions], other: [] }[name];
  return {
    NODE_OPTIONS: [`--max-semi-space-size=${youngSpace[name]}`, '--expose-gc', ...own].join(' '),
    MALLOC_ARENA_MAX: '1',
    ...(name === 'apiserver' ? {} : returnMemory),
  };
}

/** Returns the option of Node.js for an apiserver's --max-memory-mib. A process cannot change its own heap limit. */
function heapOptions(args: readonly string[]): string[] {
  const mib = args.map((arg) => /^--max-memory-mib=(\d{3,7})$/.exec(arg)?.[1]).findLast((value) => value !== undefined);
  return mib === undefined ? [] : [`--max-old-space-size=${mib}`];
}

/**
 * Returns all environment variables for a daemon that this process starts. Kubelets get their own compile cache, because
 * V8 ignores compiled code of processes with other options.
 */
export function childEnvironment(command: readonly string[]): NodeJS.ProcessEnv {
  const { NODE_COMPILE_CACHE: cache } = process.env;
  const isKubelet = command[1] === programPath('kubelet');
  const ownCache = isKubelet && cache !== undefined ? { NODE_COMPILE_CACHE: join(cache, 'kubelet') } : {};
  return { ...process.env, ...daemonEnvironment(command), ...ownCache };
}

/** Returns the command line of a daemon, which runs with the same Node.js binary as this process. */
export function daemonCommandLine(component: Component): string[] {
  return [process.execPath, programPath(component.app ?? component.name), ...component.args];
}

/**
 * Starts a program that keeps running after this process exits, with a log file and a PID file.
 * @param ended called once, with the exit status or the reason why the program did not start
 */
export function startProcess(
  paths: ClusterPaths,
  name: string,
  command: readonly string[],
  ended?: (reason: string) => void,
): number | undefined {
  const pid = startDetached(paths, name, command, (reason) => ended?.(reason));
  if (pid !== undefined) writePidFile(paths, name, pid);
  else if (ended === undefined) throw new Error(`cannot start ${command[0]}`);
  return pid;
}

/** Starts a program that keeps running after this process exits, without a PID file. */
export function startDetached(
  paths: ClusterPaths,
  name: string,
  command: readonly string[],
  ended: (reason: string) => void,
): number | undefined {
  mkdirSync(paths.log, { recursive: true });
  mkdirSync(paths.run, { recursive: true });
  const log = openSync(logFilePath(paths, name), 'a');
  const [program, ...args] = command as [string, ...string[]];
  const env = childEnvironment(command);
  const child = spawn(program, args, { detached: true, stdio: ['ignore', log, log], cwd: '/', env });
  closeSync(log);
  child.once('error', (error) => ended(error.message));
  child.once('exit', (code, signal) => ended(signal === null ? `exit code ${code}` : `signal ${signal}`));
  child.unref();
  if (child.pid !== undefined) waitUntilLoaded(child.pid);
  return child.pid;
}

/** Process with its start time, which distinguishes it from a later process with the same ID. */
export interface ProcessIdentity {
  pid: number;
  command: readonly string[];
  startedAt: number;
}

/**
 * Finds a running daemon, regardless of the checkout or version from which it was started.
 * @returns `hasPidFile`: whether the PID file contains the ID of this process
 */
export function findRunningDaemon(
  paths: ClusterPaths,
  component: Component,
): (ProcessIdentity & { hasPidFile: boolean }) | undefined {
  const pid = readPid(paths, component.name);
  const named = pid === undefined ? undefined : identifyDaemon(paths, pid);
  if (named !== undefined && matchesComponent(named, component)) return { ...named, hasPidFile: true };
  const found = findRunningDaemons(paths).find((daemon) => matchesComponent(daemon, component));
  return found && { ...found, hasPidFile: false };
}

/**
 * Returns the process in the PID file if its command line contains `requiredArg`. Otherwise the process has ended, or
 * another process has its ID now.
 */
export function findRunningProcess(
  paths: ClusterPaths,
  name: string,
  requiredArg: string,
): ProcessIdentity | undefined {
  const pid = readPid(paths, name);
  if (pid === undefined) return undefined;
  const [command, startedAt] = [commandLineOf(pid), startTimeOf(pid)];
  return command?.includes(requiredArg) === true && startedAt !== undefined ? { pid, command, startedAt } : undefined;
}

/** Stops a process with SIGTERM, or with SIGKILL if it does not exit in time. */
export async function stopProcess(
  found: ProcessIdentity,
  signals: readonly NodeJS.Signals[] = ['SIGTERM', 'SIGKILL'],
): Promise<void> {
  for (const signal of signals) {
    signalProcess(found.pid, signal);
    const deadline = Date.now() + stopTimeoutMs;
    while (isAlive(found) && Date.now() < deadline) await sleep(pollMs);
    if (!isAlive(found)) return;
  }
  throw new Error(`process ${found.pid} did not stop: ${found.command.slice(0, 2).join(' ')}`);
}

export function writePidFile(paths: ClusterPaths, name: string, pid: number): void {
  writeFileSync(pidFile(paths, name), `${pid}\n`);
}

export function removePidFile(paths: ClusterPaths, name: string): void {
  rmSync(pidFile(paths, name), { force: true });
}

/** Stops all daemons of this cluster, in reverse start order. Returns the names of their programs. */
export async function stopRunningDaemons(paths: ClusterPaths): Promise<string[]> {
  const watchdog = findRunningProcess(paths, watchdogProcess.name, watchdogProcess.flag);
  if (watchdog !== undefined) await stopProcess(watchdog, ['SIGKILL']);
  const running = findRunningDaemons(paths).toReversed();
  for (const daemon of running) await stopProcess(daemon);
  return [...new Set(running.map(({ app }) => app))];
}

/** Returns the last lines of a program's log, for error messages. */
export function readLogTail(paths: ClusterPaths, name: string, lines = 15): string {
  const text = readFileIfExists(logFilePath(paths, name)) ?? '';
  return text.trimEnd().split('\n').slice(-lines).map(formatLogLine).join('\n');
}

export function logFilePath(paths: ClusterPaths, name: string): string {
  return join(paths.log, `${name}.log`);
}

/**
 * Returns whether a process is still running. A zombie process, which has no command line, does not count as running.
 */
function isAlive({ pid, startedAt }: ProcessIdentity): boolean {
  return commandLineOf(pid) !== undefined && startTimeOf(pid) === startedAt;
}

export function readPid(paths: ClusterPaths, name: string): number | undefined {
  const pid = Number(readFileIfExists(pidFile(paths, name)) ?? '');
  return Number.isInteger(pid) && pid > 0 ? pid : undefined;
}

function pidFile(paths: ClusterPaths, name: string): string {
  return join(paths.run, `${name}.pid`);
}
