import { spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { childEnvironment, logFilePath } from '../daemons/processes.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { commandLineOf, stdoutPathOf, readFileIfExists, startTimeOf, waitUntilLoaded } from '../host/proc.ts';
import type { ServiceProcess } from './supervise-plan.ts';

/**
 * Starts a daemon that keeps running after this process exits. It writes to its own log file, so it does not depend on
 * this process.
 * @param ended called once, with the exit status
 */
export function startSupervisedDaemon(
  paths: ClusterPaths,
  name: string,
  command: readonly string[],
  ended: (reason: string) => void,
): number | undefined {
  const pid = startDetached(paths, name, command, ended);
  if (pid !== undefined) writeFileSync(pidFile(paths, name), `${pid}\n`);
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

/** Returns the process in the daemon's PID file if its command line or log file matches. */
export function findSupervisedDaemon(
  paths: ClusterPaths,
  name: string,
  commands: readonly (readonly string[] | undefined)[],
): ServiceProcess | undefined {
  const pid = Number(readFileIfExists(pidFile(paths, name)) ?? '');
  return Number.isInteger(pid) && pid > 0 ? identifyOwnProcess(paths, name, commands, pid) : undefined;
}

/** Searches all processes for a daemon, and writes the PID file that a killed supervisor did not write. */
export function findDaemonInProc(
  paths: ClusterPaths,
  name: string,
  command: readonly string[],
): ServiceProcess | undefined {
  for (const entry of readdirSync('/proc')) {
    if (!/^\d+$/.test(entry)) continue;
    if (JSON.stringify(commandLineOf(Number(entry))) !== JSON.stringify(command)) continue;
    const found =
      stdoutPathOf(Number(entry)) === logFilePath(paths, name)
        ? identifyOwnProcess(paths, name, [], Number(entry))
        : undefined;
    if (found === undefined) continue;
    writeFileSync(pidFile(paths, name), `${found.pid}\n`);
    return found;
  }
  return undefined;
}

function identifyOwnProcess(
  paths: ClusterPaths,
  name: string,
  commands: readonly (readonly string[] | undefined)[],
  pid: number,
): ServiceProcess | undefined {
  const command = commandLineOf(pid);
  const startedAt = startTimeOf(pid);
  if (command === undefined || startedAt === undefined) return undefined;
  const known = commands.some((other) => JSON.stringify(other) === JSON.stringify(command));
  return known || stdoutPathOf(pid) === logFilePath(paths, name) ? { pid, command, startedAt } : undefined;
}

export function removeDaemonPidFile(paths: ClusterPaths, name: string): void {
  rmSync(pidFile(paths, name), { force: true });
}

function pidFile(paths: ClusterPaths, name: string): string {
  return join(paths.run, `${name}.pid`);
}
