import { isDeepStrictEqual } from 'node:util';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import type { Host, Component } from '../../config/host.ts';
import { countControlPlanes } from '../../host/host.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import {
  daemonCommandLine,
  findRunningDaemon,
  logFilePath,
  readLogTail,
  startProcess,
  stopProcess,
} from '../../host/processes/processes.ts';
import { singleHost } from '../../host/single-host.ts';
import { hostDaemons } from '../host-daemons.ts';
import { type DaemonManager, type DaemonState, alreadyRunning } from './daemon-manager.ts';

/**
 * Runs the daemons of `wherry up` as plain processes with PID files. A daemon that has ended stays stopped, because
 * users of `wherry up` stop daemons to see the effect, or to start them in a debugger.
 * @param host by default, a host with the control planes that have data
 */
export function processManager(paths: ClusterPaths, host?: Host): DaemonManager {
  const components = (): Component[] => {
    if (host !== undefined) return hostDaemons(paths, host);
    const controlPlanes = countControlPlanes(paths);
    // Finding the processes needs neither the address of the host nor its settings, which only root can read.
    const found = singleHost(controlPlanes, { cluster: defaultClusterConfiguration() }, '');
    return controlPlanes === 0 ? [] : hostDaemons(paths, found);
  };
  const findRunning = (name: string) => {
    const component = components().find((daemon) => daemon.name === name);
    return component && findRunningDaemon(paths, component);
  };
  return {
    ensure: async (component) => {
      const command = daemonCommandLine(component);
      const running = findRunningDaemon(paths, component);
      // A missing PID file can mean that the daemon's data and certificates were deleted as well.
      if (running?.hasPidFile === true && isDeepStrictEqual(running.command, command)) return alreadyRunning;
      if (running !== undefined) await stopProcess(running);
      startProcess(paths, component.name, command);
      if (running === undefined) return 'started';
      return running.command[1] === command[1] ? 'restarted' : `restarted; it was running from ${running.command[1]}`;
    },
    restart: async (name) => {
      const running = findRunning(name);
      if (running === undefined) return false;
      await stopProcess(running);
      startProcess(paths, name, running.command);
      return true;
    },
    stop: async (name) => {
      const running = findRunning(name);
      if (running !== undefined) await stopProcess(running);
      return running !== undefined;
    },
    list: async (names) =>
      components()
        .filter(({ name }) => names?.includes(name) ?? true)
        .map((component) => daemonState(paths, component)),
    logTail: async (name, lines) => readLogTail(paths, name, lines),
    logFile: (name) => logFilePath(paths, name),
  };
}

function daemonState(paths: ClusterPaths, component: Component): DaemonState {
  const found = findRunningDaemon(paths, component);
  return {
    name: component.name,
    health: component.health,
    command: [...(found?.command ?? daemonCommandLine(component))],
    restarts: 0,
    state: found ? 'running' : 'stopped',
    pid: found?.pid,
    startedAt: found && new Date(found.startedAt),
  };
}
