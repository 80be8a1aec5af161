import type { AccountName } from './accounts.ts';
import type { Finding } from './rules/outcome.ts';

/** A line that was typed, with the rules that it broke. */
export interface Run {
  readonly account: AccountName;
  readonly line: string;
  readonly output: string;
  readonly findings: Finding[];
}

const shownLines = 6;

/** Returns all faults of a situation, each with the end of the command's output. Without faults, the text is empty. */
export function describeFaults(situation: string, runs: readonly Run[]): string {
  const failed = runs.filter(({ findings }) => findings.length > 0);
  if (failed.length === 0) return '';
  const paragraphs = failed.map(({ account, line, output, findings }) => {
    const lastLines = output.trimEnd().split('\n').slice(-shownLines);
    return [
      `${line}  (${account}, ${situation})`,
      ...findings.map(({ rule, evidence }) => `  ${rule}: ${evidence.trim()}`),
      ...lastLines.map((text) => `    | ${text}`),
    ].join('\n');
  });
  return `${failed.length} of ${runs.length} runs have faults\n\n${paragraphs.join('\n\n')}\n`;
}
