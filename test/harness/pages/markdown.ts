import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkoutRoot } from '../programs.ts';
import { type Element, elementsOf, type Fence, type Prose } from './elements.ts';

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
  /** The last command runs until Ctrl+C. The reader waits for this text first, or else for the block's output. */
  readonly interrupt?: { readonly after: string | undefined };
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
  /** Everything outside of code blocks and patterns. */
  readonly prose: readonly Prose[];
  /** The cells of the rows of all tables, including their headers. */
  readonly rows: readonly (readonly string[])[];
}

const notRun = /^<!-- not run: (.+) -->$/;
const onHost = /^<!-- on (host\d) -->$/;
const exits = /^<!-- exits with (\d+) -->$/;
const otherTerminal = '<!-- in another terminal -->';
const shownThere = '<!-- the other terminal shows -->';
const repeats = '<!-- repeat until it matches -->';
const later = /^<!-- (\d+) seconds later -->$/;
const interrupt = /^<!-- Ctrl\+C after (?:the output|"(.+)") -->$/;
const patternComment = /^<!-- pattern(?:, show (\d+) lines)?\n(.*)\n-->$/s;

/** Whether a comment is one of those that set how a block runs. */
export function isMark(comment: string): boolean {
  if (markOf(comment) !== undefined || [shownThere, repeats].includes(comment)) return true;
  return later.test(comment) || interrupt.test(comment);
}

/** Reads a page of this checkout, such as docs/install.md. */
export function readPage(path: string): Page {
  return parsePage(readFileSync(join(checkoutRoot, path), 'utf8'));
}

/** Returns the first code block of a page that contains the text. @throws {Error} if there is none */
export function blockWith({ blocks, titles }: Page, text: string): string {
  const block = blocks.find((one) => one.text.includes(text));
  if (block === undefined) throw new Error(`the page "${titles[0]}" has no code block with ${text}`);
  return block.text;
}

/** Gives each block of commands its marks and its output. */
export function parsePage(source: string): Page {
  const titles: string[] = [];
  const blocks: Block[] = [];
  const prose: Prose[] = [];
  const elements = elementsOf(source);
  let comments: string[] = [];
  let followsBlock = false;
  let endOfOutput = 0;
  for (const [index, element] of elements.entries()) {
    const { line, text } = element;
    if (line <= endOfOutput) continue;
    if (element.kind !== 'fence') {
      prose.push(element);
      if (element.kind === 'heading') titles.push(text);
      if (element.kind !== 'comment') followsBlock = false;
      comments = element.kind === 'comment' ? [...comments, text] : [];
      continue;
    }
    const { language } = element;
    const before = blocks.at(-1);
    const isElsewhere = comments.includes(shownThere);
    if (language === 'text' && before?.language === 'sh' && (isElsewhere || followsBlock)) {
      const output = readOutput(element, elements[index + 1]);
      const added = isElsewhere ? { shownElsewhere: [...(before.shownElsewhere ?? []), output] } : { output };
      blocks[blocks.length - 1] = { ...before, ...added };
      endOfOutput = output.lastLine;
    } else {
      blocks.push({ line, language, text, ...marksOf(comments), section: titles.at(-1) ?? '' });
    }
    followsBlock = true;
    comments = [];
  }
  const rows = prose.map(({ cells }) => cells).filter((cells) => cells !== undefined);
  return { titles, blocks, prose, rows };
}

function readOutput({ text: shown, line, lastLine }: Fence, next: Element | undefined): Output {
  const [, length, pattern] = patternComment.exec(next?.text ?? '') ?? [];
  const maxLines = length === undefined ? undefined : Number(length);
  if (next?.kind !== 'comment' || pattern === undefined) return { shown, pattern: shown, maxLines, line, lastLine };
  return { shown, pattern, maxLines, line, lastLine: next.lastLine };
}

function marksOf(comments: readonly string[]): Pick<Block, 'mark' | 'repeats' | 'delayMs' | 'interrupt'> {
  const [seconds] = comments.flatMap((comment) => later.exec(comment)?.[1] ?? []);
  const mark = comments.map(markOf).find((found) => found !== undefined) ?? { kind: 'run' };
  const interruption = comments.map((comment) => interrupt.exec(comment)).find((found) => found !== null);
  return {
    mark,
    ...(interruption !== undefined && { interrupt: { after: interruption[1] } }),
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
