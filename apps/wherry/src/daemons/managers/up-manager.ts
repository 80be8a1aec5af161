import { mkdirSync } from 'node:fs';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import type { Host, Component } from '../../config/host.ts';
import { singleHost } from '../../host/host.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import {
  daemonCommandLine,
  findRunningDaemon,
  logFilePath,
  stopProcess,
  stopOldWatchdog,
} from '../../host/processes/processes.ts';
import { countControlPlanes } from '../../host/store-folders.ts';
import { hostDaemons } from '../host-daemons.ts';
import { readServiceFiles, serviceFileFor, upServiceFolder, writeServiceFile } from '../service-files.ts';
import { runningSupervisor } from '../supervisor/supervisor-state.ts';
import { type DaemonManager, alreadyRunning } from './daemon-manager.ts';
import { serviceState, supervisorManager } from './supervisor-manager.ts';

/**
 * Manages the daemons of `wherry up` with the supervisor, also on a host with systemd. It also finds daemons that the
 * supervisor has not started: those of version 0.2 and older, and one that the user runs in a debugger.
 * @param host by default, a host with the control planes that have data
 */
export function upManager(paths: ClusterPaths, host?: Host, supervised = supervisorManager(paths)): DaemonManager {
  const components = (names?: readonly string[]): Component[] =>
    daemonsOf(paths, host).filter(({ name }) => names?.includes(name) ?? true);
  const stop = async (name: string): Promise<boolean> => {
    recordDaemons(paths, components());
    const wasRunning = await supervised.stop(name);
    const [other] = components([name]).map((component) => findRunningDaemon(paths, component));
    if (other !== undefined) await stopProcess(other);
    return wasRunning || other !== undefined;
  };
  return {
    ...supervised,
    stop,
    ensure: async (component) => {
      await stopOldWatchdog(paths);
      recordDaemons(paths, components());
      const running = findRunningDaemon(paths, component);
      // A missing PID file can mean that the daemon's data and certificates were deleted as well.
      if (running?.hasPidFile === false) await stop(component.name);
      const result = await supervised.ensure(component);
      if (running === undefined || result === alreadyRunning) return result;
      const [, main] = running.command;
      return main === daemonCommandLine(component)[1] ? 'restarted' : `restarted; it was running from ${main}`;
    },
    restart: async (name) => {
      await stopOldWatchdog(paths);
      await stop(name);
      return await supervised.restart(name);
    },
    list: async (names) =>
      components(names).map((component) => {
        const found = findRunningDaemon(paths, component);
        const command = [...(found?.command ?? daemonCommandLine(component))];
        return serviceState({ ...component, command }, found, runningSupervisor(paths)?.services[component.name]);
      }),
    logFile: (name) => logFilePath(paths, name),
  };
}

function daemonsOf(paths: ClusterPaths, host: Host | undefined): Component[] {
  if (host !== undefined) return hostDaemons(paths, host);
  const count = countControlPlanes(paths);
  // Finding the processes needs neither the address of the host nor its settings, which only root can read.
  return count === 0 ? [] : hostDaemons(paths, singleHost(count, { cluster: defaultClusterConfiguration() }, ''));
}

/** Makes the next supervisor adopt the daemons that run, and start no others. After a reboot, their flags may be wrong. */
function recordDaemons(paths: ClusterPaths, components: readonly Component[]): void {
  mkdirSync(upServiceFolder(paths), { recursive: true, mode: 0o700 });
  if (runningSupervisor(paths) !== undefined) return;
  const services = new Map(readServiceFiles(paths).map((service) => [service.name, { ...service, wanted: false }]));
  for (const component of components) {
    const running = findRunningDaemon(paths, component);
    if (running === undefined) continue;
    const service = services.get(component.name) ?? {
      ...serviceFileFor(component, undefined),
      command: [...running.command],
    };
    services.set(component.name, { ...service, wanted: running.hasPidFile });
  }
  for (const service of services.values()) writeServiceFile(paths, service);
}
