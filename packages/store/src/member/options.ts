import type { Clock } from '@wherry/raft';
import type { DataDirectory, DiskObserver } from '@wherry/raft/disk';
import type { PeerObserver } from '@wherry/raft/transport';
import type { RequestLimits } from '../interface/check-request.ts';
import type { StorageError, StoreLogger } from '../interface/storage.ts';
import type { ProposerLimits } from './proposer.ts';
import type { ReplicaLimits } from './replica.ts';

export interface Limits extends RequestLimits, ProposerLimits, ReplicaLimits {
  /**
   * The maximum size of all change records on disk. Near it, the member reports the alarm `noSpace`, and puts fail
   * with `no-space`.
   */
  quotaBytes: number;
}

export const defaultLimits: Limits = {
  maxValueBytes: 1.5 * (1 << 20),
  maxTxnBytes: 8 << 20,
  maxTxnOperations: 1000,
  queuedProposals: 10_000,
  queuedBytes: 64 << 20,
  // The same timeout as in etcd: 5 s and two election timeouts.
  proposalTimeoutMs: 7000,
  watchQueueEvents: 10_000,
  watchQueueBytes: 64 << 20,
  quotaBytes: 8 * 2 ** 30,
  cacheBytes: 4 << 20,
  flushAfterMs: 100,
  renewalPrefixes: [],
  flushBytes: 1 << 20,
};

export interface StoreOptions {
  /** The human-readable name of this member. */
  name?: string | undefined;
  /** The cluster that the member belongs to. Absent for a store with a single member. */
  cluster?: ClusterOptions | undefined;
  /** The URLs of this member's etcd API, as the list of members shows them. */
  clientUrls?: string[] | undefined;
  clock?: Clock | undefined;
  limits?: Partial<Limits> | undefined;
  log?: StoreLogger | undefined;
  /** Called when the member has stopped for good, because its disk failed or it cannot continue. */
  onFailure?: ((error: StorageError) => void) | undefined;
  /** Receives the duration of disk writes and the traffic with other members, for metrics. */
  observer?: StoreObserver | undefined;
}

export interface StoreObserver extends DiskObserver, PeerObserver {}

export interface PeerTls {
  /** The certificate of this member in PEM format, for connections as a server and as a client. */
  cert: string;
  /** The private key of the certificate in PEM format. */
  key: string;
  /** The CA that signs the certificates of all members, in PEM format. */
  ca: string;
}

/** The settings of a cluster. They have the same meaning as etcd's flags of the same names. */
export interface ClusterOptions {
  /**
   * The peer URLs of the initial members by name, including this one. A member that joins an existing cluster gets the
   * current member list from them.
   */
  initialCluster: Record<string, string[]>;
  initialClusterState: 'new' | 'existing';
  /** A name that distinguishes clusters with the same addresses. */
  initialClusterToken: string;
  listenPeer: { host: string; port: number };
  /** The certificates for connections between members. Absent only in tests. */
  peerTls?: PeerTls | undefined;
}

/**
 * The location of the store: the path of a directory, which is created if it is missing, or an open DataDirectory. With
 * `unsafeNoFsync`, writes are not flushed to the disk, and a power failure can damage the store.
 */
export type OpenStoreOptions = StoreOptions &
  ({ path: string; unsafeNoFsync?: boolean | undefined } | { dataDirectory: DataDirectory });
