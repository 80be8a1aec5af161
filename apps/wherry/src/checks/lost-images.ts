import { wantedImages } from '../add-ons/images/image-record.ts';
import type { Host } from '../config/host.ts';
import { chooseDaemonManager } from '../daemons/managers/choose-manager.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { findMissingImages } from '../runtimes/missing-images.ts';

/** Returns undefined if the runtime or all daemons are stopped. A request would make systemd start a stopped Docker. */
export async function findLostImages(paths: ClusterPaths, host: Host): Promise<string[] | undefined> {
  const daemons = await chooseDaemonManager(paths, host).list();
  if (daemons.every(({ state }) => state === 'stopped')) return undefined;
  return await findMissingImages(host.runtimeEndpoint, wantedImages(paths));
}
