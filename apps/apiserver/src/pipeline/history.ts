import { badRequest, expired, methodNotAllowed } from '@wherry/apimachinery';
import { parseDuration } from '@wherry/basics';
import type { WriteMoment } from '../cache/revision-timestamps/timeline.ts';
import type { RevisionTimestamps } from '../cache/revision-timestamps/revision-timestamps.ts';
import { jsonAnswer, type Answer, type RequestContext } from '../request/context.ts';
import type { HistoryEraser } from '../storage/history-eraser.ts';

/** Time that a DELETE request waits for the members of the store. It is less than the timeout of requests. */
const eraseWaitMs = 25_000;

/**
 * Answers GET requests for historyPath, which converts times to resource versions. With the parameter `at`, returns
 * the last write at or before this time. Without it, returns the first and the last write whose state can still be
 * read. A DELETE request erases the history.
 * @throws {StatusError} 410 if the time is too old, and 400 if it is invalid
 */
export async function answerHistory(
  { method, query, now, signal }: RequestContext,
  times: RevisionTimestamps,
  eraser: HistoryEraser,
): Promise<Answer> {
  if (method === 'DELETE') {
    if (query.has('dryRun')) throw badRequest('dryRun is not supported for this path');
    const { revision, pendingMembers } = await eraser.erase(
      AbortSignal.any([signal, AbortSignal.timeout(eraseWaitMs)]),
    );
    return jsonAnswer(pendingMembers.length === 0 ? 200 : 202, { resourceVersion: String(revision), pendingMembers });
  }
  if (method !== 'GET') throw methodNotAllowed();
  const text = query.get('at');
  if (text !== null) {
    const moment = await times.at(parseTime(text, now.getTime()));
    if (moment === undefined) throw tooOld();
    return jsonAnswer(200, toJson(moment));
  }
  const bounds = await times.bounds();
  if (bounds === undefined) throw tooOld();
  return jsonAnswer(200, { earliest: toJson(bounds.earliest), latest: toJson(bounds.latest) });
}

function toJson({ timeMs, revision }: WriteMoment) {
  return { time: new Date(timeMs).toISOString(), resourceVersion: String(revision) };
}

/** Returns upstream's error for a list at a revision that was compacted. */
const tooOld = () => expired('The resourceVersion for the provided list is too old.');

const rfc3339Pattern = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/;

/**
 * Parses an RFC 3339 time, or a negative duration before now.
 * @throws {StatusError} 400 if the text is neither
 */
function parseTime(text: string, nowMs: number): number {
  // The plus sign of a time zone has been decoded to a space, as everywhere in a query.
  const time = text.replace(' ', '+');
  if (rfc3339Pattern.test(time) && !Number.isNaN(Date.parse(time))) return Date.parse(time);
  const durationMs = text.startsWith('-') ? parseDuration(text) : undefined;
  if (durationMs !== undefined) return nowMs + durationMs;
  const expected = 'it must be a time such as 2026-01-31T12:00:00Z, or a negative duration such as -5m';
  throw badRequest(`Invalid value for at: ${JSON.stringify(text)}: ${expected}`);
}
