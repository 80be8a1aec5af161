/** How to run a block of commands. An HTML comment directly before the block sets it. */
export type Mark =
  | { readonly kind: 'run' }
  /** Runs on one of several hosts. */
  | { readonly kind: 'on'; readonly host: string }
  /** The command cannot run in the tests, so it is only checked (lint.ts). */
  | { readonly kind: 'not-run'; readonly reason: string }
  /** Runs in another terminal until the end of the page. */
  | { readonly kind: 'other-terminal' }
  /** Must end with this exit code. */
  | { readonly kind: 'exits'; readonly code: number };

export interface Block {
  /** Line number of the fence, starting at 1. */
  readonly line: number;
  readonly language: string;
  readonly text: string;
  readonly mark: Mark;
  /** The result depends on the cluster's reaction to an earlier block, so the commands may have to be repeated. */
  readonly repeats?: true;
  /** The time that must pass before the block, for commands that read the clock. */
  readonly delayMs?: number;
  /** The heading above the block. */
  readonly section: string;
  /** The text block directly after the commands. */
  readonly output?: Output;
  /** Text that another terminal must have printed after this block. */
  readonly shownElsewhere?: readonly Output[];
}

/** A text block with the output of commands. */
export interface Output {
  /** The text that readers see. */
  readonly shown: string;
  /** The text that a run must match (shown-output.ts): the comment `<!-- pattern` after the block, or else `shown`. */
  readonly pattern: string;
  /** The length to which a recording is cut, from a comment that begins with `<!-- pattern, show 8 lines`. */
  readonly maxLines: number | undefined;
  /** Line numbers of the opening fence, and of the end of the block or its comment. */
  readonly line: number;
  readonly lastLine: number;
}

export interface Page {
  readonly titles: readonly string[];
  readonly blocks: readonly Block[];
  /** All lines outside of code blocks and patterns. */
  readonly prose: readonly { readonly line: number; readonly text: string }[];
}

const notRun = /^<!-- not run: (.+) -->$/;
const onHost = /^<!-- on (host\d) -->$/;
const exits = /^<!-- exits with (\d+) -->$/;
const otherTerminal = '<!-- in another terminal -->';
const shownThere = '<!-- the other terminal shows -->';
const repeats = '<!-- repeat until it matches -->';
const later = /^<!-- (\d+) seconds later -->$/;
const patternStart = /^<!-- pattern(?:, show (\d+) lines)?$/;

/** Whether a comment is one of those that set how a block runs. */
export function isMark(comment: string): boolean {
  return markOf(comment) !== undefined || [shownThere, repeats].includes(comment) || later.test(comment);
}

/** Reads the parts of a page that the tests need. Fences within lists may be indented. */
export function parsePage(source: string): Page {
  const titles: string[] = [];
  const blocks: Block[] = [];
  const prose: { line: number; text: string }[] = [];
  const lines = source.split('\n');
  let comments: string[] = [];
  let last: 'block' | 'prose' = 'prose';
  for (let at = 0; at < lines.length; at++) {
    const text = lines[at] ?? '';
    const fence = /^\s*```(\S*)\s*$/.exec(text);
    if (fence === null) {
      const title = /^#+ (.*)$/.exec(text)?.[1];
      if (title !== undefined) titles.push(title);
      prose.push({ line: at + 1, text });
      if (text.trim() === '') continue;
      comments = text.trim().startsWith('<!--') ? [...comments, text.trim()] : [];
      if (comments.length === 0) last = 'prose';
      continue;
    }
    const language = fence[1] ?? '';
    const before = blocks.at(-1);
    const isElsewhere = comments.includes(shownThere);
    if (language === 'text' && before?.language === 'sh' && (isElsewhere || last === 'block')) {
      const output = readOutput(lines, at);
      const added = isElsewhere ? { shownElsewhere: [...(before.shownElsewhere ?? []), output] } : { output };
      blocks[blocks.length - 1] = { ...before, ...added };
      at = output.lastLine - 1;
    } else {
      const { content, end } = readEnclosed(lines, at, 'fence');
      blocks.push({ line: at + 1, language, text: content, ...marksOf(comments), section: titles.at(-1) ?? '' });
      at = end;
    }
    last = 'block';
    comments = [];
  }
  return { titles, blocks, prose };
}

function readOutput(lines: readonly string[], start: number): Output {
  const shown = readEnclosed(lines, start, 'fence');
  const comment = patternStart.exec(lines[shown.end + 1]?.trim() ?? '');
  const pattern = comment === null ? shown : readEnclosed(lines, shown.end + 1, 'comment');
  const maxLines = comment?.[1] === undefined ? undefined : Number(comment[1]);
  return { shown: shown.content, pattern: pattern.content, maxLines, line: start + 1, lastLine: pattern.end + 1 };
}

/** Returns the content of the fence or comment that opens at an index, and the index at which it closes. */
function readEnclosed(
  lines: readonly string[],
  start: number,
  kind: 'fence' | 'comment',
): { content: string; end: number } {
  const closing = kind === 'fence' ? '```' : '-->';
  const end = lines.findIndex((line, index) => index > start && line.trim() === closing);
  if (end < 0) throw new Error(`line ${start + 1}: the ${kind} is never closed`);
  const indent = indentOf(lines[start] ?? '');
  const inside = lines
    .slice(start + 1, end)
    .map((line) => (line.startsWith(indent) ? line.slice(indent.length) : line));
  return { content: inside.join('\n'), end };
}

export function indentOf(line: string): string {
  return line.slice(0, line.length - line.trimStart().length);
}

function marksOf(comments: readonly string[]): Pick<Block, 'mark' | 'repeats' | 'delayMs'> {
  const [seconds] = comments.flatMap((comment) => later.exec(comment)?.[1] ?? []);
  const mark = comments.map(markOf).find((found) => found !== undefined) ?? { kind: 'run' };
  return {
    mark,
    ...(comments.includes(repeats) && { repeats: true }),
    ...(seconds !== undefined && { delayMs: Number(seconds) * 1_000 }),
  };
}

function markOf(comment: string): Mark | undefined {
  const reason = notRun.exec(comment)?.[1];
  if (reason !== undefined) return { kind: 'not-run', reason };
  const host = onHost.exec(comment)?.[1];
  if (host !== undefined) return { kind: 'on', host };
  const code = exits.exec(comment)?.[1];
  if (code !== undefined) return { kind: 'exits', code: Number(code) };
  return comment === otherTerminal ? { kind: 'other-terminal' } : undefined;
}

/** Returns the anchors that GitHub creates for headings. */
export function anchorsOf(titles: readonly string[]): Set<string> {
  const anchors = new Set<string>();
  for (const title of titles) {
    const words = title.replaceAll(/[`*]|\[|\]\([^)]*\)/g, '').toLowerCase();
    const anchor = words.replaceAll(/[^\p{L}\p{N} _-]/gu, '').replaceAll(' ', '-');
    let unique = anchor;
    for (let count = 1; anchors.has(unique); count++) unique = `${anchor}-${count}`;
    anchors.add(unique);
  }
  return anchors;
}
