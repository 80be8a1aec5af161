import { readdirSync } from 'node:fs';
import type { ClusterPaths } from '../../host/paths.ts';
import { parseLogLine } from '../../host/processes/log-line.ts';
import { commandLineOf, stdoutPathOf, startTimeOf } from '../../host/processes/proc.ts';
import { logFilePath, readPid, writePidFile, readLastLines } from '../../host/processes/processes.ts';
import { isSameFolder } from '../../host/processes/running-daemons.ts';
import type { ServiceProcess, ServiceHistory } from './supervise-plan.ts';

/** Returns the process in the daemon's PID file if its command line or log file matches. */
export function findSupervisedDaemon(
  paths: ClusterPaths,
  name: string,
  commands: readonly (readonly string[] | undefined)[],
): ServiceProcess | undefined {
  const pid = readPid(paths, name);
  return pid === undefined ? undefined : identifyOwnProcess(paths, name, commands, pid);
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
    writePidFile(paths, name, found.pid);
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
  // The nodes of named clusters see each other's processes, which can have the same command line and log path.
  if (!isSameFolder(pid, paths.log, paths.log)) return undefined;
  const known = commands.some((other) => JSON.stringify(other) === JSON.stringify(command));
  return known || stdoutPathOf(pid) === logFilePath(paths, name) ? { pid, command, startedAt } : undefined;
}

/**
 * Returns whether a daemon has logged a stop signal. Its exit status is not enough: only its parent gets it, and a
 * shutdown that takes too long ends with an error.
 */
export function hasLoggedStopSignal(
  paths: ClusterPaths,
  name: string,
  { pid, startedAt = 0 }: ServiceHistory,
): boolean {
  return readLastLines(paths, name).some((line) => {
    const fields = parseLogLine(line);
    // The log can have lines of an earlier process with the same ID.
    return fields?.msg === 'stopping' && fields['pid'] === pid && Date.parse(fields.time ?? '') >= startedAt;
  });
}
