// Decides when a problem gets a message. It does no I/O.
import type { Timing } from '../../config/notification-settings.ts';

/** One cause, as a check has found it. */
export interface Problem {
  /** The things that have the problem, such as `Node host2`. They identify it from one check to the next. */
  readonly subjects: readonly string[];
  readonly cause: string;
  readonly remedy: string;
  /** Set if a user of the cluster can cause it. The number of messages about such problems is limited. */
  readonly isOfWorkload?: boolean;
}

export interface Observation {
  readonly problems: readonly Problem[];
  /** Whether another problem may hide that of a subject, which then gets no all-clear. */
  readonly isHidden: (subject: string) => boolean;
  /** Whether the owner is upgrading or rebooting a host. */
  readonly isPlanned: boolean;
}

interface Entry {
  subject: string;
  isOfWorkload: boolean;
  sinceMs: number;
  goneSinceMs?: number | undefined;
  /** The time of the last message about the subject. */
  sentAtMs?: number | undefined;
}

/** The problems between two checks. Messages are never queued: each check derives them from the ledger. */
export interface Ledger {
  checkedAtMs: number;
  plannedAtMs: number;
  entries: Entry[];
  /** The all-clears and the times of all messages in the last day. */
  cleared: { subject: string; atMs: number }[];
  messageTimesMs: number[];
}

export const noticeKinds = ['problem', 'reminder', 'allClear'] as const;

/** The content of a message. An all-clear has only subjects. */
export interface Notice {
  readonly kind: (typeof noticeKinds)[number];
  readonly problems: readonly Problem[];
  readonly subjects: readonly string[];
}

export const emptyLedger: Ledger = { checkedAtMs: 0, plannedAtMs: 0, entries: [], cleared: [], messageTimesMs: [] };
export const maxEntries = 500;
/** A cause with many subjects leaves room for others, and gets no new message while it spreads. */
export const maxSubjects = 20;
const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
/** A host that stays in an upgrade or a reboot for longer has a problem. */
const maxPlannedMs = 30 * 60_000;
/** Each all-clear of a subject within a day makes its next one wait this many times longer. */
const returnFactor = 4;
/** After this many messages in a day, problems of workloads are collected for an hour. */
const promptMessages = 12;
const maxCheckMs = 120_000;

/** Adds the result of a check. */
export function observe(ledger: Ledger, observation: Observation, timing: Timing, nowMs: number): Ledger {
  const { problems, isHidden, isPlanned } = observation;
  const pauseMs = nowMs - ledger.checkedAtMs;
  // Two sightings prove nothing about a long time between them, in which the host or the store was down.
  const isContinuous = pauseMs >= 0 && pauseMs <= 2 * timing.intervalMs + maxCheckMs;
  const found = new Set(problems.flatMap(({ subjects }) => subjects));
  const entries = new Map<string, Entry>();
  for (const entry of ledger.entries) {
    const { subject, sentAtMs } = entry;
    if (sentAtMs === undefined) {
      if (isContinuous && found.has(subject)) entries.set(subject, entry);
      continue;
    }
    const isGone = !found.has(subject) && !isHidden(subject);
    const goneSinceMs = isGone ? Math.min(entry.goneSinceMs ?? nowMs, nowMs) : undefined;
    entries.set(subject, { ...entry, goneSinceMs, sentAtMs: Math.min(sentAtMs, nowMs) });
  }
  for (const { subjects, isOfWorkload = false } of problems) {
    const added = subjects.filter((subject) => !entries.has(subject));
    const known = subjects.length - added.length;
    const room = isOfWorkload ? Math.min(maxSubjects - known, maxEntries - entries.size) : added.length;
    for (const subject of added.slice(0, Math.max(0, room)))
      entries.set(subject, { subject, isOfWorkload, sinceMs: nowMs });
  }
  const isRecent = (atMs: number): boolean => atMs <= nowMs && nowMs - atMs < dayMs;
  return {
    checkedAtMs: nowMs,
    plannedAtMs: isPlanned ? nowMs : Math.min(ledger.plannedAtMs, nowMs),
    entries: [...entries.values()],
    cleared: ledger.cleared.filter(({ atMs }) => isRecent(atMs)).slice(-maxEntries),
    messageTimesMs: ledger.messageTimesMs.filter(isRecent),
  };
}

/** Returns the messages that are due after `observe`, at most one of each kind. */
export function dueNotices(ledger: Ledger, problems: readonly Problem[], { delayMs }: Timing): Notice[] {
  const { checkedAtMs: nowMs, plannedAtMs, entries, cleared, messageTimesMs } = ledger;
  const isBusy = messageTimesMs.length >= promptMessages && nowMs - messageTimesMs.at(-1)! < hourMs;
  const subjectsIf = (isDue: (entry: Entry) => boolean): string[] => {
    const due = entries.filter(isDue);
    return isBusy && due.every(({ isOfWorkload }) => isOfWorkload) ? [] : due.map(({ subject }) => subject);
  };
  const about = (kind: Notice['kind'], subjects: readonly string[]): Notice => {
    const wanted = new Set(subjects);
    const named = problems.filter((problem) => problem.subjects.some((subject) => wanted.has(subject)));
    return { kind, problems: named, subjects: named.flatMap((problem) => problem.subjects) };
  };
  const lasting = subjectsIf(({ sentAtMs, sinceMs }) => {
    const quietUntilMs = Math.min(plannedAtMs + delayMs, sinceMs + maxPlannedMs);
    return sentAtMs === undefined && nowMs >= Math.max(sinceMs + delayMs, quietUntilMs);
  });
  const old = about(
    'reminder',
    subjectsIf(({ sentAtMs = nowMs }) => nowMs - sentAtMs >= dayMs),
  );
  // One reminder names all open problems, so that they do not each get their own.
  const open = old.problems.length > 0 ? subjectsIf(({ sentAtMs }) => sentAtMs !== undefined) : [];
  const over = subjectsIf(({ subject, goneSinceMs = nowMs }) => {
    const returns = cleared.filter((one) => one.subject === subject).length;
    return nowMs - goneSinceMs >= delayMs * returnFactor ** returns;
  });
  const allClear: Notice = { kind: 'allClear', problems: [], subjects: over };
  return [about('problem', lasting), about('reminder', open), allClear].filter(({ subjects }) => subjects.length > 0);
}

export function markSent(ledger: Ledger, notice: Notice): Ledger {
  const { checkedAtMs: nowMs } = ledger;
  const named = new Set(notice.subjects);
  const messageTimesMs = [...ledger.messageTimesMs, nowMs].slice(-promptMessages);
  if (notice.kind !== 'allClear') {
    const entries = ledger.entries.map((entry) => (named.has(entry.subject) ? { ...entry, sentAtMs: nowMs } : entry));
    return { ...ledger, entries, messageTimesMs };
  }
  const entries = ledger.entries.filter(({ subject }) => !named.has(subject));
  const cleared = [...ledger.cleared, ...notice.subjects.map((subject) => ({ subject, atMs: nowMs }))];
  return { ...ledger, entries, cleared, messageTimesMs };
}

/** Returns a stored ledger, or an empty one in place of any other value. */
export function decodeLedger(value: unknown): Ledger {
  const { checkedAtMs, plannedAtMs, entries, cleared, messageTimesMs } = (value ?? {}) as Partial<Ledger>;
  if (!Array.isArray(entries) || !Array.isArray(cleared) || !Array.isArray(messageTimesMs)) return emptyLedger;
  if (![...entries, ...cleared].every((one) => typeof one?.subject === 'string')) return emptyLedger;
  const timesMs = [
    checkedAtMs,
    plannedAtMs,
    ...messageTimesMs,
    ...cleared.map(({ atMs }) => atMs),
    ...entries.flatMap(({ sinceMs, goneSinceMs = 0, sentAtMs = 0 }) => [sinceMs, goneSinceMs, sentAtMs]),
  ];
  return timesMs.every(Number.isFinite) ? (value as Ledger) : emptyLedger;
}
