import type { Configuration, HardState, LogReader, Message, NodeId, RaftLimits } from './types.ts';
import { RaftLog } from './raft-log.ts';
import { Outbox } from './outbox.ts';
import { Progress } from './progress.ts';
import { highestMajorityValue } from './configuration.ts';

export type RaftRole = 'follower' | 'preCandidate' | 'candidate' | 'leader';

export interface RaftOptions {
  id: NodeId;
  log: LogReader;
  hardState: HardState;
  /**
   * The index of the last log entry that the state machine has saved. takeCommitted() returns all later entries, even
   * if they were applied before a restart.
   */
  applied: number;
  /** The configuration after the entry at `applied`. */
  configuration: Configuration;
  /**
   * The election timeout. A follower campaigns after a random number of ticks, from this value to just below twice this
   * value. Default 10.
   */
  electionTicks?: number | undefined;
  /** The number of ticks between two heartbeats. Default 1. */
  heartbeatTicks?: number | undefined;
  /** Returns a random number from 0 to below 1. */
  random: () => number;
  limits?: Partial<RaftLimits> | undefined;
}

/** A read that waits for the leader's confirmation. `from` is the member that requested it. */
export interface PendingRead {
  from: NodeId;
  context: number;
}

/** The additional state of a leader. It exists only during its term. */
export interface LeaderState {
  /** The replication progress of every other member. */
  progress: Map<NodeId, Progress>;
  /**
   * The index of the first entry of this leader's term. Only entries from there on are committed by counting replicas
   * (see maybeCommit).
   */
  firstIndex: number;
  /** The index of the last configuration change in the log. No other change may start before it is applied. */
  pendingChangeIndex: number;
  /** The difference between cluster time and this member's clock. */
  clockOffsetMs: number;
  lastTimeMs: number;
  /** True if the log contains the removal of this leader. It then accepts no more proposals. */
  isBeingRemoved: boolean;
  /** The size of the leader's own entries that are not committed yet. */
  uncommittedBytes: number;
  /** The transfer of leadership in progress: its target, and the number of ticks since its start. */
  transfer: { to: NodeId; ticks: number } | undefined;
  heartbeatElapsed: number;
  reads: {
    /** Reads that are not part of a heartbeat round yet. */
    waiting: PendingRead[];
    /** Heartbeat rounds that confirm reads, oldest first. `index` is the commit index at the start of the round. */
    rounds: { round: number; index: number; reads: PendingRead[] }[];
    lastRound: number;
    /** The number of reads in `waiting` and `rounds`. */
    count: number;
  };
}

/** The state of one member. The functions in this folder modify it; callers of the package see only the class Raft. */
export class Member {
  readonly id: NodeId;
  readonly log: RaftLog;
  readonly outbox: Outbox;
  readonly limits: RaftLimits;
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  readonly random: () => number;
  /** The time on this member's clock, as passed to the current method call of the class Raft. */
  nowMs = 0;
  role: RaftRole = 'follower';
  term: number;
  vote: NodeId;
  /** The hard state that is on disk. */
  durableHardState: HardState;
  leader: NodeId = 0;
  configuration: Configuration;
  electionElapsed = 0;
  electionTimeout = 0;
  /** The replies to this member's vote requests, by the id of the voter. */
  votes = new Map<NodeId, boolean>();
  leadership: LeaderState | undefined;
  /**
   * Reads that were forwarded to the leader, oldest first. The key is the id in the forwarded message, and the value is
   * the id that the caller of Raft.readIndex() has passed.
   */
  readonly forwardedReads = new Map<number, number>();
  /**
   * The id of the next forwarded read. It starts at a random number, so that a late reply from before a restart does
   * not match a new read.
   */
  nextReadContext: number;
  answeredReads: { context: number; index: number }[] = [];
  /** A reusable buffer for majorityValue(), with one slot for each voter. */
  #voterValues: Float64Array;

  constructor(options: RaftOptions, limits: RaftLimits) {
    this.id = options.id;
    this.log = new RaftLog(options.log, options.hardState.commit, options.applied);
    this.outbox = new Outbox(limits.maxMessagesAwaitingDisk);
    this.limits = limits;
    this.electionTicks = options.electionTicks ?? 10;
    this.heartbeatTicks = options.heartbeatTicks ?? 1;
    this.random = options.random;
    this.term = options.hardState.term;
    this.vote = options.hardState.vote;
    this.durableHardState = options.hardState;
    this.configuration = options.configuration;
    this.nextReadContext = 1 + Math.floor(options.random() * 2 ** 52);
    this.#voterValues = new Float64Array(options.configuration.voters.length);
    this.restartElectionTimer();
  }

  get isVoter(): boolean {
    return this.configuration.voters.includes(this.id);
  }

  send(message: Message): void {
    this.outbox.push(message, this.termIsDurable);
  }

  get termIsDurable(): boolean {
    return this.durableHardState.term === this.term && this.durableHardState.vote === this.vote;
  }

  restartElectionTimer(): void {
    this.electionElapsed = 0;
    this.electionTimeout = this.electionTicks + Math.floor(this.random() * this.electionTicks);
  }

  /** Returns the highest value that a majority of the voters has reached. `own` is the value of this member. */
  majorityValue(leadership: LeaderState, own: number, of: (progress: Progress) => number): number {
    const { voters } = this.configuration;
    if (this.#voterValues.length !== voters.length) this.#voterValues = new Float64Array(voters.length);
    for (let i = 0; i < voters.length; i++) {
      const id = voters[i] as NodeId;
      const progress = leadership.progress.get(id);
      if (id === this.id) this.#voterValues[i] = own;
      else this.#voterValues[i] = progress === undefined ? 0 : of(progress);
    }
    return highestMajorityValue(this.#voterValues);
  }
}

/**
 * Makes the member a follower, whatever its previous role. `leader` is 0 if it is unknown. In a new term the member has
 * not voted yet.
 */
export function becomeFollower(member: Member, term: number, leader: NodeId): void {
  if (term !== member.term) {
    member.term = term;
    member.vote = 0;
  }
  member.role = 'follower';
  member.leader = leader;
  member.leadership = undefined;
  member.votes.clear();
  member.restartElectionTimer();
}
