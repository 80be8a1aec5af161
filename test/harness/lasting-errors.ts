/** A line of the journal that a unit of Wherry has written, or that systemd has written about such a unit. */
export interface JournalEntry {
  readonly unit: string;
  readonly message: string;
  readonly atMs: number;
}

const warnLevel = 40;
const minRepeats = 3;
/** One fault gives many entries. Those with shorter pauses between them belong to one episode. */
const episodePauseMs = 8_000;
/** The timer of the maintenance has the longest period, with two minutes. */
const maxSilenceMs = 130_000;
/** A delay may double from one attempt to the next, and has a random part. */
const backoffFactor = 2.5;

const missingRight = /\b(EROFS|EACCES|EPERM)\b|read-only file system|operation not permitted|permission denied/i;
/** Only the machine's own network namespace may do this. */
const limitOfTestHosts = /could not enlarge the conntrack table/;

/** Returns the entries in which a daemon lacks a right. One is enough, because a unit does not heal. */
export function findMissingRights(entries: readonly JournalEntry[]): JournalEntry[] {
  return entries.filter(({ message }) => missingRight.test(message) && !limitOfTestHosts.test(message));
}

/** Returns the last entry of each error that has repeated itself, unless its next repetition is overdue. */
export function findRepeatingErrors(entries: readonly JournalEntry[], nowMs: number): JournalEntry[] {
  const byError = Map.groupBy(entries, errorKey);
  byError.delete(undefined);
  return [...byError.values()].filter((group) => mayRepeat(group, nowMs)).map((group) => group.at(-1)!);
}

function mayRepeat(group: readonly JournalEntry[], nowMs: number): boolean {
  if (group.length < minRepeats) return false;
  const silenceMs = nowMs - group.at(-1)!.atMs;
  if (silenceMs < episodePauseMs) return true;
  const pausesMs = group.slice(1).map(({ atMs }, index) => atMs - group[index]!.atMs);
  const periodsMs = pausesMs.filter((ms) => ms >= episodePauseMs).slice(-2);
  const longestMs = Math.max(...periodsMs);
  // Episodes at irregular times come from separate faults of the story.
  const isRegular =
    periodsMs.length === 2 && longestMs <= Math.min(backoffFactor * Math.min(...periodsMs), maxSilenceMs);
  return isRegular && silenceMs < Math.min(backoffFactor * longestMs, maxSilenceMs);
}

/** Returns a text that is equal for all repetitions of an error, or undefined if the entry reports no error. */
function errorKey({ unit, message }: JournalEntry): string | undefined {
  const isJson = /^\{.*\}$/.test(message);
  if (!isJson) {
    if (!/^\s*(error|warn)\b|Failed with result/i.test(message)) return undefined;
    // Times and process IDs differ between repetitions.
    return `${unit} ${message.replaceAll(/\d+/g, '')}`;
  }
  const { level, msg, err } = JSON.parse(message) as { level: number; msg: string; err?: unknown };
  return err !== undefined || level >= warnLevel ? `${unit} ${msg}` : undefined;
}
