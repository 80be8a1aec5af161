import { existsSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { CliError } from '@wherry/command-line/errors';
import type { Host } from '../../config/host.ts';
import { setupOf } from '../../config/setup.ts';
import { unlessFailing } from '../../host/expected-errors.ts';
import { readJoinedHost } from '../../host/host.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { hasUpServices } from '../service-files.ts';
import type { DaemonManager, DaemonState } from './daemon-manager.ts';
import { supervisorManager } from './supervisor-manager.ts';
import { systemdManager } from './systemd-manager.ts';
import { upManager } from './up-manager.ts';

/** Returns the given daemons of this host, or all of them, in start order. */
export async function selectServices(services: DaemonManager, named: readonly string[]): Promise<DaemonState[]> {
  const all = await services.list();
  const installed = all.map(({ name }) => name);
  const unknown = named.find((name) => !installed.includes(name));
  if (unknown !== undefined)
    throw new CliError(
      `unknown daemon ${JSON.stringify(unknown)}; the daemons of this host are: ${installed.join(', ') || 'none'}`,
    );
  if (installed.length === 0)
    throw new CliError('this host has no daemons; run "wherry init" to create a cluster, or "wherry join" to join one');
  return all.filter(({ name }) => named.length === 0 || named.includes(name));
}

/** Returns the manager of this host's daemons, whichever command has set the host up. */
export function chooseDaemonManager(paths: ClusterPaths, host?: Host): DaemonManager {
  // A host that has lost its record can still be stopped.
  const isOfUp = host
    ? !setupOf(host).hasServices
    : !existsSync(join(paths.state, 'services')) && readJoinedHost(paths) === undefined;
  return isOfUp ? upManager(paths, host) : chooseServiceManager(paths);
}

/** Returns a manager that knows only the daemons with a service file. */
export function chooseServiceManager(paths: ClusterPaths): DaemonManager {
  return isSystemdUsable() && !hasUpServices(paths) ? systemdManager(paths) : supervisorManager(paths);
}

/**
 * Returns whether systemd can run the daemons of this host. It must have the same namespaces as this process; in a
 * container, systemd can be visible although it runs outside of the container.
 */
export function isSystemdUsable(): boolean {
  if (!existsSync('/run/systemd/system')) return false;
  const isShared = (kind: string) => readlinkSync(`/proc/1/ns/${kind}`) === readlinkSync(`/proc/self/ns/${kind}`);
  // The namespaces are hidden from users without root permissions. They can only list services, not start them.
  return unlessFailing(['EACCES', 'EPERM'], () => ['pid', 'net', 'mnt'].every(isShared)) ?? true;
}
