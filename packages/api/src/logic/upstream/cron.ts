/** The schedule of a CronJob: the five cron fields, or an interval (`@every`). */
export type CronSchedule = CronFields | CronInterval;

interface CronFields {
  readonly fields: readonly [
    minute: CronField,
    hour: CronField,
    dayOfMonth: CronField,
    month: CronField,
    dayOfWeek: CronField,
  ];
  /** The time zone from a `TZ=` or `CRON_TZ=` prefix of the schedule. */
  readonly timeZone?: string | undefined;
}
interface CronField {
  readonly values: ReadonlySet<number>;
  /**
   * Whether the cron field is `*` or `?`. If the day of the month or the day of the week is unrestricted, only the
   * other of these two fields is checked.
   */
  readonly any: boolean;
}
/** The interval of an `@every` schedule, in whole seconds. */
interface CronInterval {
  readonly everyMs: number;
}

interface CronFieldBounds {
  readonly min: number;
  readonly max: number;
  readonly names?: readonly string[];
}

const monthNames = ['', 'jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const dayNames = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];
const cronFieldBounds: readonly CronFieldBounds[] = [
  { min: 0, max: 59 },
  { min: 0, max: 23 },
  { min: 1, max: 31 },
  { min: 1, max: 12, names: monthNames },
  { min: 0, max: 6, names: dayNames },
];
const cronMacros: Readonly<Record<string, string>> = {
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
  '@monthly': '0 0 1 * *',
  '@weekly': '0 0 * * 0',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@hourly': '0 * * * *',
};

/**
 * Parses the five cron fields, a macro such as `@daily`, or `@every`.
 * @returns the schedule, or the error message of robfig/cron, the library that upstream uses
 */
export function parseCronSchedule(text: string): CronSchedule | string {
  const zone = /^(?:TZ|CRON_TZ)=(\S*)(?:\s+(.*))?$/s.exec(text);
  if (zone === null) return parseFields(text, undefined);
  const [, name = '', rest = ''] = zone;
  if (!isTimeZone(name)) return `provided bad location ${name}: unknown time zone ${name}`;
  return parseFields(rest, name);
}

/** Whether a time zone exists. The same names are valid as in Go's time.LoadLocation. */
export function isTimeZone(name: string): boolean {
  if (name === '' || name === 'UTC' || name === 'Local') return true;
  if (/^[+-]|^[0-9]/.test(name)) return false;
  try {
    const { timeZone } = new Intl.DateTimeFormat('en', { timeZone: name }).resolvedOptions();
    // Go looks time zones up as files, so their names are case-sensitive. Intl ignores the case, and resolves an alias
    // to another name.
    return timeZone.toLowerCase() !== name.toLowerCase() || timeZone === name;
  } catch {
    // Intl throws for unknown time zones.
    return false;
  }
}

function parseFields(text: string, timeZone: string | undefined): CronSchedule | string {
  if (text.startsWith(everyPrefix)) return parseInterval(text);
  const standard = text.startsWith('@') && Object.hasOwn(cronMacros, text) ? (cronMacros[text] ?? text) : text;
  if (standard.startsWith('@')) return `unrecognized descriptor: ${text}`;
  const parts = standard.split(/\s+/).filter((part) => part !== '');
  if (parts.length !== cronFieldBounds.length) {
    return `expected exactly ${cronFieldBounds.length} fields, found ${parts.length}: [${parts.join(' ')}]`;
  }
  const fields: CronField[] = [];
  for (const [index, bounds] of cronFieldBounds.entries()) {
    const field = parseField(parts[index] ?? '', bounds);
    if (typeof field === 'string') return field;
    fields.push(field);
  }
  return { fields: fields as unknown as CronFields['fields'], timeZone };
}

const everyPrefix = '@every ';
const durationUnitsMs: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  µs: 1e-3,
  μs: 1e-3,
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
};

function parseInterval(text: string): CronInterval | string {
  const duration = text.slice(everyPrefix.length);
  if (!/^[-+]?(?:0|(?:(?:\d+(?:\.\d*)?|\.\d+)(?:ns|us|µs|μs|ms|s|m|h))+)$/.test(duration)) {
    return `failed to parse duration ${text}: time: invalid duration ${JSON.stringify(duration)}`;
  }
  let ms = 0;
  for (const [, number, unit = ''] of duration.matchAll(/([\d.]+)([a-zµμ]+)/g))
    ms += Number(number) * (durationUnitsMs[unit] ?? 0);
  const seconds = duration.startsWith('-') ? 0 : Math.floor(ms / 1_000);
  return { everyMs: Math.max(1, seconds) * 1_000 };
}

function parseField(text: string, bounds: CronFieldBounds): CronField | string {
  const values = new Set<number>();
  let any = false;
  for (const expression of text.split(',').filter((part) => part !== '')) {
    const range = parseRange(expression, bounds);
    if (typeof range === 'string') return range;
    const { start, end, step } = range;
    for (let value = start; value <= end; value += step) values.add(value);
    any ||= range.any;
  }
  return { values, any };
}

interface CronRange {
  readonly start: number;
  readonly end: number;
  readonly step: number;
  readonly any: boolean;
}

function parseRange(expression: string, bounds: CronFieldBounds): CronRange | string {
  const [range = '', stepText, ...moreSteps] = expression.split('/');
  const [low = '', high, ...moreEnds] = range.split('-');
  const star = low === '*' || low === '?';
  let start = bounds.min;
  let end = bounds.max;
  if (!star) {
    const first = parseNumberOrName(low, bounds);
    if (typeof first === 'string') return first;
    if (moreEnds.length > 0) return `too many hyphens: ${expression}`;
    const last = high === undefined ? first : parseNumberOrName(high, bounds);
    if (typeof last === 'string') return last;
    [start, end] = [first, last];
  }
  if (moreSteps.length > 0) return `too many slashes: ${expression}`;
  const step = stepText === undefined ? 1 : parseNumber(stepText);
  if (typeof step === 'string') return step;
  if (stepText !== undefined && high === undefined) end = bounds.max;
  if (start < bounds.min) return `beginning of range (${start}) below minimum (${bounds.min}): ${expression}`;
  if (end > bounds.max) return `end of range (${end}) above maximum (${bounds.max}): ${expression}`;
  if (start > end) return `beginning of range (${start}) beyond end of range (${end}): ${expression}`;
  if (step === 0) return `step of range should be a positive number: ${expression}`;
  return { start, end, step, any: star && step === 1 };
}

function parseNumberOrName(text: string, { names }: CronFieldBounds): number | string {
  const index = text === '' ? -1 : (names?.indexOf(text.toLowerCase()) ?? -1);
  return index >= 0 ? index : parseNumber(text);
}

function parseNumber(text: string): number | string {
  if (!/^[+-]?[0-9]+$/.test(text)) {
    return `failed to parse int from ${text}: strconv.Atoi: parsing ${JSON.stringify(text)}: invalid syntax`;
  }
  const number = Number(text);
  return number < 0 ? `negative number (${number}) not allowed: ${text}` : number;
}

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const maxYears = 5;

/**
 * Returns the first scheduled time after `afterMs`, or undefined if there is none within five years. If the schedule
 * names no time zone, `timeZone` applies, by default the time zone of this process. Daylight saving time is handled
 * like in robfig/cron: skipped local times are left out, repeated ones occur twice.
 */
export function nextCronTime(schedule: CronSchedule, afterMs: number, timeZone?: string): number | undefined {
  const second = Math.floor(afterMs / 1_000) * 1_000;
  if ('everyMs' in schedule) return second + schedule.everyMs;
  const clock = new ZoneClock(schedule.timeZone ?? timeZone);
  const [minutes, hours, , months] = schedule.fields;
  let timeMs = second + 1_000;
  const lastYear = clock.toLocalTime(timeMs).getUTCFullYear() + maxYears;
  for (;;) {
    const localTime = clock.toLocalTime(timeMs);
    const year = localTime.getUTCFullYear();
    const month = localTime.getUTCMonth();
    const day = localTime.getUTCDate();
    if (year > lastYear) return undefined;
    if (!months.values.has(month + 1)) timeMs = clock.startOfDay(year, month + 1, 1);
    else if (!matchesDay(schedule, localTime)) timeMs = clock.startOfDay(year, month, day + 1);
    else if (!hours.values.has(localTime.getUTCHours())) timeMs += hourMs - (localTime.getTime() % hourMs);
    else if (localTime.getTime() % minuteMs !== 0 || !minutes.values.has(localTime.getUTCMinutes())) {
      timeMs += minuteMs - (localTime.getTime() % minuteMs);
    } else return timeMs;
  }
}

/** Formats a time as RFC 3339 in whole seconds, with the offset of the time zone. */
export function formatTimeInZone(ms: number, timeZone = 'UTC'): string {
  const offset = new ZoneClock(timeZone).offsetMs(ms);
  const text = new Date(ms + offset).toISOString().slice(0, 19);
  if (offset === 0) return `${text}Z`;
  const absoluteOffset = new Date(Math.abs(offset)).toISOString().slice(11, 16);
  return `${text}${offset < 0 ? '-' : '+'}${absoluteOffset}`;
}

/**
 * Whether a schedule includes a day. If it restricts both the day of the month and the day of the week, a match of
 * either field is enough.
 */
function matchesDay({ fields: [, , daysOfMonth, , daysOfWeek] }: CronFields, localTime: Date): boolean {
  const inMonth = daysOfMonth.values.has(localTime.getUTCDate());
  const inWeek = daysOfWeek.values.has(localTime.getUTCDay());
  return daysOfMonth.any || daysOfWeek.any ? inMonth && inWeek : inMonth || inWeek;
}

/**
 * Converts between UTC and the local time of a time zone. Local times are Dates whose UTC fields hold the local values.
 */
class ZoneClock {
  readonly #format: Intl.DateTimeFormat;

  constructor(timeZone: string | undefined) {
    const zone = intlTimeZone(timeZone);
    this.#format = new Intl.DateTimeFormat('en-US', { timeZone: zone, timeZoneName: 'longOffset' });
  }

  toLocalTime(ms: number): Date {
    return new Date(ms + this.offsetMs(ms));
  }

  /** Returns the first moment of a local day, which is not always midnight: some daylight saving changes skip it. */
  startOfDay(year: number, month: number, day: number): number {
    const localTime = Date.UTC(year, month, day);
    const timeMs = localTime - this.offsetMs(localTime - this.offsetMs(localTime));
    const beforeMidnightMs = localTime - this.toLocalTime(timeMs).getTime();
    return beforeMidnightMs > 0 ? timeMs + beforeMidnightMs : timeMs;
  }

  /** Returns the offset from UTC, which is positive east of Greenwich. */
  offsetMs(ms: number): number {
    const [, sign, hours = 0, minutes = 0, seconds = 0] =
      /GMT([+-])(\d\d):(\d\d)(?::(\d\d))?$/.exec(this.#format.format(ms)) ?? [];
    const offset = Number(hours) * hourMs + Number(minutes) * minuteMs + Number(seconds) * 1_000;
    return sign === '-' ? -offset : offset;
  }
}

/** Converts Go's name of a time zone to that of Intl, where undefined is the zone of the host. */
function intlTimeZone(name: string | undefined): string | undefined {
  if (name === '') return 'UTC';
  return name === 'Local' ? undefined : name;
}
