import { lstatSync } from 'node:fs';
import type { Host } from '../config/host.ts';
import { hasAddress } from '../host/network/host-address.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { findRunningDaemons } from '../host/processes/running-daemons.ts';

export function hasLostKubeletLink(paths: ClusterPaths): boolean {
  if (lstatSync(paths.kubeletLink, { throwIfNoEntry: false }) !== undefined) return false;
  return findRunningDaemons(paths).some(({ app }) => app === 'kubelet');
}

export function mustMove({ movedFrom, followsAddress, nodeIp }: Host): boolean {
  return movedFrom !== undefined || (followsAddress === true && !hasAddress(nodeIp));
}

/** A move replaces the secondary address too, so this is false while one is due. */
export function hasLostSecondaryAddress(host: Host): host is Host & { secondaryNodeIp: string } {
  const { followsAddress, secondaryNodeIp } = host;
  return followsAddress === true && secondaryNodeIp !== undefined && !hasAddress(secondaryNodeIp) && !mustMove(host);
}
