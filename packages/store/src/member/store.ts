import type { Clock, RaftRunner } from '@wherry/raft';
import type { CommandResult, Command } from '../core/command.ts';
import { hashState, type StateHash } from '../core/hash.ts';
import { prefixRange, toByteString } from '../interface/byte-string.ts';
import { checkNonNegativeInteger, checkTransaction, checkTtl } from '../interface/check-request.ts';
import { fromEtcdEvent, fromEtcdKeyValue, fromEtcdResult, toEtcdTxn } from '../interface/etcd-conversion.ts';
import type {
  Alarm,
  EtcdStore,
  EtcdTxnRequest,
  EtcdTxnResult,
  KeyRange,
  LeaseState,
  Member,
  RangeRequest,
  RangeResult,
  StoreStatus,
} from '../interface/etcd-store.ts';
import { asStorageError, withStorageErrors } from '../interface/storage-error.ts';
import {
  StorageError,
  type Consistency,
  type KeyValue,
  type Lease,
  type ListOptions,
  type ListResult,
  type Storage,
  type TxnRequest,
  type TxnResult,
  type Watch,
  type WatchHandlers,
} from '../interface/storage.ts';
import type { Membership } from './membership.ts';
import type { Limits } from './options.ts';
import type { Proposer } from './proposer.ts';
import { Quota, type QuotaSettings } from './quota.ts';
import type { Replica } from './replica.ts';

/** The state of a member in numbers, for metrics and health checks. */
export interface StoreStats {
  revision: number;
  compactedRevision: number;
  /** The number of keys that exist, or existed at an uncompacted revision. */
  keys: number;
  /** The number of change records on disk. */
  records: number;
  /** The total size of the change records on disk. */
  bytes: number;
  leases: number;
  watchers: number;
  hasLeader: boolean;
  isLeader: boolean;
  term: number;
  committedIndex: number;
  appliedIndex: number;
  proposalsPending: number;
  /** The number of proposals that were rejected or whose outcome is unknown, since the start. */
  proposalsFailed: number;
  quotaBytes: number;
  /** True if the member refuses writes that add data. */
  isFull: boolean;
}

export interface StoreConfig {
  id: number;
  replica: Replica;
  proposer: Proposer;
  runner: RaftRunner;
  membership: Membership;
  clock: Clock;
  limits: Limits;
  onLeaderChange(listener: () => void): void;
  /** Stops the member with all its parts. */
  close(): Promise<void>;
}

/**
 * One member of the replicated store. It implements two interfaces: Storage with text keys and prefixes, and EtcdStore
 * with byte keys and ranges.
 */
export class Store implements Storage, EtcdStore {
  readonly #config: StoreConfig;
  readonly #quota: Quota;
  #closing: Promise<void> | undefined;

  constructor(config: StoreConfig) {
    this.#config = config;
    this.#quota = new Quota(config.limits, () => config.replica.size.bytes);
  }

  // Methods of Storage: text keys and prefixes

  async get(
    key: string,
    options: { revision?: number; consistency?: Consistency } = {},
  ): Promise<{ kv?: KeyValue | undefined; revision: number }> {
    checkNonNegativeInteger('revision', options.revision ?? 0);
    await this.#ensureConsistency(options.consistency);
    const found = this.#config.replica.reader.get(toByteString(key), options.revision);
    return { ...found, kv: found.kv && fromEtcdKeyValue(found.kv) };
  }

  async list(prefix: string, options: ListOptions = {}): Promise<ListResult> {
    checkNonNegativeInteger('revision', options.revision ?? 0);
    checkNonNegativeInteger('limit', options.limit ?? 0);
    await this.#ensureConsistency(options.consistency);
    const { rangeEnd, key } = prefixRange(toByteString(prefix));
    const start = options.startKey === undefined ? key : toByteString(options.startKey);
    const { revision, limit, maxBytes, skipCount } = options;
    const found = await this.#config.replica.reader.range({
      key: start > key ? start : key,
      rangeEnd,
      revision,
      limit,
      maxBytes,
      skipCount,
    });
    const { kvs, ...rest } = found;
    return { ...rest, items: kvs.map(fromEtcdKeyValue) };
  }

  async txn(request: TxnRequest): Promise<TxnResult> {
    const { succeeded, revision, results } = await this.#transact(toEtcdTxn(request), request.ignoreQuota ?? false);
    return { succeeded, revision, results: results.map(fromEtcdResult) };
  }

  watch(prefix: string, fromRevision: number, handlers: WatchHandlers): Watch {
    return this.watchRange(prefixRange(toByteString(prefix)), fromRevision, {
      ...handlers,
      onBatch: ({ revision, events }) => handlers.onBatch({ revision, events: events.map(fromEtcdEvent) }),
    });
  }

  async grantLease(ttlSeconds: number): Promise<Lease> {
    return this.#grantLease(0, ttlSeconds);
  }

  async keepAliveLease(id: number): Promise<Lease> {
    return leaseOf(await this.#propose({ type: 'leaseKeepAlive', id }, 0));
  }

  async revokeLease(id: number): Promise<void> {
    await this.#revoke({ type: 'leaseRevoke', id });
  }

  async compact(revision: number): Promise<void> {
    await this.compactTo(revision, { physical: false });
  }

  async currentRevision(consistency?: Consistency): Promise<number> {
    await this.#ensureConsistency(consistency);
    return this.#config.replica.state.revision;
  }

  // Methods of EtcdStore: byte keys and ranges

  async range(request: RangeRequest): Promise<RangeResult & { revision: number }> {
    this.#throwIfClosed();
    return this.#config.replica.reader.range(request);
  }

  async linearize(): Promise<void> {
    this.#throwIfClosed();
    await withStorageErrors(this.#config.runner.readIndex());
  }

  async transact(request: EtcdTxnRequest): Promise<EtcdTxnResult> {
    return this.#transact(request, false);
  }

  async compactTo(revision: number, { physical }: { physical: boolean }): Promise<void> {
    checkNonNegativeInteger('revision', revision);
    await this.#propose({ type: 'compact', revision }, 0);
    if (physical) await withStorageErrors(this.#config.replica.waitUntilTrimmed());
  }

  watchRange(range: KeyRange, startRevision: number, handlers: WatchHandlers): Watch {
    this.#throwIfClosed();
    checkNonNegativeInteger('revision', startRevision);
    return this.#config.replica.watchers.add(range, startRevision, handlers);
  }

  async grantLeaseWithId(id: number, ttlSeconds: number): Promise<Lease> {
    this.#quota.check(0);
    return this.#grantLease(id, ttlSeconds);
  }

  async lease(id: number): Promise<LeaseState | undefined> {
    await this.linearize();
    const { state } = this.#config.replica;
    const lease = state.leases.get(id);
    if (lease === undefined) return undefined;
    const { ttlSeconds: grantedTtlSeconds, expiresAtMs, keys } = lease;
    // Only the leader knows the current time of the cluster; others use the time of the last entry.
    const nowMs = this.#config.runner.clusterTimeMs() ?? state.timeMs;
    const ttlSeconds = Math.max(0, Math.floor((expiresAtMs - nowMs) / 1000));
    return { id, grantedTtlSeconds, ttlSeconds, keys: [...keys].sort() };
  }

  async leases(): Promise<number[]> {
    await this.linearize();
    return [...this.#config.replica.state.leases.keys()];
  }

  members(): Member[] {
    return this.#config.replica.state.members;
  }

  addMember(peerUrls: string[], isLearner: boolean): Promise<Member> {
    return this.#config.membership.add(peerUrls, isLearner);
  }

  removeMember(id: number): Promise<void> {
    return this.#config.membership.remove(id);
  }

  updateMember(id: number, peerUrls: string[]): Promise<void> {
    return this.#config.membership.update(id, peerUrls);
  }

  promoteMember(id: number): Promise<void> {
    return this.#config.membership.promote(id);
  }

  moveLeader(id: number): Promise<void> {
    return this.#config.membership.moveLeader(id);
  }

  /** Returns the raised alarms, and noSpace for this member as long as it is full. */
  alarms(): Alarm[] {
    const { id, replica } = this.#config;
    const { alarms } = replica.state;
    const isRaised = alarms.some(({ member, type }) => member === id && type === 'noSpace');
    return this.#quota.isFull && !isRaised ? [...alarms, { member: id, type: 'noSpace' }] : alarms;
  }

  async raiseAlarm(alarm: Alarm): Promise<void> {
    await this.#propose({ type: 'alarm', action: 'raise', alarm }, 0);
  }

  async clearAlarm(alarm: Alarm): Promise<void> {
    await this.#propose({ type: 'alarm', action: 'clear', alarm }, 0);
  }

  async hash(revision: number): Promise<StateHash> {
    this.#throwIfClosed();
    const { state } = this.#config.replica;
    return hashState(state, revision, this.#config.clock);
  }

  async backup(): Promise<{ bytes: number; chunks: AsyncIterable<Uint8Array> }> {
    this.#throwIfClosed();
    const { replica } = this.#config;
    try {
      const { chunks, close } = await replica.snapshot();
      return { bytes: replica.size.bytes, chunks: closeWhenDone(chunks, close) };
    } catch (error) {
      throw asStorageError(error);
    }
  }

  /** Frees unused space. Afterwards, no file of this member contains a value that was compacted before the call. */
  async defragment(): Promise<void> {
    this.#throwIfClosed();
    const { replica, runner } = this.#config;
    await withStorageErrors(replica.defragment());
    await withStorageErrors(runner.eraseAppliedEntries());
  }

  status(): StoreStatus {
    const { id, replica, runner } = this.#config;
    const { state, size } = replica;
    const raft = runner.status();
    const errors = this.alarms().map(({ member, type }) => `memberID:${member} alarm:${alarmNames[type]} `);
    return {
      clusterId: state.clusterId,
      memberId: id,
      leader: raft.leader,
      term: raft.term,
      raftIndex: raft.commit,
      appliedIndex: raft.applied,
      revision: state.revision,
      compactedRevision: state.compactedRevision,
      dbSizeBytes: size.bytes,
      dbSizeInUseBytes: size.bytes,
      isLearner: state.configuration.learners.includes(id),
      errors: raft.leader === 0 ? ['etcdserver: no leader', ...errors] : errors,
    };
  }

  // Quota, status and end of the store

  /** Replaces the quota with which this member was opened. */
  setQuota(settings: QuotaSettings): void {
    this.#quota.settings = settings;
  }

  /** Calls the listener whenever the leader or the term in status() has changed, until the store is closed. */
  onLeaderChange(listener: () => void): void {
    this.#config.onLeaderChange(listener);
  }

  stats(): StoreStats {
    const { replica, runner, proposer } = this.#config;
    const { state, watchers, size } = replica;
    const raft = runner.status();
    return {
      ...size,
      revision: state.revision,
      compactedRevision: state.compactedRevision,
      keys: state.index.size,
      leases: state.leases.size,
      watchers: watchers.size,
      hasLeader: raft.leader !== 0,
      isLeader: raft.role === 'leader',
      term: raft.term,
      committedIndex: raft.commit,
      appliedIndex: raft.applied,
      proposalsPending: proposer.pending,
      proposalsFailed: proposer.failed,
      quotaBytes: this.#quota.settings.bytes,
      isFull: this.#quota.isFull,
    };
  }

  /** Waits for pending proposals if there is a leader, then ends all watches with `closed`. */
  [Symbol.asyncDispose](): Promise<void> {
    this.#closing ??= this.#config.close();
    return this.#closing;
  }

  async #ensureConsistency(consistency: Consistency | undefined): Promise<void> {
    this.#throwIfClosed();
    if (consistency !== 'serializable') await this.linearize();
  }

  async #revoke(command: Command): Promise<void> {
    while ((await this.#propose(command, 0)).type === 'more');
  }

  async #propose(command: Command, bytes: number): Promise<Exclude<CommandResult, { type: 'error' }>> {
    this.#throwIfClosed();
    const answer = await this.#config.proposer.propose(command, bytes);
    if (answer.type === 'error') throw new StorageError(answer.code, answer.message);
    return answer;
  }

  async #transact(request: EtcdTxnRequest, ignoreQuota: boolean): Promise<EtcdTxnResult> {
    const bytes = checkTransaction(request, this.#config.limits);
    this.#throwIfClosed();
    if (bytes > 0 && !ignoreQuota) this.#quota.check(this.#config.proposer.queuedBytes + bytes);
    const answer = await this.#propose({ type: 'txn', request }, bytes);
    if (answer.type !== 'txn') throw new Error(`a transaction was answered with ${answer.type}`);
    return answer;
  }

  async #grantLease(id: number, ttlSeconds: number): Promise<Lease> {
    checkNonNegativeInteger('lease', id);
    checkTtl(ttlSeconds);
    return leaseOf(await this.#propose({ type: 'leaseGrant', id, ttlSeconds }, 0));
  }

  #throwIfClosed(): void {
    if (this.#closing !== undefined) throw new StorageError('closed', 'the store is closed');
  }
}

const alarmNames = { noSpace: 'NOSPACE', corrupt: 'CORRUPT' };

function leaseOf(answer: CommandResult): Lease {
  if (answer.type !== 'lease') throw new Error(`a lease command was answered with ${answer.type}`);
  return { id: answer.lease.id, ttlSeconds: answer.lease.ttlSeconds };
}

/** Closes the snapshot after its last chunk, and also if the consumer stops early. */
async function* closeWhenDone(
  chunks: AsyncIterable<Uint8Array>,
  close: () => Promise<void>,
): AsyncIterable<Uint8Array> {
  try {
    yield* chunks;
  } catch (error) {
    throw asStorageError(error);
  } finally {
    await close();
  }
}
