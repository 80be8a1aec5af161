import { humanDuration } from '@wherry/basics';
import { type TimelineStep, createTimeline, type TracedStep } from '@wherry/client/trace';

/** Age of the first step above which all steps are printed with their date. */
const maxAgeWithoutDateMs = 12 * 3_600_000;

const maxWidth = 120;
const minWidth = 40;
/** The lines of one text, if they have about the largest width. Narrow lines may be more. */
const maxLines = 12;
const tookWidth = 7;

/** Returns the length of lines for an output. A terminal would break longer lines inside words. */
export function lineWidthOf({ isTTY, columns }: { readonly isTTY?: boolean; readonly columns?: number }): number {
  return isTTY && columns ? Math.max(minWidth, Math.min(columns, maxWidth)) : maxWidth;
}

export interface StepFormat {
  readonly width?: number | undefined;
  /** Whether to show the date in addition to the time, because the first step is from another day. */
  readonly withDate: boolean;
}

export function formatTraceHeader({ withDate }: StepFormat): string {
  return `${'TIME (UTC)'.padEnd(timeWidth(withDate))}  ${'TOOK'.padEnd(tookWidth)}  STEP\n`;
}

/** Formats a step in lines of at most `width` characters. */
export function formatTraceStep(step: TimelineStep, { withDate, width = maxWidth }: StepFormat): string {
  const iso = new Date(step.time).toISOString().replace('T', ' ');
  const start = withDate ? 0 : 'YYYY-MM-DD '.length;
  const end = iso.indexOf(step.isExact ? 'Z' : '.');
  const time = iso.slice(start, end).padEnd(timeWidth(withDate));
  const margin = timeWidth(withDate) + tookWidth + 4;
  const limit = Math.max(width - margin, minWidth / 2);
  const text = wrapText(sentence(step, limit), limit).join(`\n${' '.repeat(margin)}`);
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
  return /[.!?]$/.test(text) ? text : `${text}.`;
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

/** Breaks a text into lines of at most `limit` characters. The end of a very long text is left out. */
export function wrapText(text: string, limit: number): string[] {
  const lines: string[] = [];
  let rest = text;
  const allowedLines = maxLines * Math.max(1, Math.round(maxWidth / limit));
  while (rest.length > limit && lines.length < allowedLines - 1) {
    const space = rest.lastIndexOf(' ', limit);
    lines.push(rest.slice(0, space > 0 ? space : limit));
    rest = rest.slice(space > 0 ? space + 1 : limit);
  }
  return [...lines, rest.length > limit ? `${rest.slice(0, limit - 3)}...` : rest];
}

/** Formats a step as a line of JSON. */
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
  return `${escapeControls(json)}\n`;
}

/** Escapes the control characters that JSON.stringify() leaves unchanged. */
export function escapeControls(json: string): string {
  return json.replace(/[\x7f-\x9f]/g, (letter) => `\\u00${letter.charCodeAt(0).toString(16)}`);
}

export interface StoryPrinterOptions {
  readonly out: (text: string) => void;
  readonly isJson: boolean;
  /** Time of the first step to print, in milliseconds since the epoch. Earlier steps are omitted. */
  readonly from: number;
  readonly now: number;
  readonly width?: number;
}

/** Prints the steps of a trace, each only once. */
export class StoryPrinter {
  readonly #options: StoryPrinterOptions;
  readonly #printed = new Set<string>();
  #format: StepFormat | undefined;

  constructor(options: StoryPrinterOptions) {
    this.#options = options;
  }

  /** Number of steps that were printed. */
  get count(): number {
    return this.#printed.size;
  }

  /** @param steps all steps so far */
  print(steps: readonly TracedStep[]): void {
    const { out, isJson, from, now, width } = this.#options;
    const story = createTimeline(steps).filter(({ id, time }) => time >= from && !this.#printed.has(id));
    const [first] = story;
    if (first === undefined) return;
    for (const { id } of story) this.#printed.add(id);
    if (isJson) {
      out(story.map(formatTraceStepJson).join(''));
      return;
    }
    if (this.#format === undefined) {
      this.#format = { width, withDate: now - first.time > maxAgeWithoutDateMs };
      out(formatTraceHeader(this.#format));
    }
    const format = this.#format;
    out(story.map((step) => formatTraceStep(step, format)).join(''));
  }
}
