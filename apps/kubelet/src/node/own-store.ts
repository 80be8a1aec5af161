import { deepEqual, type StoreIdentity } from '@wherry/apimachinery';

/** The store that the kubelet uses. `wherry status` reads this record too. */
export interface OwnStore extends Pick<StoreIdentity, 'id' | 'members'> {
  /** The last known time at which the store accepted a write of this kubelet. */
  readonly writtenAtMs?: number | undefined;
}

/**
 * Reports whether another store of the node's cluster has taken the place of its own, as after a restore. Otherwise
 * the cluster is split, and the other store may lack pods of this node.
 * @param others the stores of the other apiservers that answer
 */
export function isSuccessor(
  own: OwnStore,
  found: StoreIdentity,
  others: readonly StoreIdentity[],
  nowMs: number,
): boolean {
  if (others.some(({ id, hasLeader }) => id === own.id && hasLeader)) return false;
  // Two stores cannot run on the same hosts.
  if (deepEqual(addressesOf(own), addressesOf(found))) return true;
  // Silence is no proof, because a restored store stops the old members that reach it. But only the owner starts a new
  // member, so one that has started after the last write shows the owner's choice.
  return own.writtenAtMs === undefined || own.writtenAtMs <= nowMs - found.ageMs;
}

function addressesOf({ members }: Pick<StoreIdentity, 'members'>): string[] {
  return [...new Set(members.map(({ address }) => address))].sort();
}
