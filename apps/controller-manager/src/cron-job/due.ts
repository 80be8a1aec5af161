import { nextCronTime, type CronJob, type CronSchedule } from '@wherry/api';

/** The scheduled times of a CronJob, in milliseconds since the epoch. */
export interface ScheduledTimes {
  /** The latest scheduled time that has passed and has no job yet. */
  readonly at: number | undefined;
  /** The next scheduled time. Undefined if the schedule never occurs, for example on February 30. */
  readonly next: number | undefined;
  readonly tooManyMissed: boolean;
}

/** Maximum number of missed times without a warning, as in upstream. It is enough for an hourly job over a weekend. */
const maxMissed = 100;

/** Computes the scheduled times after the last job. Ignores times before `since`, when the schedule was changed. */
export function scheduledTimesOf(
  { metadata, spec, status }: CronJob,
  schedule: CronSchedule,
  since: number,
  now: number,
): ScheduledTimes {
  const after = (time: number): number => nextCronTime(schedule, time, spec.timeZone ?? 'Local') ?? Infinity;
  const last = Math.max(Date.parse(status?.lastScheduleTime ?? metadata.creationTimestamp ?? ''), since);
  const first = after(last);
  if (first > now) return { at: undefined, next: first === Infinity ? undefined : first, tooManyMissed: false };
  const at = 'everyMs' in schedule ? now - ((now - first) % schedule.everyMs) : latest(after, first, now);
  const deadline = now - (spec.startingDeadlineSeconds ?? Infinity) * 1_000;
  if (at < deadline) return { at: undefined, next: after(at), tooManyMissed: false };
  const counted = after(Math.max(last, deadline));
  const missed = Math.floor((now - counted) / (after(counted) - counted)) + 1;
  return { at, next: after(at), tooManyMissed: missed > maxMissed };
}

/** Finds the last scheduled time that is not after now. It halves the range, because many times may have been missed. */
function latest(after: (time: number) => number, first: number, now: number): number {
  let at = first;
  // No time is scheduled between `end` and now.
  for (let end = now; after(at) <= now; ) {
    const middle = Math.floor((at + end) / 2);
    const found = after(middle);
    if (found <= now) at = found;
    else end = middle;
  }
  return at;
}
