import { Gauge } from '@wherry/daemon/metrics';
import type { ApiserverOptions } from './options.ts';
import type { Registry } from './registry/registry.ts';
import { runAfterWrites, runPeriodically } from './storage/background-tasks.ts';
import type { Capacity } from './storage/capacity/capacity.ts';
import { compactTo, createCompactor } from './storage/compaction.ts';
import type { HistoryEraser } from './storage/history-eraser.ts';

/**
 * Interval at which the times of writes are saved in the store, for reads at a past time. A crash loses the times since
 * the last save.
 */
const recordTimesMs = 5_000;

/** Starts the periodic tasks that record, limit and erase the history of the store, and that measure its size. */
export function maintainStore(
  options: ApiserverOptions,
  { revisionTimestamps, capacity, hub }: Registry,
  eraser: HistoryEraser,
  stopping: AbortSignal,
): void {
  const { storage, log, compactionIntervalMs, compactionRetentionMs, compactionRetentionBytes } = options;
  runPeriodically(recordTimesMs, 'write-times', log, stopping, () => revisionTimestamps.recordIfDue());
  if (compactionIntervalMs > 0) {
    const oldestNeeded = () => revisionTimestamps.oldestNeeded(compactionRetentionMs, compactionRetentionBytes);
    runPeriodically(compactionIntervalMs, 'compaction', log, stopping, createCompactor(storage, oldestNeeded));
  }
  if (capacity === undefined) return;
  addCapacityMetrics(options, capacity);
  runAfterWrites(hub, 'erase-history', log, stopping, () => eraser.eraseIfRequested());
  let compacted = 0;
  // This also runs if compaction is disabled, because nothing else limits the history of essential writes.
  const compactSoon = runAfterWrites(hub, 'early-compaction', log, stopping, async () => {
    const limits = capacity.historyLimits;
    if (limits === undefined) return;
    const revision = await revisionTimestamps.oldestNeeded(limits.durationMs, limits.bytes);
    if (revision <= compacted) return;
    await compactTo(storage, revision);
    compacted = revision;
  });
  const measureSoon = runAfterWrites(hub, 'capacity', log, stopping, async () => {
    await capacity.update();
    if (capacity.historyLimits === undefined) return;
    // A store near its limits must gain room, also while it refuses all writes.
    compactSoon();
    measureSoon();
  });
  capacity.onAdmit = measureSoon;
}

function addCapacityMetrics({ metrics }: ApiserverOptions, capacity: Capacity): void {
  const gauge = (name: string, help: string, read: () => number): Gauge =>
    new Gauge({
      name,
      help,
      registers: [metrics],
      collect() {
        this.set(read());
      },
    });
  gauge('wherry_store_memory_bytes', 'Estimated memory of the stored objects.', () => capacity.size.memoryBytes);
  gauge(
    'wherry_store_memory_limit_bytes',
    'Memory that the stored objects may use.',
    () => capacity.limits.memoryBytes,
  );
}
