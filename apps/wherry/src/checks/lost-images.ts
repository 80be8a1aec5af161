import { wantedImages } from '../add-ons/images/image-record.ts';
import type { Host } from '../config/host.ts';
import { chooseDaemonManager } from '../daemons/managers/choose-manager.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { findMissingImages } from '../runtimes/missing-images.ts';
import { requireHostRuntime } from '../runtimes/open-runtime.ts';

/**
 * Returns Wherry's images that are missing or damaged, or undefined if the runtime or all daemons are stopped. A request
 * would make systemd start a stopped Docker.
 */
export async function findLostImages(paths: ClusterPaths, host: Host): Promise<string[] | undefined> {
  const daemons = await chooseDaemonManager(paths, host).list();
  if (daemons.every(({ state }) => state === 'stopped')) return undefined;
  const names = wantedImages(paths);
  const missing = await findMissingImages(host.runtimeEndpoint, names);
  if (missing === undefined) return undefined;
  const runtime = await requireHostRuntime(host.runtimeEndpoint);
  const isLost = await Promise.all(names.map(async (name) => missing.includes(name) || runtime.isDamaged(name)));
  return names.filter((_, index) => isLost[index]);
}
