import { lstatSync } from 'node:fs';
import { wantedImages } from '../add-ons/images/image-record.ts';
import type { Host } from '../config/host.ts';
import { chooseDaemonManager } from '../daemons/managers/choose-manager.ts';
import { hasAddress } from '../host/network/host-address.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { findRunningDaemons } from '../host/processes/running-daemons.ts';
import { findMissingImages } from '../runtimes/missing-images.ts';

/** Whether something is gone that a command put on this host. The daemons repair their rules and sysctls themselves. */
export async function hasLostParts(paths: ClusterPaths, host: Host): Promise<boolean> {
  if (hasLostKubeletLink(paths)) return true;
  const lostImages = await findLostImages(paths, host);
  return lostImages !== undefined && lostImages.length > 0;
}

export function hasLostKubeletLink(paths: ClusterPaths): boolean {
  if (lstatSync(paths.kubeletLink, { throwIfNoEntry: false }) !== undefined) return false;
  return findRunningDaemons(paths).some(({ app }) => app === 'kubelet');
}

/** Returns undefined if the runtime or all daemons are stopped. A request would make systemd start a stopped Docker. */
export async function findLostImages(paths: ClusterPaths, host: Host): Promise<string[] | undefined> {
  const daemons = await chooseDaemonManager(paths, host).list();
  if (daemons.every(({ state }) => state === 'stopped')) return undefined;
  return await findMissingImages(host.runtimeEndpoint, wantedImages(paths));
}

export function mustMove({ movedFrom, followsAddress, nodeIp }: Host): boolean {
  return movedFrom !== undefined || (followsAddress === true && !hasAddress(nodeIp));
}

/** A move replaces the secondary address too, so this is false while one is due. */
export function hasLostSecondaryAddress(host: Host): host is Host & { secondaryNodeIp: string } {
  const { followsAddress, secondaryNodeIp } = host;
  return followsAddress === true && secondaryNodeIp !== undefined && !hasAddress(secondaryNodeIp) && !mustMove(host);
}
