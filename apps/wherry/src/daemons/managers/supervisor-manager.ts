import { isDeepStrictEqual } from 'node:util';
import { poll } from '@wherry/basics';
import type { Component } from '../../config/host.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { commandLineOf, signalProcess } from '../../host/processes/proc.ts';
import {
  daemonCommandLine,
  stopProcess,
  readLogTail,
  removePidFile,
  startDetached,
  supervisorCommandLine,
} from '../../host/processes/processes.ts';
import {
  readServiceFile,
  readServiceFiles,
  removeServiceFile,
  type ServiceFile,
  writeServiceFile,
  newGeneration,
  serviceFileFor,
} from '../service-files.ts';
import { findSupervisedDaemon } from '../supervisor/daemon-process.ts';
import type { ServiceHistory, ServiceProcess } from '../supervisor/supervise-plan.ts';
import { runningSupervisor } from '../supervisor/supervisor-state.ts';
import { type DaemonManager, type DaemonState, alreadyRunning } from './daemon-manager.ts';

/** Time limit for changes. Stopping a daemon can take 15 s, and the supervisor may have to start first. */
const timeoutMs = 45_000;
/** Delay between two attempts to start a supervisor. */
const supervisorPauseMs = 500;
const maxSupervisorExits = 5;

/** Manages daemons with Wherry's own supervisor. It reads the desired state from files, and SIGHUP wakes it up. */
export function supervisorManager(
  paths: ClusterPaths,
  programs: { of(component: Component): string[]; supervisor: string[] } = {
    of: daemonCommandLine,
    supervisor: supervisorCommandLine(paths, '--exit-when-empty'),
  },
): DaemonManager {
  const change = async (service: ServiceFile): Promise<void> => {
    writeServiceFile(paths, service);
    await waitForSupervisor(paths, programs.supervisor, service);
  };
  return {
    kind: 'supervisor',
    ensure: async (component) => {
      const command = programs.of(component);
      const before = readServiceFile(paths, component.name);
      const found = before && findProcess(paths, before);
      const same = found !== undefined && before?.wanted === true && isDeepStrictEqual(before.command, command);
      const generation = same ? before.generation : newGeneration(before);
      await change({ ...serviceFileFor(component, before), command, generation });
      if (found === undefined) return 'started';
      return same && isDeepStrictEqual(found.command, command) ? alreadyRunning : 'restarted';
    },
    restart: async (name) => {
      const service = readServiceFile(paths, name);
      if (!service) return false;
      const command = programs.of({ ...service, args: service.command.slice(2) });
      await change({ ...service, command, wanted: true, generation: newGeneration(service) });
      return true;
    },
    replaceSupervisor: async ({ always } = { always: false }) => {
      const state = runningSupervisor(paths);
      if (state === undefined) return;
      if (!always && isDeepStrictEqual(commandLineOf(state.pid) ?? [], programs.supervisor)) return;
      // A supervisor that the user started in the foreground is not replaced.
      if (!state.exitWhenEmpty) return;
      // SIGKILL leaves the daemons running, and the next supervisor takes them over.
      signalProcess(state.pid, 'SIGKILL');
      await waitUntil('the supervisor exits', () => runningSupervisor(paths) === undefined);
    },
    // The supervisor runs the maintenance and the checks for notifications for as long as it runs.
    scheduleMaintenance: () => Promise.resolve(),
    scheduleNotifications: () => Promise.resolve(),
    endMaintenance: () => Promise.resolve(),
    stop: async (name) => {
      const service = readServiceFile(paths, name);
      return service !== undefined && (await stopService(paths, service));
    },
    remove: async (name) => {
      const service = readServiceFile(paths, name);
      if (!service) return;
      await stopService(paths, service);
      removeServiceFile(paths, name);
      wakeSupervisor(paths);
      if (readServiceFiles(paths).length > 0) return;
      await waitUntil('the supervisor exits', () => runningSupervisor(paths) === undefined);
    },
    list: async (names) => {
      const state = runningSupervisor(paths);
      return readServiceFiles(paths, names).map((service) =>
        serviceState(service, findProcess(paths, service), state?.services[service.name]),
      );
    },
    logTail: async (name, lines) => readLogTail(paths, name, lines),
  };
}

/** A daemon may still run with the command line that its service had before a change. */
function findProcess(paths: ClusterPaths, { name, command }: ServiceFile): ServiceProcess | undefined {
  return findSupervisedDaemon(paths, name, [command, runningSupervisor(paths)?.services[name]?.command]);
}

/** @returns whether the daemon was running */
async function stopService(paths: ClusterPaths, service: ServiceFile): Promise<boolean> {
  const found = findProcess(paths, service);
  writeServiceFile(paths, { ...service, wanted: false });
  const isSupervised = wakeSupervisor(paths);
  if (isSupervised) {
    await waitUntil(`${service.name} stops`, () => findProcess(paths, service) === undefined);
  } else {
    if (found !== undefined) await stopProcess(found);
    removePidFile(paths, service.name);
  }
  return found !== undefined;
}

/** Waits until the supervisor has applied a change, or has scheduled it. It starts a supervisor if none is running. */
async function waitForSupervisor(paths: ClusterPaths, command: string[], service: ServiceFile): Promise<void> {
  const ends: string[] = [];
  let nextStartAt = 0;
  let startedPid: number | undefined;
  wakeSupervisor(paths);
  await waitUntil(`the supervisor manages ${service.name}`, () => {
    const state = runningSupervisor(paths);
    // A supervisor that is still loading must win or lose the lock now. Later, the cluster may have been removed.
    if (startedPid !== undefined && startedPid !== state?.pid) return false;
    const memory = state?.services[service.name];
    if (memory?.generation === service.generation && memory.stoppingSince === undefined) {
      if (memory.pid !== undefined || memory.retryAt !== undefined || memory.isTerminated === true) return true;
    }
    if (ends.length >= maxSupervisorExits) {
      const details = `${ends.join(', ')}; last lines of its log:\n${readLogTail(paths, 'supervisor')}`;
      throw new Error(`the supervisor keeps exiting: ${details}`);
    }
    if (state === undefined && Date.now() >= nextStartAt) {
      nextStartAt = Number.POSITIVE_INFINITY;
      // A supervisor exits if another one holds the lock, or if it finds no daemons. Another attempt follows.
      startedPid = startDetached(paths, 'supervisor', command, (reason) => {
        startedPid = undefined;
        ends.push(reason);
        nextStartAt = Date.now() + supervisorPauseMs;
      });
    }
    return false;
  });
}

/** @returns whether a supervisor is running */
function wakeSupervisor(paths: ClusterPaths): boolean {
  const state = runningSupervisor(paths);
  if (state === undefined) return false;
  return signalProcess(state.pid, 'SIGHUP');
}

async function waitUntil(description: string, condition: () => boolean): Promise<void> {
  if (!(await poll(condition, { timeoutMs })))
    throw new Error(`timed out after ${timeoutMs / 1000} s, waiting until ${description}`);
}

export function serviceState(
  { name, command, health }: Pick<ServiceFile, 'name' | 'command' | 'health'>,
  found: ServiceProcess | undefined,
  memory: ServiceHistory | undefined,
): DaemonState {
  const stateWithoutProcess = memory?.retryAt === undefined ? 'stopped' : 'waiting';
  return {
    name,
    command,
    health,
    restarts: memory?.restarts ?? 0,
    state: found ? 'running' : stateWithoutProcess,
    pid: found?.pid,
    startedAt: found && new Date(found.startedAt),
  };
}
