import { readFileSync, writeFileSync } from 'node:fs';
import type { Output } from './markdown.ts';
import { asOnOrdinaryHost } from './ordinary-host.ts';
import { matchOutput, missingLine } from './shown-output.ts';

const defaultMaxLines = 30;
const maxColumns = 200;

/** The text that a run has printed for an output block of a page. */
export interface Recording {
  readonly output: Output;
  readonly printed: string;
}

/** With UPDATE_GOLDEN=1, writes the output of a run into its page. */
export function recordIfAsked(file: string, recordings: readonly Recording[]): void {
  if (process.env['UPDATE_GOLDEN'] !== '1') return;
  writeFileSync(file, withRecordings(readFileSync(file, 'utf8'), recordings));
}

/** Returns the source of a page that shows the recordings. Patterns stay, in comments where they differ from the text. */
export function withRecordings(source: string, recordings: readonly Recording[]): string {
  const lines = source.split('\n');
  // The last block is replaced first, so that the line numbers of the others stay valid.
  for (const { output, printed } of recordings.toSorted((a, b) => b.output.line - a.output.line)) {
    const start = output.line - 1;
    const indent = indentOf(lines[start] ?? '');
    const block = formatBlock(output, shorten(output, asOnOrdinaryHost(printed)));
    lines.splice(start, output.lastLine - start, ...block.split('\n').map((line) => (indent + line).trimEnd()));
  }
  return lines.join('\n');
}

function indentOf(line: string): string {
  return line.slice(0, line.length - line.trimStart().length);
}

function formatBlock({ pattern, maxLines }: Output, shown: string): string {
  const parts = ['```text', shown, '```'];
  const start = maxLines === undefined ? '<!-- pattern' : `<!-- pattern, show ${maxLines} lines`;
  if (pattern.includes('...')) parts.push(start, pattern, '-->');
  return parts.join('\n');
}

/** Cuts long output and long lines, but nothing that the pattern needs. */
function shorten({ pattern, line, maxLines = defaultMaxLines }: Output, printed: string): string {
  const match = matchOutput(pattern, printed);
  if ('missing' in match) throw new Error(`line ${line}: the recording lacks a line of its pattern: ${match.missing}`);
  let lines = cutGaps(printed.trimEnd().split('\n'), match.matched, maxLines);
  for (const [index, text] of lines.entries()) {
    if (text.length <= maxColumns) continue;
    const shorter = lines.with(index, `${text.slice(0, maxColumns)}...`);
    if (missingLine(pattern, shorter.join('\n')) === undefined) lines = shorter;
  }
  return lines.join('\n');
}

/** Replaces the gaps between the kept lines with `...`, the longest first, until the output is short enough. */
function cutGaps(lines: readonly string[], kept: readonly number[], maxLines: number): string[] {
  const parts: string[][] = [];
  let start = 0;
  for (const index of kept) {
    parts.push(lines.slice(start, index), lines.slice(index, index + 1));
    start = index + 1;
  }
  parts.push(lines.slice(start));
  const gaps = parts.filter((part) => part.length > 1).sort((a, b) => b.length - a.length);
  for (const gap of gaps) {
    if (parts.flat().length <= maxLines) break;
    gap.splice(0, gap.length, '...');
  }
  return parts.flat();
}
