import { NotSimulated } from '../kernel/errors.ts';
import { checkSize, chunkBytes } from '../kernel/limits.ts';

const days = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');
const months = 'January February March April May June July August September October November December'.split(' ');

/** Formats a time in UTC, as strftime does. */
export function formatDate(format: string, epochMs: number): string {
  checkSize(format.length, chunkBytes);
  const time = new Date(epochMs);
  return format.replace(/%(.)/g, (_, letter: string) => String(formatField(letter, time, epochMs)));
}

/** Parses `@SECONDS` or `YYYY-MM-DD [hh:mm[:ss]]`, and returns milliseconds since 1970. */
export function parseDate(text: string): number {
  if (/^@\d{1,11}$/.test(text)) return Number(text.slice(1)) * 1000;
  const [, day, time = '00:00'] = /^(\d{4}-\d\d-\d\d)(?: (\d\d:\d\d(?::\d\d)?))?$/.exec(text) ?? [];
  const epochMs = day ? Date.parse(`${day}T${time}Z`) : NaN;
  if (Number.isNaN(epochMs)) throw new NotSimulated(`the date '${text}'`);
  return epochMs;
}

function formatField(letter: string, time: Date, epochMs: number): string | number | undefined {
  const twoDigits = (value: number) => String(value).padStart(2, '0');
  switch (letter) {
    case 'Y':
      return String(time.getUTCFullYear()).padStart(4, '0');
    case 'y':
      return twoDigits(time.getUTCFullYear() % 100);
    case 'm':
      return twoDigits(time.getUTCMonth() + 1);
    case 'B':
      return months[time.getUTCMonth()];
    case 'b':
      return months[time.getUTCMonth()]?.slice(0, 3);
    case 'd':
      return twoDigits(time.getUTCDate());
    case 'e':
      return String(time.getUTCDate()).padStart(2);
    case 'A':
      return days[time.getUTCDay()];
    case 'a':
      return days[time.getUTCDay()]?.slice(0, 3);
    // Sunday is 0 for %w, and 7 for %u.
    case 'w':
      return time.getUTCDay();
    case 'u':
      return time.getUTCDay() || 7;
    case 'H':
      return twoDigits(time.getUTCHours());
    case 'I':
      return twoDigits(time.getUTCHours() % 12 || 12);
    case 'p':
      return time.getUTCHours() < 12 ? 'AM' : 'PM';
    case 'M':
      return twoDigits(time.getUTCMinutes());
    case 'S':
      return twoDigits(time.getUTCSeconds());
    case 's':
      return Math.floor(epochMs / 1000);
    case 'F':
      return formatDate('%Y-%m-%d', epochMs);
    case 'D':
      return formatDate('%m/%d/%y', epochMs);
    case 'T':
      return formatDate('%H:%M:%S', epochMs);
    case 'R':
      return formatDate('%H:%M', epochMs);
    case 'Z':
      return 'UTC';
    case 'z':
      return '+0000';
    case 'n':
      return '\n';
    case 't':
      return '\t';
    case '%':
      return '%';
    default:
      throw new NotSimulated(`the format %${letter} of date`);
  }
}
