import { LruCache } from '@wherry/basics/lru-cache';
import type { Environment } from '../language/environment.ts';
import { EvaluationError } from '../language/errors.ts';
import type { Duration, Timestamp } from '../language/values.ts';

/**
 * The methods that return a part of a timestamp. For a time zone, the timestamp is first shifted by the offset of the
 * zone, so that the UTC methods of Date return the right part.
 */
const parts: Readonly<Record<string, (time: Date) => number>> = {
  getFullYear: (time) => time.getUTCFullYear(),
  getMonth: (time) => time.getUTCMonth(),
  getDayOfYear: (time) => Math.floor((time.getTime() - startOfYear(time)) / 86_400_000),
  getDayOfMonth: (time) => time.getUTCDate() - 1,
  getDate: (time) => time.getUTCDate(),
  getDayOfWeek: (time) => time.getUTCDay(),
  getHours: (time) => time.getUTCHours(),
  getMinutes: (time) => time.getUTCMinutes(),
  getSeconds: (time) => time.getUTCSeconds(),
  getMilliseconds: (time) => time.getUTCMilliseconds(),
};

/**
 * The methods that convert a duration to a whole number of hours, minutes, seconds or milliseconds. The values are the
 * lengths of these units in nanoseconds.
 */
const wholes: Readonly<Record<string, bigint>> = {
  getHours: 3_600_000_000_000n,
  getMinutes: 60_000_000_000n,
  getSeconds: 1_000_000_000n,
  getMilliseconds: 1_000_000n,
};

/** Declares the methods of timestamps and durations. */
export function registerTimes(environment: Environment): void {
  for (const [name, read] of Object.entries(parts))
    environment
      .function(`timestamp.${name}(): int`, (time: Timestamp) => BigInt(read(time.toDate())))
      .function(`timestamp.${name}(string): int`, (time: Timestamp, zone: string) =>
        BigInt(read(inZone(time.toDate(), zone))),
      );
  for (const [name, unit] of Object.entries(wholes))
    environment.function(`duration.${name}(): int`, ({ nanos }: Duration) => nanos / unit);
}

function startOfYear(time: Date): number {
  return new Date(0).setUTCFullYear(time.getUTCFullYear(), 0, 1);
}

/**
 * Shifts a timestamp by the offset of a time zone.
 * @param zone an offset like `-08:00`, or a name like `Europe/Berlin`
 */
function inZone(time: Date, zone: string): Date {
  const offset = /^([+-]?)(\d\d):(\d\d)$/.exec(zone);
  if (offset !== null) {
    const minutes = Number(offset[2]) * 60 + Number(offset[3]);
    return new Date(time.getTime() + (offset[1] === '-' ? -minutes : minutes) * 60_000);
  }
  const shown = zones.get(zone, () => zoneFormat(zone)).format(time);
  const [, sign = '+', hours = '0', minutes = '0', seconds = '0'] =
    /GMT([+-])(\d\d):(\d\d)(?::(\d\d))?/.exec(shown) ?? [];
  const shift = (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)) * 1000;
  return new Date(time.getTime() + (sign === '-' ? -shift : shift));
}

const zones = new LruCache<Intl.DateTimeFormat>(100);

/** Returns a formatter whose output contains the UTC offset of a time zone. */
function zoneFormat(zone: string): Intl.DateTimeFormat {
  try {
    return new Intl.DateTimeFormat('en-US', {
      timeZone: zone || 'UTC',
      timeZoneName: 'longOffset',
      year: 'numeric',
    });
  } catch {
    throw new EvaluationError(`unknown time zone ${zone}`);
  }
}
