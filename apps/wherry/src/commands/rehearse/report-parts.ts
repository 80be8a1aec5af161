// The parts that all forms of the text have. Every function that returns whole lines escapes control characters.
import { plainText, wrapText } from '@wherry/api-commands/text';
import { alignColumns, tableLayout } from '@wherry/command-line';
import { countOf, formatRef, type ObjectRef } from '@wherry/diagnosis';
import type { Problem, RehearsalReport } from '@wherry/rehearsal/report';

export const width = 120;
export const maxRows = 36;
const labelWidth = 15;
const maxItems = 25;

export function heading({ copied }: RehearsalReport, change: string): string {
  return paragraph(
    `Rehearsed ${change} on a copy with ${countOf(copied.nodes, 'node')} and ${countOf(copied.pods, 'pod')}.`,
  );
}

export function closingParts({ brokenBefore, gaps, assumptions }: RehearsalReport): string[] {
  return [
    section('Broken before (see "wherry why")', brokenBefore.map(describeProblem)),
    section('Missing in the copy', gaps),
    section('Assumed', assumptions),
  ];
}

export function describeProblem({ object, cause }: Problem): string {
  return `${nameOf(object)}: ${cause}`;
}

export function nameOf(object: ObjectRef): string {
  return object.namespace ? `${formatRef(object)} in ${object.namespace}` : formatRef(object);
}

export function table(header: readonly string[], rows: readonly string[][]): string {
  if (rows.length === 0) return '';
  const lines = [header, ...rows.slice(0, maxRows)].map((cells) => `${cells.map(plainText).join('\t')}\n`);
  return alignColumns(lines.join(''), tableLayout) + (rows.length > maxRows ? `${more(rows.length - maxRows)}\n` : '');
}

export function section(title: string, items: readonly string[]): string {
  const lines = firstOf(items, maxItems).map((item) => `  - ${paragraph(item, 4)}`);
  return items.length === 0 ? '' : `${plainText(title)}:\n${lines.join('')}`;
}

/** Returns the first items, and one that counts the others. */
export function firstOf(items: readonly string[], limit: number): readonly string[] {
  return items.length > limit + 1 ? [...items.slice(0, limit), more(items.length - limit)] : items;
}

export function paragraph(text: string, margin = 0): string {
  return `${wrapText(plainText(text), width - margin).join(`\n${' '.repeat(margin)}`)}\n`;
}

export function joinParts(parts: readonly (string | undefined)[]): string {
  return parts.filter(Boolean).join('\n');
}

export function field(label: string, ...texts: readonly (string | undefined)[]): string {
  return labelled(
    label,
    texts.flatMap((text) => (text ? wrapText(plainText(text), width - labelWidth) : [])),
  );
}

export function labelled(label: string, lines: readonly string[]): string {
  return lines.map((line, index) => `${(index === 0 ? `  ${label}:` : '').padEnd(labelWidth)}${line}\n`).join('');
}

/** Commands keep their spaces and are not wrapped, so that they can be copied. */
export function commandText(line: string): string {
  return line.replaceAll(/[^ ]+/g, plainText);
}

function more(count: number): string {
  return `and ${count} more, which -o json lists`;
}
