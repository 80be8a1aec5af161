/**
 * The embedded store behind an apiserver: the field `store` in the response to `GET /version?store=true`. A restore
 * keeps the keys and objects of a cluster, but creates a store with another id.
 */
export interface StoreIdentity {
  /** The cluster ID of the store, as etcdctl prints it. */
  readonly id: string;
  readonly hasLeader: boolean;
  /** The address of the member that has answered. */
  readonly address: string;
  readonly members: readonly { readonly name: string; readonly address: string }[];
  /** Time since the first start of this member. A duration does not depend on the clock of the client. */
  readonly ageMs: number;
}
