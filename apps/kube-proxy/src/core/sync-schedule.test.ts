import { describe, expect, test } from 'vitest';
import {
  recordSyncStart,
  recordChange,
  recordSyncFailure,
  isScheduleHealthy,
  nextSync,
  type SyncSchedule,
  newSyncSchedule,
  recordSyncSuccess,
} from './sync-schedule.ts';

const limits = { minPeriodMs: 1_000, fullPeriodMs: 30_000 };

/** The state after the first full sync, at time 0, when syncs can run without a delay again. */
function afterFirstSync(): SyncSchedule {
  return recordSyncSuccess(recordSyncStart(newSyncSchedule(-10_000), limits, -10_000), true, -10_000);
}

describe('schedule', () => {
  test('begins with a full sync at once', () => {
    expect(nextSync(newSyncSchedule(5), limits)).toEqual({ atMs: 5, full: true });
  });

  test('waits for the next full sync when nothing changes', () => {
    expect(nextSync(afterFirstSync(), limits)).toEqual({ atMs: 20_000, full: true });
  });

  test('syncs ten changes without a delay, and later ones at the minimum interval', () => {
    let schedule = afterFirstSync();
    const at: number[] = [];
    for (let n = 0; n < 12; n++) {
      schedule = recordChange(schedule, Math.max(0, at.at(-1) ?? 0));
      const next = nextSync(schedule, limits);
      expect(next.full).toBe(false);
      at.push(next.atMs);
      schedule = recordSyncSuccess(recordSyncStart(schedule, limits, next.atMs), false, next.atMs);
    }
    expect(at).toEqual([0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1_000, 2_000]);
  });

  test('writes changes that arrive during a delay in one sync', () => {
    let schedule = recordChange(afterFirstSync(), 0);
    for (let n = 0; n < 10; n++) schedule = recordChange(recordSyncStart(schedule, limits, 0), 0);
    schedule = recordChange(recordChange(schedule, 10), 500);
    expect(nextSync(schedule, limits).atMs).toBe(1_000);
    expect(nextSync(recordSyncStart(schedule, limits, 1_000), limits).full).toBe(true);
  });

  test('syncs without delays if the minimum interval is zero', () => {
    const free = { ...limits, minPeriodMs: 0 };
    let schedule = afterFirstSync();
    for (let n = 0; n < 10; n++)
      schedule = recordSyncSuccess(recordSyncStart(recordChange(schedule, 7), free, 7), false, 7);
    expect(nextSync(recordChange(schedule, 7), free).atMs).toBe(7);
  });

  test('turns a sync for a change into a full one if that is due', () => {
    expect(nextSync(recordChange(afterFirstSync(), 25_000), limits)).toEqual({ atMs: 20_000, full: true });
  });

  test('doubles the delay after each failure, up to the interval of full syncs, and then runs a full sync', () => {
    let schedule = recordChange(afterFirstSync(), 0);
    const pauses: number[] = [];
    for (let n = 0; n < 9; n++) {
      schedule = recordSyncFailure(recordSyncStart(schedule, limits, 100), 100, 100);
      const next = nextSync(schedule, limits);
      expect(next.full).toBe(true);
      pauses.push(next.atMs - 100);
    }
    expect(pauses).toEqual([500, 1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000, 30_000]);
    const again = recordChange(recordSyncSuccess(recordSyncStart(schedule, limits, 200), true, 200), 5_000);
    expect(nextSync(again, limits)).toEqual({ atMs: 5_000, full: false });
  });

  test('does not retry sooner because something changed', () => {
    const schedule = recordChange(recordSyncFailure(recordSyncStart(afterFirstSync(), limits, 0), 0, 0), 10);
    expect(nextSync(schedule, limits).atMs).toBe(500);
  });
});

describe('isHealthy', () => {
  test('is false before the first success', () => {
    expect(isScheduleHealthy(newSyncSchedule(0), limits, 1)).toBe(false);
  });

  test('stays true as long as nothing changes', () => {
    expect(isScheduleHealthy(afterFirstSync(), limits, 10_000_000)).toBe(true);
  });

  test('is false once a change has waited for twice the full period', () => {
    const schedule = recordSyncFailure(recordSyncStart(afterFirstSync(), limits, 0), 0, 50);
    expect(isScheduleHealthy(schedule, limits, 59_999)).toBe(true);
    expect(isScheduleHealthy(schedule, limits, 60_000)).toBe(false);
  });
});
