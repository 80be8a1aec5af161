import { expect, test } from 'vitest';
import {
  decodeLedger,
  dueNotices,
  emptyLedger,
  markSent,
  maxEntries,
  type Observation,
  observe,
  type Problem,
} from './ledger.ts';

const minuteMs = 60_000;
const day = 24 * 60;
const timing = { intervalMs: 5 * minuteMs, delayMs: 5 * minuteMs };
const startMs = Date.parse('2026-01-01T00:00:00Z');

const ofHost = (subject: string): Problem => ({ subjects: [subject], cause: '', remedy: '' });
const ofApp = (subject: string): Problem => ({ ...ofHost(subject), isOfWorkload: true });

type Check = Partial<Observation> & { isDown?: boolean; isUndelivered?: boolean };

/** Checks every five minutes, and returns the messages as `MINUTE KIND SUBJECTS`. */
function simulate(minutes: number, check: (minute: number) => Check) {
  let ledger = emptyLedger;
  const messages: string[] = [];
  for (let minute = 0; minute <= minutes; minute += 5) {
    const { problems = [], isHidden = () => false, isPlanned = false, isDown, isUndelivered } = check(minute);
    if (isDown) continue;
    ledger = decodeLedger(JSON.parse(JSON.stringify(ledger)));
    ledger = observe(ledger, { problems, isHidden, isPlanned }, timing, startMs + minute * minuteMs);
    for (const notice of isUndelivered ? [] : dueNotices(ledger, problems, timing)) {
      messages.push(`${minute} ${notice.kind} ${notice.subjects.join()}`);
      ledger = markSent(ledger, notice);
    }
  }
  return { messages, ledger };
}

const during = (from: number, until: number, subject: string) => (minute: number) =>
  minute >= from && minute < until ? [ofHost(subject)] : [];

test('a lasting problem gets a message, a daily reminder and an all-clear', () => {
  const { messages, ledger } = simulate(4 * day, (minute) => ({ problems: during(10, 2.5 * day, 'a')(minute) }));
  expect(messages).toEqual(['15 problem a', '1455 reminder a', '2895 reminder a', '3605 allClear a']);
  expect([ledger.entries, ledger.cleared]).toEqual([[], []]);
});

test('a problem that one check has found gets no message, however often it returns', () => {
  expect(simulate(day, (minute) => ({ problems: minute % 10 === 0 ? [ofHost('a')] : [] })).messages).toEqual([]);
});

test('two checks with an outage between them are no proof of a lasting problem', () => {
  const check = (minute: number) => ({ problems: during(0, 35, 'a')(minute), isDown: minute > 0 && minute < 30 });
  expect(simulate(60, check).messages).toEqual([]);
});

test('all open problems share one reminder', () => {
  const check = (minute: number) => ({ problems: [ofHost('a'), ...during(600, Infinity, 'b')(minute)] });
  expect(simulate(2 * day, check).messages).toEqual(['5 problem a', '605 problem b', '1445 reminder a,b']);
});

test('a problem that another one hides gets no all-clear and no second message', () => {
  const check = (minute: number) =>
    minute >= 20 && minute < 90 ? { isHidden: () => true } : { problems: [ofApp('a')] };
  expect(simulate(200, check).messages).toEqual(['5 problem a']);
});

test('planned work delays a message until it has ended, but for at most half an hour', () => {
  const check = (until: number) => (minute: number) => ({
    problems: during(0, until, 'a')(minute),
    isPlanned: minute < until,
  });
  expect(simulate(60, check(25)).messages).toEqual([]);
  expect(simulate(60, check(100)).messages).toEqual(['30 problem a']);
});

test('a message that was not delivered stays due, and is sent once', () => {
  const check = (minute: number) => ({ problems: [ofHost('a')], isUndelivered: minute < 100 });
  expect(simulate(200, check).messages).toEqual(['100 problem a']);
});

test.for([10, 15, 30, 60, 120, 240])('a problem that comes and goes every %i minutes gets few messages', (period) => {
  const { messages } = simulate(7 * day, (minute) => ({ problems: (minute / period) % 2 < 1 ? [ofHost('a')] : [] }));
  const firstDay = messages.filter((message) => Number.parseInt(message, 10) < day);
  expect(firstDay.length).toBeGreaterThan(1);
  expect(firstDay.length).toBeLessThanOrEqual(8);
  expect(messages.length).toBeLessThanOrEqual(7 * 8);
});

test('ever new problems of workloads get one message in an hour, and do not delay that of a host', () => {
  const check = (minute: number) => ({
    problems: [ofApp(`app-${minute}`), ofApp(`app-${minute - 5}`), ...during(1_000, Infinity, 'host')(minute)],
  });
  const { messages } = simulate(day, check);
  expect(messages.length).toBeLessThanOrEqual(12 + 2 * 24);
  expect(messages.filter((message) => message.includes('host'))).toEqual([expect.stringMatching(/^1005 problem /)]);
});

test('the ledger is bounded, and always has room for hosts', () => {
  const apps = Array.from({ length: 5_000 }, (_, index) => ofApp(`app-${index}`));
  const { messages, ledger } = simulate(20, (minute) => ({ problems: [...apps, ...during(10, 99, 'host')(minute)] }));
  expect(ledger.entries).toHaveLength(maxEntries + 1);
  expect(messages.slice(1)).toEqual(['15 problem host']);
});

test('a cause that spreads to ever more pods is one message', () => {
  const pods = (count: number) => Array.from({ length: count }, (_, index) => `pod-${count - index}`);
  const { messages } = simulate(60, (minute) => ({ problems: [{ ...ofApp(''), subjects: pods(100 + minute * 10) }] }));
  expect(messages).toHaveLength(1);
});

test('a clock that was set back delays no reminder by more than a day', () => {
  const { ledger } = simulate(10, () => ({ problems: [ofHost('a')] }));
  const observation = { problems: [ofHost('a')], isHidden: () => false, isPlanned: false };
  const earlier = observe(ledger, observation, timing, 1_000);
  const later = observe(earlier, observation, timing, 1_000 + day * minuteMs);
  expect(dueNotices(later, observation.problems, timing)).toMatchObject([{ kind: 'reminder' }]);
});

test.for([null, 3, 'a', {}, { ...emptyLedger, entries: [null] }, { ...emptyLedger, entries: [{ subject: 'a' }] }])(
  '%j counts as an empty ledger',
  (value) => expect(decodeLedger(value)).toBe(emptyLedger),
);
