import { createStateKey } from '../framework/cycle-state.ts';
import type { Plugin, PodRejection } from '../framework/plugin.ts';
import type { PodInfo } from '../state/pod-info.ts';
import type { ClaimLister } from './pod-claims.ts';

interface ExclusiveClaims {
  /** The keys of the pod's claims with the access mode ReadWriteOncePod. */
  readonly keys: ReadonlySet<string>;
  /** The number of other pods that use one of these claims. */
  users: number;
}

const exclusiveClaims = createStateKey<ExclusiveClaims>('VolumeRestrictions');

const rejection: PodRejection = {
  unresolvable: false,
  reasons: [
    'node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod',
  ],
};

/** Rejects all nodes while another pod uses a claim of the pod that has the access mode ReadWriteOncePod. */
export function volumeRestrictions(storage: ClaimLister): Plugin {
  return {
    name: 'VolumeRestrictions',
    needsPreFilter: true,
    preFilter(cycle, info, view) {
      if (info.claimKeys.length === 0) return 'skip';
      const keys = new Set(
        info.claimKeys.filter((key) => storage.claim(key)?.spec.accessModes?.includes('ReadWriteOncePod')),
      );
      if (keys.size === 0) return 'skip';
      let users = 0;
      for (const node of view.nodes) for (const other of node.pods.values()) if (usesAny(other, keys)) users++;
      cycle.write(exclusiveClaims, { keys, users });
      return undefined;
    },
    countPod(cycle, _info, other, _node, by) {
      const claims = cycle.read(exclusiveClaims);
      if (claims !== undefined && usesAny(other, claims.keys)) claims.users += by;
    },
    filter: (cycle) => ((cycle.read(exclusiveClaims)?.users ?? 0) > 0 ? rejection : undefined),
    mayHelp(event, info) {
      if (event.type !== 'pod-freed') return event.type === 'node-removed' || event.type === 'storage-changed';
      return usesAny(event.freed, new Set(info.claimKeys));
    },
  };
}

function usesAny({ claimKeys }: PodInfo, keys: ReadonlySet<string>): boolean {
  return claimKeys.some((key) => keys.has(key));
}
