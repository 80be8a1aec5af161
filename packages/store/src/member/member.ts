import { RaftRunner, type Clock, type RaftStatus, type RaftRunnerOptions, type Transport } from '@wherry/raft';
import type { DataDirectory } from '@wherry/raft/disk';
import type { Command } from '../core/command.ts';
import { setAppliedEntry, type State } from '../core/state.ts';
import { loadState, type LoadedState } from '../disk/load.ts';
import type { Member } from '../interface/etcd-store.ts';
import { StorageError, type StoreLogger } from '../interface/storage.ts';
import { asStorageError } from '../interface/storage-error.ts';
import { LeaseExpiry } from './lease-expiry.ts';
import { MemberMaintenance } from './maintenance.ts';
import { Membership } from './membership.ts';
import { defaultLimits, type Limits } from './options.ts';
import { Proposer } from './proposer.ts';
import { Replica } from './replica.ts';
import { Store } from './store.ts';

export type { Store };

/**
 * The initial state for an empty data directory. With type `new` it is the state of a new cluster. With type `join`
 * only the cluster id and the addresses of the members are used.
 */
export interface InitialState {
  type: 'new' | 'join';
  clusterId: number;
  members: Member[];
}

export interface MemberOptions
  extends Pick<RaftRunnerOptions, 'tickMs' | 'electionTicks' | 'heartbeatTicks' | 'compaction'> {
  /** The data directory. The store closes it, also if opening fails. */
  dataDirectory: DataDirectory;
  /** The content of the data directory, if the caller has loaded it. */
  loaded?: LoadedState | undefined;
  id: number;
  name: string;
  clientUrls: string[];
  initialState: InitialState;
  transport: Transport;
  clock: Clock;
  /** Returns a random number, uniformly distributed in [0, 1). */
  random: () => number;
  limits?: Partial<Limits> | undefined;
  log: StoreLogger;
  /** Called when the member has stopped for good. Acknowledged writes can still be read. */
  onFailure?: ((error: StorageError) => void) | undefined;
}

/** The position of the initial state in the log. A new cluster starts as if this entry had created its members. */
const initialEntry = { index: 1, term: 1, timeMs: 0 };
/** The time limit for pending proposals when a member is closed. The transfer of leadership has the same time limit. */
const closeWaitMs = 2000;
/** The time limit for the only voter to become leader and serve its first read. */
const firstReadMs = 60_000;

/** Opens one member of a store, with existing data or an empty directory. If that fails, rejects with StorageError. */
export async function openMember(options: MemberOptions): Promise<Store> {
  const { dataDirectory } = options;
  try {
    return await startMember(options, await loadOrCreate(options));
  } catch (error) {
    await dataDirectory.close();
    throw asStorageError(error);
  }
}

/** Loads the state of the member, or creates the first one. */
async function loadOrCreate({
  dataDirectory,
  loaded: given,
  id,
  initialState,
  log,
}: MemberOptions): Promise<LoadedState> {
  const loaded = given ?? (await loadState(dataDirectory.state));
  const { state, journal } = loaded;
  if (state.clusterId === 0) {
    state.clusterId = initialState.clusterId;
    if (initialState.type === 'new') {
      state.members = initialState.members;
      const { members } = initialState;
      state.configuration = {
        voters: members.filter(({ isLearner }) => !isLearner).map((member) => member.id),
        learners: members.filter(({ isLearner }) => isLearner).map((member) => member.id),
      };
      // A store of disk format 1 has no log and keeps its applied index.
      if (state.appliedIndex === 0) setAppliedEntry(state, initialEntry);
    }
    await dataDirectory.state.batch([journal.writeSummary(state)], { sync: true });
    // This moves the first state to a table of LevelDB. If LevelDB's own log is lost later, raft's log restores the rest.
    if (dataDirectory.path !== undefined) await dataDirectory.state.defragment();
  }
  if (state.removed.includes(id)) throw removedError(id);
  log.info({ revision: state.revision, keys: state.index.size, applied: state.appliedIndex }, 'opened store');
  return loaded;
}

async function startMember(options: MemberOptions, loaded: LoadedState): Promise<Store> {
  const member = new RunningMember(options, loaded);
  member.connectPeers();
  const runner = await member.startRaft();
  member.startRoutines(runner);
  const store = member.createStore(runner);
  // The only voter needs no other member, so its store is ready for use when it is open.
  if (member.isOnlyVoter()) await waitUntilReadable(store, options.clock);
  return store;
}

/**
 * Waits until the store can serve a linearizable read, which takes long on a slow disk. Rejects with StorageError after
 * `firstReadMs`, or if the disk fails.
 */
async function waitUntilReadable(store: Store, clock: Clock): Promise<void> {
  for (const deadlineMs = clock.nowMs() + firstReadMs; ; ) {
    try {
      return await store.linearize();
    } catch (error) {
      const late = error instanceof StorageError && (error.code === 'timeout' || error.code === 'no-leader');
      if (!late || clock.nowMs() > deadlineMs) throw error;
    }
  }
}

/**
 * The parts of a running member and the callbacks between them. The proposer sends commands to raft, raft gives the
 * committed entries to the replica, and the replica returns the answers to the proposer.
 */
class RunningMember {
  readonly #options: MemberOptions;
  readonly #limits: Limits;
  readonly #proposer: Proposer;
  readonly #replica: Replica;
  readonly #raft: Pick<RaftStatus, 'role' | 'term' | 'leader'> = { role: 'follower', term: 0, leader: 0 };
  readonly #routines: { checkSoon(): void; close(): void }[] = [];
  readonly #leaderListeners: (() => void)[] = [];
  /** The raft member. Undefined until it has started. */
  #runner: RaftRunner | undefined;
  #failed = false;

  constructor(options: MemberOptions, loaded: LoadedState) {
    this.#options = options;
    this.#limits = { ...defaultLimits, ...options.limits };
    const origin = 1 + Math.floor(options.random() * (Number.MAX_SAFE_INTEGER - 1));
    this.#proposer = this.#createProposer(origin);
    this.#replica = this.#createReplica(origin, loaded);
  }

  /** Connects to the other members. The addresses in the state are newer than those in the options. */
  connectPeers(): void {
    const { transport, initialState } = this.#options;
    const { members, removed } = this.#replica.state;
    transport.setPeers(addressesOf(members.length > 0 ? members : initialState.members), removed);
  }

  async startRaft(): Promise<RaftRunner> {
    const { id, dataDirectory, log, transport, clock, random } = this.#options;
    const { tickMs, electionTicks, heartbeatTicks, compaction } = this.#options;
    this.#runner = await RaftRunner.open({
      id,
      dataDirectory,
      log,
      machine: this.#replica,
      transport,
      clock,
      random,
      tickMs,
      electionTicks,
      heartbeatTicks,
      compaction,
      onChange: (status) => this.#raftChanged(status),
      onRemoved: () => void this.#leave(),
      onFailure: (error) => this.#fail(error),
    });
    return this.#runner;
  }

  startRoutines(runner: RaftRunner): void {
    const { id, name, clientUrls, clock } = this.#options;
    const state = (): State => this.#replica.state;
    this.#routines.push(
      new LeaseExpiry({
        state,
        clock,
        timeMs: () => runner.clusterTimeMs(),
        revoke: (lease, expiredByMs) => this.#propose({ type: 'leaseRevoke', id: lease, expiredByMs }),
      }),
      new MemberMaintenance({
        memberId: id,
        name,
        clientUrls,
        clock,
        state,
        isLeader: () => this.#leads(),
        chain: () => this.#replica.chain,
        propose: (command) => this.#propose(command),
      }),
    );
  }

  createStore(runner: RaftRunner): Store {
    const { id, clock, random } = this.#options;
    const { proposalTimeoutMs: timeoutMs } = this.#limits;
    return new Store({
      id,
      replica: this.#replica,
      proposer: this.#proposer,
      runner,
      membership: new Membership({ state: () => this.#replica.state, runner, clock, random, timeoutMs }),
      clock,
      limits: this.#limits,
      onLeaderChange: (listener) => void this.#leaderListeners.push(listener),
      close: () => this.#close(runner),
    });
  }

  isOnlyVoter(): boolean {
    const { voters } = this.#replica.state.configuration;
    return voters.length === 1 && voters[0] === this.#options.id;
  }

  #createProposer(origin: number): Proposer {
    return new Proposer({
      origin,
      clock: this.#options.clock,
      limits: this.#limits,
      send: (entries) => this.#runner?.propose(entries) ?? false,
      term: () => this.#raft.term,
      isLeaderSince: (term) => this.#leads() && this.#raft.term === term,
    });
  }

  #createReplica(origin: number, loaded: LoadedState): Replica {
    const { id, dataDirectory, clock } = this.#options;
    return new Replica({
      dataDirectory,
      loaded,
      clock,
      limits: this.#limits,
      origin,
      onAnswered: (sequence, answers) => this.#proposer.applied(sequence, answers),
      onInstalled: (wasApplied) => this.#proposer.appliedBySnapshot(wasApplied),
      onClusterChanged: () => this.#clusterChanged(),
      onLeasesChanged: () => this.#wakeRoutines(),
      onDiverged: () => void this.#propose({ type: 'alarm', action: 'raise', alarm: { member: id, type: 'corrupt' } }),
      onFailure: (error) => {
        this.#fail(error);
        // Raft stops too, so that a member with a working disk can become the leader.
        void this.#runner?.close();
      },
    });
  }

  #leads(): boolean {
    return this.#raft.role === 'leader';
  }

  #raftChanged({ role, term, leader }: Pick<RaftStatus, 'role' | 'term' | 'leader'>): void {
    const changed = leader !== this.#raft.leader || term !== this.#raft.term;
    Object.assign(this.#raft, { role, term, leader });
    if (!changed) return;
    if (leader !== 0) this.#proposer.leaderChanged();
    this.#wakeRoutines();
    for (const listener of this.#leaderListeners) listener();
  }

  #wakeRoutines(): void {
    for (const routine of this.#routines) routine.checkSoon();
  }

  #clusterChanged(): void {
    const { members, removed } = this.#replica.state;
    this.#options.transport.setPeers(addressesOf(members), removed);
    this.#wakeRoutines();
    if (removed.includes(this.#options.id)) void this.#leave();
  }

  /** Proposes a command, and repeats it until all its steps are done. Logs a failure and never rejects. */
  async #propose(command: Command): Promise<void> {
    try {
      while ((await this.#proposer.propose(command, 0)).type === 'more');
    } catch (error) {
      this.#options.log.warn({ command: command.type, err: error }, 'proposal failed');
    }
  }

  /** Stops this member after its removal, once the entry that removed it is applied. */
  async #leave(): Promise<void> {
    await this.#options.clock.turn();
    this.#fail(removedError(this.#options.id));
    await this.#runner?.close();
  }

  #fail(error: unknown): void {
    if (this.#failed) return;
    this.#failed = true;
    this.#options.log.error({ err: error }, 'store stopped');
    for (const routine of this.#routines) routine.close();
    const cause = asStorageError(error);
    const message = `the store accepts no more writes: ${cause.message}`;
    this.#proposer.close(new StorageError('unavailable', message, { cause }));
    this.#options.onFailure?.(cause);
  }

  async #close(runner: RaftRunner): Promise<void> {
    const { clock, dataDirectory } = this.#options;
    for (const routine of this.#routines) routine.close();
    await withTimeout(clock, closeWaitMs, this.#proposer.idle());
    if (this.#leads() && this.#replica.state.configuration.voters.length > 1) await transferLeadership(runner, clock);
    this.#proposer.close(closedError());
    await runner.close();
    await this.#replica.close();
    this.#replica.watchers.closeAll(closedError());
    await dataDirectory.close();
  }
}

/** Transfers leadership to the voter with the longest log, which saves the cluster an election timeout. */
async function transferLeadership(runner: RaftRunner, clock: Clock): Promise<void> {
  if (!runner.transferToMostAdvancedVoter()) return;
  const deadlineMs = clock.nowMs() + closeWaitMs;
  while (runner.status().role === 'leader' && clock.nowMs() < deadlineMs) {
    await new Promise<void>((resolve) => clock.after(10, resolve));
  }
}

async function withTimeout(clock: Clock, limitMs: number, work: Promise<void>): Promise<void> {
  let timer: { cancel(): void } | undefined;
  const timeout = new Promise<void>((resolve) => {
    timer = clock.after(limitMs, resolve);
  });
  await Promise.race([work, timeout]);
  timer?.cancel();
}

function addressesOf(members: readonly Member[]): Map<number, readonly string[]> {
  return new Map(members.map(({ id, peerUrls }) => [id, peerUrls]));
}

function removedError(id: number): StorageError {
  const remedy = 'it can return only as a new member, for example with "wherry recover --from=ADDRESS"';
  return new StorageError('cluster', `member ${id.toString(16)} was removed from the cluster; ${remedy}`);
}

function closedError(): StorageError {
  return new StorageError('closed', 'the store is closed');
}
