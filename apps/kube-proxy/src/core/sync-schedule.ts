/**
 * Settings of the sync schedule. Changes are written soon, but not too often. Full syncs run periodically, and failed
 * syncs are repeated with increasing delays.
 */
export interface SyncPeriods {
  /** Minimum average time between syncs. Up to `burst` syncs can run without a delay. */
  readonly minPeriodMs: number;
  /** Interval between full syncs, which read the state of the kernel first. */
  readonly fullPeriodMs: number;
}

export interface SyncSchedule {
  /** Number of syncs that could run without a delay at `countedAtMs`. It grows by one in each `minPeriodMs`. */
  readonly tokens: number;
  readonly countedAtMs: number;
  /** Time of the oldest change that is not written to the kernel yet. */
  readonly pendingSinceMs?: number | undefined;
  readonly lastSuccessMs?: number | undefined;
  readonly lastFullMs?: number | undefined;
  readonly lastFailureMs?: number | undefined;
  /** Number of failures since the last successful sync. */
  readonly failures: number;
}

export interface NextSync {
  readonly atMs: number;
  readonly full: boolean;
}

/**
 * Maximum number of syncs in a row without a delay. Upstream allows 2. Here, a partial sync takes only tens of
 * milliseconds, and each delay during a rollout would send new connections to pods that have ended.
 */
const burst = 10;
const firstBackOffMs = 500;

/** Returns the schedule at the start of kube-proxy: the first sync is due at once. */
export function newSyncSchedule(nowMs: number): SyncSchedule {
  return { tokens: burst, countedAtMs: nowMs, failures: 0, pendingSinceMs: nowMs };
}

/** Records a change of an object that the model depends on. */
export function recordChange(schedule: SyncSchedule, nowMs: number): SyncSchedule {
  return { ...schedule, pendingSinceMs: schedule.pendingSinceMs ?? nowMs };
}

/** Records the start of a sync. Changes from now on need another sync. */
export function recordSyncStart(schedule: SyncSchedule, limits: SyncPeriods, nowMs: number): SyncSchedule {
  return {
    ...schedule,
    tokens: Math.max(0, tokensAt(schedule, limits, nowMs) - 1),
    countedAtMs: nowMs,
    pendingSinceMs: undefined,
  };
}

export function recordSyncSuccess(schedule: SyncSchedule, full: boolean, nowMs: number): SyncSchedule {
  return {
    ...schedule,
    failures: 0,
    lastFailureMs: undefined,
    lastSuccessMs: nowMs,
    lastFullMs: full ? nowMs : schedule.lastFullMs,
  };
}

/**
 * Records a failed sync. Its changes are still pending, since `begunAtMs`. The next sync is a full one, because the
 * state of the kernel is unknown after a failure.
 */
export function recordSyncFailure(schedule: SyncSchedule, begunAtMs: number, nowMs: number): SyncSchedule {
  return {
    ...schedule,
    failures: schedule.failures + 1,
    lastFailureMs: nowMs,
    lastFullMs: undefined,
    pendingSinceMs: Math.min(begunAtMs, schedule.pendingSinceMs ?? begunAtMs),
  };
}

/** Returns the time of the next sync, and whether it is a full one. */
export function nextSync(schedule: SyncSchedule, limits: SyncPeriods): NextSync {
  const full = schedule.lastFullMs === undefined;
  if (schedule.lastFailureMs !== undefined) {
    const backOffMs = Math.min(firstBackOffMs * 2 ** Math.min(schedule.failures - 1, 20), limits.fullPeriodMs);
    return { atMs: schedule.lastFailureMs + backOffMs, full };
  }
  const fullAtMs =
    schedule.lastFullMs === undefined ? Number.POSITIVE_INFINITY : schedule.lastFullMs + limits.fullPeriodMs;
  if (schedule.pendingSinceMs === undefined) return { atMs: fullAtMs, full: true };
  const missing = Math.max(0, 1 - schedule.tokens);
  const atMs = Math.max(schedule.pendingSinceMs, schedule.countedAtMs + missing * limits.minPeriodMs);
  return fullAtMs <= atMs ? { atMs: fullAtMs, full: true } : { atMs, full };
}

/** Reports whether no change has been pending for longer than twice the interval of full syncs. */
export function isScheduleHealthy(schedule: SyncSchedule, limits: SyncPeriods, nowMs: number): boolean {
  if (schedule.lastSuccessMs === undefined) return false;
  return schedule.pendingSinceMs === undefined || nowMs - schedule.pendingSinceMs < 2 * limits.fullPeriodMs;
}

function tokensAt(schedule: SyncSchedule, limits: SyncPeriods, nowMs: number): number {
  if (limits.minPeriodMs <= 0) return burst;
  return Math.min(burst, schedule.tokens + (nowMs - schedule.countedAtMs) / limits.minPeriodMs);
}
