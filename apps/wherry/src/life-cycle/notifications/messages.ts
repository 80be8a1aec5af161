import { countOf, listNames } from '@wherry/diagnosis';
import type { NotificationFormat } from '../../config/notification-settings.ts';
import type { Notice } from './ledger.ts';

export interface Message {
  /** Fixed words and the name of the sending node. */
  readonly title: string;
  /** Any text, which users of the cluster may have chosen. */
  readonly text: string;
  readonly isUrgent: boolean;
}

export interface Post {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** Discord allows 2,000 characters with the title, and ntfy 4,096 bytes. */
const maxTextBytes = 1_800;
const maxCauseBytes = 600;
const maxRemedyBytes = 1_000;
const lastLineBytes = 100;
const suppressEmbeds = 4;

/** Joins notices of one kind. */
export function composeMessage(kind: Notice['kind'], notices: readonly Notice[], node: string): Message {
  if (kind === 'allClear') {
    const text = `No problem is left with ${listNames(notices.flatMap(({ subjects }) => subjects))}.`;
    return { title: `Wherry on ${node}: all clear`, text: shorten(printable(text), maxTextBytes), isUrgent: false };
  }
  const problems = notices.flatMap((notice) => notice.problems);
  const parts: string[] = [];
  for (const { cause, remedy } of problems) {
    const part = `${shorten(printable(cause), maxCauseBytes)}\n${shorten(printable(remedy), maxRemedyBytes)}`;
    if (Buffer.byteLength([...parts, part].join('\n\n')) > maxTextBytes - lastLineBytes) break;
    parts.push(part);
  }
  const rest = problems.length - parts.length;
  if (rest > 0) parts.push(`And ${rest} more. Run "wherry status" and "wherry why -A".`);
  const summary = countOf(problems.length, kind === 'problem' ? 'new problem' : 'open problem');
  return { title: `Wherry on ${node}: ${summary}`, text: parts.join('\n\n'), isUrgent: kind === 'problem' };
}

/** Returns the request for a receiver. The text stays text: it mentions nobody, and has no markup. */
export function encodeMessage(format: NotificationFormat, { title, text, isUrgent }: Message): Post {
  if (format === 'ntfy') {
    const headers = { title: title.replaceAll(/[^ -~]/g, '?'), priority: isUrgent ? 'high' : 'default' };
    return { headers: { ...headers, 'content-type': 'text/plain; charset=utf-8' }, body: text };
  }
  const headers = { 'content-type': 'application/json' };
  // Chat services, also those that only imitate these two, interpret nothing in a block of code.
  const content = `${title}\n\`\`\`\n${text.replaceAll('`', "'")}\n\`\`\``;
  if (format === 'discord')
    return { headers, body: JSON.stringify({ content, allowed_mentions: { parse: [] }, flags: suppressEmbeds }) };
  const escaped = content.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
  return { headers, body: JSON.stringify({ text: escaped, unfurl_links: false, unfurl_media: false }) };
}

/** Removes control characters, those that change the direction of text, and broken pairs. Line breaks stay. */
function printable(text: string): string {
  return text.replaceAll(/(?!\n)\p{C}/gu, ' ');
}

function shorten(text: string, maxBytes: number): string {
  if (Buffer.byteLength(text) <= maxBytes) return text;
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(maxBytes - '...'.length));
  return `${text.slice(0, read)}...`;
}
