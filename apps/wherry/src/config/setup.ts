import type { Host } from './host.ts';

/** The points in which a host of `wherry up` differs from one of `init` or `join`. */
export interface Setup {
  readonly command: 'up' | 'init';
  /** Whether the cluster can have further hosts. It then shares its settings in a ConfigMap, and can be split. */
  readonly hasOtherHosts: boolean;
  /** Whether the name and the address in the record count. Otherwise each start takes the current ones. */
  readonly keepsAddress: boolean;
  /** Whether kubelet and kube-proxy request their certificates with a bootstrap token. Otherwise the host signs them. */
  readonly usesBootstrapToken: boolean;
  /** Whether the daemons are services that start with the host. Otherwise each `wherry up` describes and starts them. */
  readonly hasServices: boolean;
  /** A host of `up` is usually a developer's machine with a nearly full disk, so only a lack of memory evicts its pods. */
  readonly evictsForDisk: boolean;
  /** Images of add-ons that are tagged by content roll out by themselves. Several hosts need one tag. */
  readonly imageTags: 'content' | 'shared';
}

const up: Setup = {
  command: 'up',
  hasOtherHosts: false,
  keepsAddress: false,
  usesBootstrapToken: false,
  hasServices: false,
  evictsForDisk: false,
  imageTags: 'content',
};

const initOrJoin: Setup = {
  command: 'init',
  hasOtherHosts: true,
  keepsAddress: true,
  usesBootstrapToken: true,
  hasServices: true,
  evictsForDisk: true,
  imageTags: 'shared',
};

export function setupOf({ localControlPlanes }: Pick<Host, 'localControlPlanes'>): Setup {
  return localControlPlanes === undefined ? initOrJoin : up;
}
