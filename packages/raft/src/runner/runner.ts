import type {
  Configuration,
  ConfigurationChange,
  Message,
  NodeId,
  RaftLimits,
  RaftStatus,
  Ready,
  SnapshotMetadata,
} from '../core/types.ts';
import { Raft } from '../core/raft.ts';
import type { DataDirectory } from '../disk/disk.ts';
import { LogCompactor, type CompactionLimits } from './compaction.ts';
import { DiskLog } from './disk-log.ts';
import { RaftError } from '../core/errors.ts';
import { ReadRounds } from './read-rounds.ts';
import { SnapshotReceiver, SnapshotSender } from './snapshots.ts';
import type { Clock, RaftLogger, StateMachine, Transport } from './types.ts';

/**
 * The maximum size of the entries that are applied in one turn of the event loop. It limits the delay of other work.
 */
const applyBytes = 256 << 10;
/** A leader transfers its leadership if a disk write takes longer than this. */
const diskStallMs = 3000;
/** The time that other members get to receive entries before the leader erases them. */
const catchUpMs = 2000;
const erasePollMs = 10;

export interface RaftRunnerOptions {
  id: NodeId;
  dataDirectory: DataDirectory;
  log: RaftLogger;
  machine: StateMachine;
  transport: Transport;
  clock: Clock;
  /** Returns a random number, uniformly distributed in [0, 1). */
  random: () => number;
  tickMs?: number | undefined;
  electionTicks?: number | undefined;
  heartbeatTicks?: number | undefined;
  limits?: Partial<RaftLimits> | undefined;
  compaction?: Partial<CompactionLimits> | undefined;
  /** Called when the role, term, leader or configuration has changed. */
  onChange?: ((status: RaftStatus) => void) | undefined;
  /**
   * Called when other members report that this member was removed from the cluster. Its own log may end before the
   * entry with the removal.
   */
  onRemoved?: (() => void) | undefined;
  /**
   * Called when the member has stopped because of an error. The caller must still close the data directory, the state
   * machine and this object.
   */
  onFailure?: ((error: unknown) => void) | undefined;
}

/**
 * Runs one raft member: it fulfils the duties of the caller of Raft (see index.ts). All events of one turn of the event
 * loop share one disk write and one message to each peer. During a write the algorithm continues and collects the next
 * batch.
 */
export class RaftRunner {
  readonly #options: RaftRunnerOptions;
  readonly #raft: Raft;
  readonly #log: DiskLog;
  readonly #reads: ReadRounds;
  readonly #compaction: LogCompactor;
  readonly #sender: SnapshotSender;
  readonly #receiver: SnapshotReceiver;
  #configuration: Configuration;
  #applied: number;
  #persisting: Promise<void> | undefined;
  #persistingSinceMs = 0;
  #started = false;
  #installing = false;
  /** Set while the state machine delays the next call of apply(). */
  #applying: Promise<void> | undefined;
  #turnQueued = false;
  #microtaskQueued = false;
  #timer: { cancel(): void } | undefined;
  #stopped: RaftError | undefined;
  #lastReported = { leader: -1, term: -1, role: '', configuration: undefined as Configuration | undefined };

  private constructor(options: RaftRunnerOptions, log: DiskLog) {
    const { id, machine, random, electionTicks, heartbeatTicks, limits } = options;
    this.#options = options;
    this.#log = log;
    this.#applied = machine.metadata.index;
    this.#configuration = machine.metadata.configuration;
    this.#raft = new Raft({
      id,
      log,
      hardState: log.hardState,
      applied: this.#applied,
      configuration: this.#configuration,
      random,
      ...(electionTicks !== undefined && { electionTicks }),
      ...(heartbeatTicks !== undefined && { heartbeatTicks }),
      ...(limits !== undefined && { limits }),
    });
    this.#reads = new ReadRounds(random);
    this.#compaction = new LogCompactor(log, options.compaction);
    this.#sender = new SnapshotSender(options, (to, ok) => {
      if (this.#stopped !== undefined) return;
      this.#runUnlessStopped(() => this.#raft.reportSnapshot(to, ok));
    });
    this.#receiver = new SnapshotReceiver(machine);
  }

  /**
   * Opens the log and starts the member. Rejects with DiskError if the log is damaged or belongs to another member, and
   * with the error of the transport. The caller must close the data directory and the state machine.
   */
  static async open(options: RaftRunnerOptions): Promise<RaftRunner> {
    const log = await DiskLog.open(options.dataDirectory, options.machine.metadata);
    await log.claim(options.id);
    const runner = new RaftRunner(options, log);
    try {
      await runner.#start();
    } catch (error) {
      runner.#stop(new RaftError('closed', `this member did not start: ${String(error)}`, { cause: error }));
      throw error;
    }
    return runner;
  }

  /**
   * Proposes entries. Returns false if there is no leader or too many entries are uncommitted. Then nothing was
   * proposed.
   */
  propose(payloads: Uint8Array[]): boolean {
    const taken = this.#runUnlessStopped(() => this.#raft.propose(payloads, this.#now())) ?? false;
    if (taken) this.#workInMicrotask();
    return taken;
  }

  /** Proposes a configuration change. Returns false if that is not possible now. */
  changeConfiguration(change: ConfigurationChange): boolean {
    return this.#runUnlessStopped(() => this.#raft.changeConfiguration(change, this.#now())) ?? false;
  }

  /**
   * Resolves with an index that was committed after the call and is applied here, so the state can be read. Rejects
   * with RaftError after 5 s.
   */
  readIndex(): Promise<number> {
    if (this.#stopped !== undefined) return Promise.reject(this.#stopped);
    const index = this.#reads.add(this.#now());
    this.#workNextTurn();
    return index;
  }

  /**
   * Removes all applied entries from the log and from its files, because they may contain secrets that the state no
   * longer has. A member that still needs one of them after `catchUpMs` gets a snapshot.
   */
  async eraseAppliedEntries(): Promise<void> {
    const { machine, dataDirectory, clock } = this.#options;
    const flushed = await machine.flush();
    const isNeeded = (): boolean => this.#raft.status().progress.some(({ match, active }) => active && match < flushed);
    const deadlineMs = this.#now() + catchUpMs;
    while (this.#log.compacted.index < flushed) {
      if (this.#stopped !== undefined) throw this.#stopped;
      if (!isNeeded() || this.#now() >= deadlineMs) this.#compaction.request(flushed);
      this.#workNextTurn();
      await new Promise<void>((resolve) => clock.after(erasePollMs, resolve));
    }
    await dataDirectory.log.defragment();
  }

  transferLeadership(to: NodeId): void {
    this.#runUnlessStopped(() => this.#raft.transferLeadership(to));
  }

  /** Transfers leadership to the active voter with the longest log. Returns false if that is not possible. */
  transferToMostAdvancedVoter(): boolean {
    return this.#runUnlessStopped(() => this.#raft.transferToMostAdvancedVoter()) ?? false;
  }

  /** The cluster time, or undefined if this member is not the leader. */
  clusterTimeMs(): number | undefined {
    return this.#raft.role === 'leader' ? this.#raft.clusterTimeMs(this.#now()) : undefined;
  }

  status(): RaftStatus {
    return this.#raft.status();
  }

  /** Stops the member. The data directory and the state machine stay open. */
  async close(): Promise<void> {
    this.#stop(new RaftError('closed', 'this member has been closed'));
    await this.#options.transport.close();
    await this.#persisting;
    await Promise.all([this.#sender.idle(), this.#receiver.idle(), this.#compaction.idle()]);
  }

  async #start(): Promise<void> {
    const { id, transport } = this.#options;
    // Committed entries are applied before the first election, because they may change the configuration.
    this.#apply();
    await transport.start({
      onMessages: (messages) => {
        this.#runUnlessStopped(() => this.#step(messages));
        this.#workInMicrotask();
      },
      onSnapshot: (message, chunks) => this.#receiveSnapshot(message, chunks),
      onUnreachable: (peer) => this.#runUnlessStopped(() => this.#raft.reportUnreachable(peer)),
      onRemoved: () => this.#options.onRemoved?.(),
    });
    const { voters } = this.#configuration;
    if (voters.length === 1 && voters[0] === id) this.#runUnlessStopped(() => this.#raft.campaign(this.#now()));
    this.#started = true;
    this.#workNextTurn();
  }

  /**
   * Starts the timer for the next tick, if one is needed. Missed ticks are not made up for: after a pause of the process,
   * the member must first receive the waiting messages before it considers other members unreachable.
   */
  #startTimer(): void {
    if (this.#timer !== undefined || this.#stopped !== undefined || !this.#needsTicks()) return;
    const { clock, tickMs = 100 } = this.#options;
    this.#timer = clock.after(tickMs, () => {
      this.#timer = undefined;
      this.#startTimer();
      this.#runUnlessStopped(() => this.#tick());
    });
  }

  /** A leader without other members sends no heartbeats. It needs ticks only for the time limits of reads and writes. */
  #needsTicks(): boolean {
    const { voters, learners } = this.#configuration;
    const leadsAlone = this.#raft.role === 'leader' && voters.length + learners.length === 1;
    return !leadsAlone || this.#persisting !== undefined || !this.#reads.isEmpty;
  }

  #tick(): void {
    const now = this.#now();
    this.#raft.tick(now);
    this.#reads.tick(now, this.#raft.leader !== 0);
    if (this.#persisting !== undefined && now - this.#persistingSinceMs > diskStallMs) {
      this.#persistingSinceMs = now;
      if (this.#raft.role === 'leader') {
        const transferring = this.#raft.transferToMostAdvancedVoter();
        this.#options.log.warn({ transferring }, 'disk write takes too long');
      }
    }
  }

  #step(messages: readonly Message[]): void {
    const now = this.#now();
    for (const message of messages) this.#raft.step(message, now);
  }

  async #receiveSnapshot(message: Message & { type: 'snapshot' }, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    if (this.#stopped !== undefined) throw this.#stopped;
    const { term, commit } = this.#raft.status();
    const step = (): void => {
      this.#runUnlessStopped(() => this.#raft.step(message, this.#now()));
    };
    // The contents of an outdated snapshot are not received.
    if (message.term < term || message.metadata.index <= commit) return step();
    await this.#receiver.receive(message.metadata, chunks, step);
    if (this.#stopped !== undefined) throw this.#stopped;
    this.#options.log.info({ from: message.from, index: message.metadata.index }, 'received snapshot');
  }

  /** Runs an action unless the member has stopped, and processes its effects in the next turn of the event loop. */
  #runUnlessStopped<T>(act: () => T): T | undefined {
    if (this.#stopped !== undefined) return undefined;
    try {
      const result = act();
      this.#workNextTurn();
      return result;
    } catch (error) {
      this.#fail(error);
      return undefined;
    }
  }

  #workNextTurn(): void {
    if (this.#turnQueued || this.#stopped !== undefined) return;
    this.#turnQueued = true;
    void this.#options.clock.turn().then(() => {
      this.#turnQueued = false;
      this.#workUnlessStopped();
    });
  }

  /**
   * Processes the effects of proposals and messages at the end of the current task, not in the next turn of the event
   * loop. Waiting for a turn at each step would make writes about 10 % slower.
   */
  #workInMicrotask(): void {
    if (this.#microtaskQueued) return;
    this.#microtaskQueued = true;
    queueMicrotask(() => {
      this.#microtaskQueued = false;
      this.#workUnlessStopped();
    });
  }

  #workUnlessStopped(): void {
    if (this.#stopped !== undefined) return;
    try {
      this.#work();
    } catch (error) {
      this.#fail(error);
    }
  }

  #work(): void {
    const raft = this.#raft;
    this.#reads.startRound(this.#now(), (context) => raft.readIndex(context));
    this.#send(raft.takeMessages());
    while (this.#persisting === undefined && raft.hasReady()) this.#startWrite(raft.ready());
    if (this.#persisting === undefined) {
      this.#receiver.discardReceived();
      this.#compact();
    }
    this.#applyAndAnswerReads();
    if (this.#started) this.#startTimer();
  }

  /** Applies newly committed entries, and answers reads that were waiting for them. */
  #applyAndAnswerReads(): void {
    this.#apply();
    for (const { context, index } of this.#raft.takeReads()) this.#reads.confirm(context, index);
    this.#reads.applied(this.#applied);
    this.#reportChanges();
  }

  #startWrite(ready: Ready): void {
    if (ready.snapshot === undefined) this.#receiver.discardReceived();
    if (ready.snapshot === undefined && ready.entries.length === 0 && ready.hardState === undefined) {
      this.#finishWrite(ready);
      return;
    }
    this.#persist(async () => {
      if (ready.snapshot !== undefined) await this.#install(ready.snapshot);
      await this.#log.append(ready);
      this.#installing = false;
      this.#finishWrite(ready);
    });
  }

  #finishWrite(ready: Ready): void {
    if (this.#stopped !== undefined) return;
    this.#send(ready.messages);
    this.#raft.advance();
  }

  /**
   * Replaces the state by the received snapshot. The log is replaced afterwards: if the process crashes in between,
   * DiskLog.open() starts an empty log after the new state.
   */
  async #install(metadata: SnapshotMetadata): Promise<void> {
    this.#installing = true;
    await this.#applying;
    await this.#receiver.install(metadata);
    this.#applied = metadata.index;
    this.#configuration = metadata.configuration;
    this.#options.log.info({ index: metadata.index }, 'installed snapshot');
  }

  #persist(write: () => Promise<void>): void {
    this.#persistingSinceMs = this.#now();
    this.#persisting = write().then(
      () => {
        this.#persisting = undefined;
        if (this.#stopped !== undefined) return;
        try {
          // The entries are applied immediately, so that waiting clients can propose again in time for the next batch.
          this.#applyAndAnswerReads();
        } catch (error) {
          this.#fail(error);
        }
        this.#workNextTurn();
      },
      (error: unknown) => {
        this.#persisting = undefined;
        this.#fail(error);
      },
    );
  }

  #apply(): void {
    if (this.#installing || this.#applying !== undefined) return;
    const committed = this.#raft.takeCommitted(applyBytes);
    const last = committed.at(-1);
    if (last === undefined) return;
    const held = this.#options.machine.apply(committed);
    this.#applied = last.entry.index;
    this.#configuration = last.configuration;
    // Only members that are behind still need applied entries. A small one would keep a whole block of Node's buffer pool.
    this.#log.evictTo(this.#applied);
    // More committed entries may be waiting.
    this.#workNextTurn();
    if (held === undefined) return;
    this.#applying = held.then(
      () => {
        this.#applying = undefined;
        this.#workNextTurn();
      },
      (error: unknown) => this.#fail(error),
    );
  }

  #compact(): void {
    const { machine } = this.#options;
    const index = this.#compaction.indexToCompact(
      this.#sender.neededIndexes,
      this.#raft.role === 'leader' ? this.#raft.status() : undefined,
    );
    if (index !== undefined) this.#persist(() => this.#log.compact(index));
    else if (this.#compaction.shouldFlush(this.#applied)) {
      this.#compaction.flush(machine).then(
        () => this.#workNextTurn(),
        (error: unknown) => this.#fail(error),
      );
    }
  }

  #send(messages: Message[]): void {
    if (messages.length === 0) return;
    const small = messages.filter((message) => message.type !== 'snapshot');
    if (small.length > 0) this.#options.transport.send(small);
    if (small.length === messages.length) return;
    for (const message of messages) if (message.type === 'snapshot') this.#sender.send(message, this.#applied);
  }

  #reportChanges(): void {
    const { leader, term, role } = this.#raft;
    const configuration = this.#configuration;
    const seen = this.#lastReported;
    if (leader === seen.leader && term === seen.term && role === seen.role && configuration === seen.configuration) {
      return;
    }
    if (leader !== seen.leader || term !== seen.term) this.#reads.retryRound();
    this.#lastReported = { leader, term, role, configuration };
    this.#options.log.info({ leader, term, role }, 'raft state changed');
    this.#options.onChange?.(this.#raft.status());
    this.#workNextTurn();
  }

  #fail(error: unknown): void {
    if (this.#stopped !== undefined) return;
    this.#options.log.error({ err: error }, 'raft member stopped');
    this.#stop(new RaftError('closed', `this member has stopped: ${String(error)}`, { cause: error }));
    // The transport is closed at once, so that the other members notice the failure.
    this.#options.transport
      .close()
      .catch((err: unknown) => this.#options.log.warn({ err }, 'closing the raft transport failed'));
    this.#options.onFailure?.(error);
  }

  #stop(reason: RaftError): void {
    if (this.#stopped !== undefined) return;
    this.#stopped = reason;
    this.#timer?.cancel();
    this.#reads.close(reason);
  }

  #now(): number {
    return this.#options.clock.nowMs();
  }
}
