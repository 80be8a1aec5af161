import { shellWord } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { isStoreMissing } from '@wherry/store/first-start';
import type { ControlPlane } from '../config/control-plane.ts';
import { readJoinedHost } from '../host/host.ts';
import { type ClusterPaths, commandFor } from '../host/paths.ts';
import { apiserverDataFolder, hasHadStore } from '../host/store-folders.ts';

type Plane = Pick<ControlPlane, 'name'>;

/** @throws {CliError} if an apiserver of this host has had a store, and its data directory contains none */
export function requireStore(paths: ClusterPaths, plane?: Plane): void {
  const problem = missingStoreProblem(paths, plane);
  if (problem !== undefined) throw new CliError(problem);
}

/**
 * Returns a message with the ways out if an apiserver has lost its store. By default it is the first apiserver.
 * @param command returns the line with which the user runs a command on the host
 */
export function missingStoreProblem(
  paths: ClusterPaths,
  plane: Plane = { name: 'apiserver' },
  command = (args: string) => commandFor(paths, args),
): string | undefined {
  const folder = apiserverDataFolder(paths, plane);
  if (!hasHadStore(paths) || !isStoreMissing(folder)) return undefined;
  const { start, copy, remove } =
    readJoinedHost(paths) === undefined
      ? { start: 'up', copy: 'recover', remove: 'down' }
      : { start: 'restart', copy: 'recover --from=ADDRESS', remove: 'reset' };
  return `this control plane has had a store, but ${shellWord(folder)} contains none. Choose one:
  mount its disk, and start the daemons:     ${command(start)}
  copy the data from another control plane:  ${command(copy)}
  restore a backup:                          ${command('restore --in-place FILE')}
  give up the cluster on this host:          ${command(remove)}`;
}

/** Returns the ways out for a control plane that has lost its store, while the cluster works at `address`. */
export function missingMemberProblem(paths: ClusterPaths, address: string): string {
  const folder = apiserverDataFolder(paths, { name: 'apiserver' });
  return `this control plane has had a store, but ${shellWord(folder)} contains none. The others still work. Choose one:
  mount its disk, and start the daemons:     ${commandFor(paths, 'restart')}
  copy the data from another control plane:  ${commandFor(paths, `recover --from=${shellWord(address)}`)}
  give up the cluster on this host:          ${commandFor(paths, 'reset')}`;
}
