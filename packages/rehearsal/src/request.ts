import type { KubeObject, StoreIdentity } from '@wherry/apimachinery';

/** Everything that the copy knows of the real cluster. It has no credentials, and no values of Secrets. */
export interface Source {
  /** The time of the cluster. */
  readonly nowMs: number;
  readonly isWherry: boolean;
  /** Objects with their `kind` and `apiVersion`. */
  readonly objects: readonly KubeObject[];
  /** Kinds that the user may not list. */
  readonly forbidden: readonly string[];
  /** Set if the user may list the pods of only this namespace. Other namespaces are then left out. */
  readonly onlyNamespace?: string | undefined;
  /** Only Wherry's embedded store reports its members. */
  readonly storeMembers?: StoreIdentity['members'] | undefined;
}

export type Change =
  | { readonly action: 'lose' | 'drain'; readonly nodes: readonly string[] }
  | { readonly action: 'apply'; readonly objects: readonly KubeObject[]; readonly namespace: string };

export interface RehearsalRequest {
  readonly source: Source;
  /** By default, each node is lost in turn. */
  readonly change?: Change | undefined;
  /** The real time for all scenarios. */
  readonly timeoutMs: number;
  /** Whether the copy keeps running after the change, with a port on 127.0.0.1. */
  readonly keep?: boolean | undefined;
}
