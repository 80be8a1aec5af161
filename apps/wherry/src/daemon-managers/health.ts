import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterPaths } from '../host/paths.ts';
import { requestEndpoint } from './endpoint.ts';
import type { ServiceManager } from './service-manager.ts';
import type { Component } from '../daemons/components.ts';
import { logFilePath, readLogTail, findRunningDaemon } from '../daemons/processes.ts';

/** Time limit for a start on a slow host. If the daemon exits, the wait ends immediately. */
const readyTimeoutMs = 180_000;
const requestTimeoutMs = 2_000;
const pollMs = 25;
/** Number of restarts by the service manager after which the wait ends with an error. */
const defaultMaxRestarts = 3;

/** Waits until a daemon is healthy. Throws an error with the end of its log, as soon as the daemon has exited. */
export async function waitUntilHealthy(paths: ClusterPaths, component: Component): Promise<void> {
  const { name } = component;
  await waitForHealthEndpoint(component, {
    died: async () => !findRunningDaemon(paths, component),
    logTail: async () => `last lines of ${logFilePath(paths, name)}:\n${readLogTail(paths, name)}`,
  });
}

/** Waits until a daemon is healthy. A crash does not end the wait, because the service manager restarts the daemon. */
export async function waitUntilServiceHealthy(
  services: ServiceManager,
  component: Component,
  maxRestarts = defaultMaxRestarts,
): Promise<void> {
  const { name } = component;
  let restartsBefore: number | undefined;
  await waitForHealthEndpoint(component, {
    died: async () => {
      const state = (await services.list()).find((service) => service.name === name);
      if (state === undefined || state.state === 'stopped') return true;
      restartsBefore ??= state.restarts;
      return state.restarts - restartsBefore >= maxRestarts;
    },
    logTail: async () => `last lines of its log:\n${await services.logTail(name)}`,
  });
}

interface DaemonObserver {
  died(): Promise<boolean>;
  logTail(): Promise<string>;
}

async function waitForHealthEndpoint({ name, health }: Component, observer: DaemonObserver): Promise<void> {
  const deadline = Date.now() + readyTimeoutMs;
  while ((await requestEndpoint(`${health.url}${health.path}`, requestTimeoutMs)) !== 200) {
    const late = Date.now() > deadline;
    if (late || (await observer.died())) {
      const failure = late ? `is not healthy after ${readyTimeoutMs / 1000} s` : 'stopped';
      throw new Error(`${name} ${failure}; ${await observer.logTail()}`);
    }
    await sleep(pollMs);
  }
}
