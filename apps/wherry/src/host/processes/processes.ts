import { spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readdirSync, rmSync, writeFileSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { poll, runProgram } from '@wherry/basics';
import { programPath } from '@wherry/bundle/program-path';
import type { Component } from '../../config/host.ts';
import { type ClusterPaths, clusterPaths } from '../paths.ts';
import { formatLogLine } from './log-line.ts';
import { commandLineOf, readFileIfExists, signalProcess, startTimeOf, stdoutPathOf, waitUntilLoaded } from './proc.ts';
import { findRunningDaemons, identifyDaemon, isSameFolder, matchesComponent } from './running-daemons.ts';

const timeoutMs = 180_000;

const stopTimeoutMs = 15_000;
const maxTailBytes = 256 << 10;
/** Limits of V8's space for young objects. It grows only under load, and an idle daemon releases it. */
const youngSpacesMb = { apiserver: 32, 'controller-manager': 16, scheduler: 16 };
/**
 * In the control plane, glibc maps buffers of this size separately, and returns them when they are freed. Its heap would
 * keep the size of the largest load for ever. The buffers for records of TLS are smaller, and stay fast.
 */
const minMappedBytes = 24 * 1024;

/**
 * Returns environment variables that reduce the memory of a daemon. V8's space for young objects is small, except in the
 * control plane, which would spend a fifth of its time on collections under load. --expose-gc lets idle daemons release
 * memory. One malloc arena replaces one for each thread.
 * @param command command line of the daemon
 */
export function daemonEnvironment([, main = '', ...args]: readonly string[]): Record<string, string> {
  const controlPlaneMb = Object.entries(youngSpacesMb).find(([app]) => main === programPath(app))?.[1];
  const options = [`--max-semi-space-size=${controlPlaneMb ?? 2}`, '--expose-gc', ...heapOptions(args)];
  const environment = { NODE_OPTIONS: options.join(' '), MALLOC_ARENA_MAX: '1' };
  if (controlPlaneMb === undefined) return environment;
  return { ...environment, MALLOC_MMAP_THRESHOLD_: String(minMappedBytes) };
}

/** Returns the option of Node.js for an apiserver's --max-memory-mib. A process cannot change its own heap limit. */
function heapOptions(args: readonly string[]): string[] {
  const mib = args.map((arg) => /^--max-memory-mib=(\d{3,7})$/.exec(arg)?.[1]).findLast((value) => value !== undefined);
  return mib === undefined ? [] : [`--max-old-space-size=${mib}`];
}

/** Returns the command line of a daemon, which runs with the same Node.js binary as this process. */
export function daemonCommandLine(component: Component): string[] {
  return [process.execPath, programPath(component.app ?? component.name), ...component.args];
}

/** Returns the command line of a `wherry` command of this installation, for the given cluster. */
export function wherryCommandLine(paths: ClusterPaths, ...args: string[]): string[] {
  return [process.execPath, programPath('wherry'), ...args, ...homeArgs(paths)];
}

export function supervisorCommandLine(paths: ClusterPaths, ...args: string[]): string[] {
  return [process.execPath, programPath('supervise'), ...args, ...homeArgs(paths)];
}

export function homeArgs(paths: ClusterPaths): string[] {
  return paths.state === clusterPaths().state ? [] : [`--home=${paths.home}`];
}

/**
 * Starts a program that keeps running after this process exits, with a log file and a PID file.
 * @param ended called once, with the exit status or the reason why the program did not start
 * @param output replaces the log file with the output of this process
 */
export function startProcess(
  paths: ClusterPaths,
  name: string,
  command: readonly string[],
  ended?: (reason: string) => void,
  output?: 'inherit',
): number | undefined {
  const pid = startDetached(paths, name, command, (reason) => ended?.(reason), output);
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
  output?: 'inherit',
): number | undefined {
  mkdirSync(paths.log, { recursive: true });
  mkdirSync(paths.run, { recursive: true });
  const log = output ?? openSync(logFilePath(paths, name), 'a');
  const [program, ...args] = command as [string, ...string[]];
  const env = { ...process.env, ...daemonEnvironment(command) };
  const child = spawn(program, args, { detached: true, stdio: ['ignore', log, log], cwd: '/', env });
  if (log !== 'inherit') closeSync(log);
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
 * Returns the process in the PID file if its command line contains `requiredArg`, because another process may have its
 * ID now. If the file is lost, the process is recognized by its log file.
 */
export function findRunningProcess(
  paths: ClusterPaths,
  name: string,
  requiredArg: string,
): ProcessIdentity | undefined {
  const hasArg = (pid: number): boolean => commandLineOf(pid)?.includes(requiredArg) === true;
  const hasLog = (pid: number): boolean =>
    stdoutPathOf(pid) === logFilePath(paths, name) && isSameFolder(pid, paths.log, paths.log);
  const recorded = readPid(paths, name);
  const all = (): number[] => readdirSync('/proc').map(Number).filter(Number.isInteger);
  const pid = recorded !== undefined && hasArg(recorded) ? recorded : all().find((one) => hasArg(one) && hasLog(one));
  if (pid === undefined) return undefined;
  const command = commandLineOf(pid);
  const startedAt = startTimeOf(pid);
  return command !== undefined && startedAt !== undefined ? { pid, command, startedAt } : undefined;
}

/** Stops a process with SIGTERM, or with SIGKILL if it does not exit in time. */
export async function stopProcess(
  found: ProcessIdentity,
  signals: readonly NodeJS.Signals[] = ['SIGTERM', 'SIGKILL'],
): Promise<void> {
  for (const signal of signals) {
    signalProcess(found.pid, signal);
    if (await poll(() => !isAlive(found), { timeoutMs: stopTimeoutMs })) return;
  }
  throw new Error(`process ${found.pid} did not stop: ${found.command.slice(0, 2).join(' ')}`);
}

export function writePidFile(paths: ClusterPaths, name: string, pid: number): void {
  writeFileSync(pidFile(paths, name), `${pid}\n`);
}

export function removePidFile(paths: ClusterPaths, name: string): void {
  rmSync(pidFile(paths, name), { force: true });
}

/** Stops the process that `wherry up` of version 0.2 runs instead of the supervisor. */
export async function stopOldWatchdog(paths: ClusterPaths): Promise<void> {
  const watchdog = findRunningProcess(paths, 'watchdog', '--only-hanging');
  if (watchdog !== undefined) await stopProcess(watchdog, ['SIGKILL']);
  removePidFile(paths, 'watchdog');
}

/** Stops all daemons of this cluster, in reverse start order. Returns the names of their programs. */
export async function stopRunningDaemons(paths: ClusterPaths): Promise<string[]> {
  await stopOldWatchdog(paths);
  const running = findRunningDaemons(paths).toReversed();
  for (const daemon of running) await stopProcess(daemon);
  return [...new Set(running.map(({ app }) => app))];
}

/** Returns the last lines of a program's log, for error messages. */
export function readLogTail(paths: ClusterPaths, name: string, lines = 15): string {
  return readLastLines(paths, name).slice(-lines).map(formatLogLine).join('\n');
}

/** Reads only the end of a log, which can be large. */
export function readLastLines(paths: ClusterPaths, name: string): string[] {
  const size = statSync(logFilePath(paths, name), { throwIfNoEntry: false })?.size;
  if (size === undefined) return [];
  const file = openSync(logFilePath(paths, name), 'r');
  const tail = Buffer.alloc(Math.min(size, maxTailBytes));
  try {
    const length = readSync(file, tail, { position: size - tail.length });
    return tail.toString('utf8', 0, length).trimEnd().split('\n');
  } finally {
    closeSync(file);
  }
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

/** Runs a `wherry` command as the administrator of the cluster, without the user's kuberc, and returns its output. */
export async function runWherry(paths: Pick<ClusterPaths, 'adminKubeconfig'>, args: string[]): Promise<string> {
  const command = [programPath('wherry'), `--kubeconfig=${paths.adminKubeconfig}`, ...args];
  return (await runProgram(process.execPath, command, { timeoutMs, env: { KUBERC: 'off' } })).trim();
}
