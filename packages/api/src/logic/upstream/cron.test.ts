import { expect, test } from 'vitest';
import { formatTimeInZone, nextCronTime, parseCronSchedule } from './cron.ts';

test.each([
  ['60 * * * *', 'end of range (60) above maximum (59): 60'],
  ['* * 0 * *', 'beginning of range (0) below minimum (1): 0'],
  ['* * * * 7', 'end of range (7) above maximum (6): 7'],
  ['5-1 * * * *', 'beginning of range (5) beyond end of range (1): 5-1'],
  ['*/0 * * * *', 'step of range should be a positive number: */0'],
  ['1-2-3 * * * *', 'too many hyphens: 1-2-3'],
  ['1/2/3 * * * *', 'too many slashes: 1/2/3'],
  ['x * * * *', 'failed to parse int from x: strconv.Atoi: parsing "x": invalid syntax'],
  ['@sometimes', 'unrecognized descriptor: @sometimes'],
  ['@every soon', 'failed to parse duration @every soon: time: invalid duration "soon"'],
  ['TZ=Nowhere 0 * * * *', 'provided bad location Nowhere: unknown time zone Nowhere'],
])('the schedule %j is invalid', (schedule, problem) => expect(parseCronSchedule(schedule)).toBe(problem));

/** The next scheduled times, in local time. */
function nextTimes(schedule: string, from: string, zone: string, count = 1): string[] {
  const parsed = parseCronSchedule(schedule);
  if (typeof parsed === 'string') throw new Error(parsed);
  const found: string[] = [];
  for (let timeMs = nextCronTime(parsed, Date.parse(from), zone); timeMs !== undefined && found.length < count; ) {
    found.push(formatTimeInZone(timeMs, zone));
    timeMs = nextCronTime(parsed, timeMs, zone);
  }
  return found;
}

test.each([
  ['*/15 * * * *', '2026-07-09T14:45:00Z', '2026-07-09T15:00:00Z'],
  ['5/15 * * * *', '2026-07-09T15:50:01Z', '2026-07-09T16:05:00Z'],
  ['20-35/15 23 * * *', '2026-07-09T23:35:51Z', '2026-07-10T23:20:00Z'],
  ['0 0 ? feb MON-tue', '2026-07-09T00:00:00Z', '2027-02-01T00:00:00Z'],
  ['0 0 29 2 *', '2026-07-09T00:00:00Z', '2028-02-29T00:00:00Z'],
  ['@weekly', '2026-07-09T00:00:00Z', '2026-07-12T00:00:00Z'],
  ['@yearly', '2026-01-01T00:00:00Z', '2027-01-01T00:00:00Z'],
  ['@every 1h30m10.5s', '2026-07-09T00:00:00.700Z', '2026-07-09T01:30:10Z'],
  ['@every 5ms', '2026-07-09T00:00:00Z', '2026-07-09T00:00:01Z'],
  ['CRON_TZ=Asia/Tokyo 0 0 * * *', '2026-07-09T00:00:00Z', '2026-07-09T15:00:00Z'],
])('the schedule %s continues after %s at %s', (schedule, from, next) =>
  expect(nextTimes(schedule, from, 'UTC')).toEqual([next]),
);

test('days of the month and of the week must both match if one of them is a star, otherwise one match is enough', () => {
  expect(nextTimes('0 0 1,15 * sun', '2026-07-01T00:00:00Z', 'UTC', 3)).toEqual([
    '2026-07-05T00:00:00Z',
    '2026-07-12T00:00:00Z',
    '2026-07-15T00:00:00Z',
  ]);
  expect(nextTimes('0 0 * * sun', '2026-07-01T00:00:00Z', 'UTC')).toEqual(['2026-07-05T00:00:00Z']);
  // A star with a step restricts the days.
  expect(nextTimes('0 0 */10 * sun', '2026-07-01T00:00:00Z', 'UTC')).toEqual(['2026-07-05T00:00:00Z']);
});

test('a date that never occurs has no next time', () =>
  expect(nextTimes('0 0 31 4 *', '2026-07-09T00:00:00Z', 'UTC')).toEqual([]));

test('a skipped hour is left out and a repeated hour occurs twice when clocks change', () => {
  const timesInBerlin = (schedule: string, from: string, count: number) =>
    nextTimes(schedule, from, 'Europe/Berlin', count);
  expect(timesInBerlin('30 2 * * *', '2026-03-28T12:00:00Z', 1)).toEqual(['2026-03-30T02:30:00+02:00']);
  expect(timesInBerlin('0 * * * *', '2026-03-29T00:00:00Z', 1)).toEqual(['2026-03-29T03:00:00+02:00']);
  expect(timesInBerlin('30 2 * * *', '2026-10-24T12:00:00Z', 3)).toEqual([
    '2026-10-25T02:30:00+02:00',
    '2026-10-25T02:30:00+01:00',
    '2026-10-26T02:30:00+01:00',
  ]);
});

test('a day without midnight starts at its first valid time', () => {
  const saoPaulo = (schedule: string) => nextTimes(schedule, '2018-11-03T12:00:00Z', 'America/Sao_Paulo', 2);
  expect(saoPaulo('0 0 * * *')).toEqual(['2018-11-05T00:00:00-02:00', '2018-11-06T00:00:00-02:00']);
  expect(saoPaulo('0 1 4 * *')).toEqual(['2018-11-04T01:00:00-02:00', '2018-12-04T01:00:00-02:00']);
});
