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
  /** The expected output, from the text block directly after it. */
  readonly output?: string;
  /** Text that another terminal must have printed after this block. */
  readonly shownElsewhere?: readonly string[];
}

export interface Page {
  readonly titles: readonly string[];
  readonly blocks: readonly Block[];
  /** All lines outside of code blocks. */
  readonly prose: readonly { readonly line: number; readonly text: string }[];
}

const notRun = /^<!-- not run: (.+) -->$/;
const onHost = /^<!-- on (host\d) -->$/;
const exits = /^<!-- exits with (\d+) -->$/;
const otherTerminal = '<!-- in another terminal -->';
const shownThere = '<!-- the other terminal shows -->';
const repeats = '<!-- repeat until it matches -->';
const later = /^<!-- (\d+) seconds later -->$/;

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
    const fence = /^(\s*)```(\S*)\s*$/.exec(text);
    if (fence === null) {
      const title = /^#+ (.*)$/.exec(text)?.[1];
      if (title !== undefined) titles.push(title);
      prose.push({ line: at + 1, text });
      if (text.trim() === '') continue;
      comments = text.trim().startsWith('<!--') ? [...comments, text.trim()] : [];
      if (comments.length === 0) last = 'prose';
      continue;
    }
    const [, indent = '', language = ''] = fence;
    const end = lines.findIndex((line, index) => index > at && line.trim() === '```');
    if (end < 0) throw new Error(`line ${at + 1}: the fence is never closed`);
    const content = lines
      .slice(at + 1, end)
      .map((line) => (line.startsWith(indent) ? line.slice(indent.length) : line))
      .join('\n');
    const before = blocks.at(-1);
    if (language === 'text' && comments.includes(shownThere) && before !== undefined)
      blocks[blocks.length - 1] = { ...before, shownElsewhere: [...(before.shownElsewhere ?? []), content] };
    else if (language === 'text' && last === 'block' && before?.language === 'sh')
      blocks[blocks.length - 1] = { ...before, output: content };
    else blocks.push({ line: at + 1, language, text: content, ...marksOf(comments), section: titles.at(-1) ?? '' });
    last = 'block';
    comments = [];
    at = end;
  }
  return { titles, blocks, prose };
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
