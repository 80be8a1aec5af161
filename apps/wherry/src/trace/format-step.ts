import { humanDuration } from '@wherry/basics';
import type { TimelineStep } from '@wherry/client/trace';

const width = 120;
const maxName = 40;
const tookWidth = 7;

export interface StepFormat {
  /** Whether to show the date in addition to the time, because the first step is from another day. */
  readonly withDate: boolean;
}

export function formatTraceHeader({ withDate }: StepFormat): string {
  return `${'TIME (UTC)'.padEnd(timeWidth(withDate))}  ${'TOOK'.padEnd(tookWidth)}  STEP\n`;
}

/** Formats a step as a line of at most 120 characters. */
export function formatTraceStep(step: TimelineStep, { withDate }: StepFormat): string {
  const iso = new Date(step.time).toISOString().replace('T', ' ');
  const time = iso.slice(withDate ? 0 : 11, step.isExact ? -1 : -5).padEnd(timeWidth(withDate));
  const text = sentence(step, width - timeWidth(withDate) - tookWidth - 4);
  return `${time}  ${formatTook(step).padEnd(tookWidth)}  ${text}\n`;
}

function timeWidth(withDate: boolean): number {
  return withDate ? 23 : 12;
}

function formatTook({ tookMs, isTookExact }: TimelineStep): string {
  if (tookMs === undefined) return '';
  if (!isTookExact) return tookMs < 1_000 ? '<1s' : humanDuration(tookMs);
  if (tookMs < 1_000) return `${Math.round(tookMs)}ms`;
  return tookMs < 60_000 ? `${(tookMs / 1_000).toFixed(1)}s` : humanDuration(tookMs);
}

/** Returns the text of a step. The reaction time in brackets is omitted if the line would be too long. */
function sentence({ message, cause }: TimelineStep, limit: number): string {
  const text = plainText(message);
  const reaction = cause && ` (reacted in ${Math.round(cause.reactionMs)}ms)`;
  if (reaction !== undefined && text.length + reaction.length < limit) return `${text}${reaction}.`;
  return shorten(/[.!?]$/.test(text) ? text : `${text}.`, limit);
}

/**
 * Returns text from the cluster on one line. Characters that control a terminal or change the direction of text are
 * escaped.
 */
export function plainText(text: string): string {
  return text
    .replace(/\s+/gu, ' ')
    .trim()
    .replace(/\p{C}/gu, (letter) => `\\u{${letter.codePointAt(0)!.toString(16)}}`);
}

/**
 * Shortens a text to `limit` characters. Long names lose their middle, because the end of a name distinguishes pods. If
 * the text is still too long, its end is cut off.
 */
function shorten(text: string, limit: number): string {
  if (text.length <= limit) return text;
  const shorter = text.replace(/\S{41,}/gu, (name) => `${name.slice(0, maxName - 20)}...${name.slice(-17)}`);
  return shorter.length <= limit ? shorter : `${shorter.slice(0, limit - 3)}...`;
}

/** Formats a step as a line of JSON. It also escapes the control characters that JSON.stringify() leaves unchanged. */
export function formatTraceStepJson(step: TimelineStep): string {
  const { time, phase, object, message, tookMs, user, userAgent, cause } = step;
  const json = JSON.stringify({
    time: new Date(time).toISOString(),
    phase,
    object,
    message,
    tookMs: tookMs && Math.round(tookMs),
    user,
    userAgent,
    cause,
  });
  return `${json.replace(/[\x7f-\x9f]/g, (letter) => `\\u00${letter.charCodeAt(0).toString(16)}`)}\n`;
}
