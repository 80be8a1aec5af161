import { mkdirSync } from 'node:fs';
import type { Host } from '../host/host.ts';
import type { ClusterPaths } from '../host/paths.ts';
import type { Progress } from '../host/progress.ts';
import type { ServiceManager } from '../daemon-managers/service-manager.ts';
import type { Component } from '../daemons/components.ts';
import { waitUntilServiceHealthy } from '../daemon-managers/health.ts';
import { hostDaemons } from '../daemons/host-daemons.ts';
import { saveSysctls } from './sysctls.ts';

/** Context that the steps of `init` and `join` share. */
export interface SetupContext {
  paths: ClusterPaths;
  host: Host;
  services: ServiceManager;
  progress: Progress;
}

/** Creates the folders of the cluster, and saves the current kernel settings for `reset`. */
export function prepareHostFolders(paths: ClusterPaths): void {
  for (const folder of [paths.state, paths.config, paths.run, paths.log]) mkdirSync(folder, { recursive: true });
  saveSysctls(paths);
}

/** Starts a daemon of this host, and waits until it is healthy. Returns whether it was already running. */
export async function startDaemon({ progress, services, paths, host }: SetupContext, name: string): Promise<boolean> {
  const component = hostDaemon(paths, host, name);
  let ran = false;
  await progress.step(name, async () => {
    const result = await services.ensure(component);
    ran = result === 'already running';
    await waitUntilServiceHealthy(services, component);
    return result;
  });
  return ran;
}

export function hostDaemon(paths: ClusterPaths, host: Host, name: string): Component {
  const component = hostDaemons(paths, host).find((daemon) => daemon.name === name);
  if (component === undefined) throw new Error(`${name} does not run on a ${host.role}`);
  return component;
}
