/**
 * Raft replicates a log between the members of a cluster. `RaftRunner` is the complete implementation: it needs only a
 * data directory, a transport and a state machine. `Raft` is the algorithm alone, without disk, network or clock. These
 * are the duties of its caller:
 *
 * 1. Create it with the durable state: the log, the hard state, and the index and configuration that the state machine
 *    has saved.
 * 2. Call tick() at a regular interval, and step() for each message from another member.
 * 3. After each call, send the messages from takeMessages(). They need not wait for the disk.
 * 4. If hasReady() is true, call ready(), and write its snapshot, entries and hard state to disk in one atomic step.
 *    Then send its messages and call advance(). Only one Ready may be in progress. All other calls remain allowed
 *    during the write.
 * 5. Apply the entries from takeCommitted() in order. They are already on disk.
 * 6. Answer each read from takeReads() when the entry at its index has been applied.
 * 7. Report the result of every `snapshot` message with reportSnapshot(). Until then, the receiver gets no entries.
 * 8. Stop the member if a call throws RaftInvariantError. Continuing could lose acknowledged data.
 *
 * ```ts
 * raft.step(message, clock.nowMs());
 * send(raft.takeMessages());
 * if (raft.hasReady()) {
 *   const ready = raft.ready();
 *   await writeToDisk(ready.snapshot, ready.entries, ready.hardState);
 *   send(ready.messages);
 *   raft.advance();
 * }
 * for (const { entry } of raft.takeCommitted(maxBytes)) apply(entry);
 * for (const { context, index } of raft.takeReads()) answerRead(context, index);
 * ```
 */
export { decodeConfigurationChange, encodeConfigurationChange } from './core/configuration.ts';
export { RaftError, RaftInvariantError } from './core/errors.ts';
export type { RaftOptions } from './core/member.ts';
export { Raft } from './core/raft.ts';
export * from './core/types.ts';
export type { CompactionLimits } from './runner/compaction.ts';
export { loadLog } from './runner/disk-log-load.ts';
export { RaftRunner, type RaftRunnerOptions } from './runner/runner.ts';
export * from './runner/types.ts';
