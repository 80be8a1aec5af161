import { parseDuration } from '@wherry/basics';

/** A number of milliseconds, or a text such as `90s`, `1h30m`, `500ms` or `30d`. */
export type Duration = number | string;

/** @returns milliseconds. @throws {Error} for an invalid or negative duration */
export function toMilliseconds(duration: Duration): number {
  const ms = typeof duration === 'string' ? parseDuration(duration, { days: true }) : duration;
  if (typeof ms === 'number' && Number.isFinite(ms) && ms >= 0) return ms;
  throw new Error(`${JSON.stringify(duration)} is not a duration: use milliseconds or a text such as "1h30m"`);
}
