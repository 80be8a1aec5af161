/** A mistake in an expression, with its position. */
export interface CompilationIssue {
  /** The offset in the text, in UTF-16 units. */
  readonly at: number;
  readonly message: string;
}

const maxShown = 100;
/** Each issue repeats its line. After this length, no more issues are shown. */
const maxLength = 64 * 1024;

/** Thrown for an expression that does not compile. Its message has all issues in upstream's format. */
export class CompilationError extends Error {
  readonly issues: readonly CompilationIssue[];

  constructor(text: string, issues: readonly CompilationIssue[]) {
    const sorted = issues.toSorted((a, b) => a.at - b.at);
    const shown: string[] = [];
    let length = 0;
    for (const issue of sorted) {
      if (shown.length === maxShown || length > maxLength) break;
      shown.push(describe(text, issue));
      length += shown.at(-1)!.length;
    }
    if (issues.length > shown.length) shown.push(`${issues.length - shown.length} more errors were truncated`);
    super(shown.join('\n'));
    this.issues = sorted;
  }
}

/** Returns the message with the line and a mark below the position, in the format of cel-go. */
function describe(text: string, { at, message }: CompilationIssue): string {
  const before = text.slice(0, at).split('\n');
  const line = text.split('\n')[before.length - 1] ?? '';
  const column = Array.from(before.at(-1)!).length;
  const letters = Array.from(line.replaceAll('\t', ' '));
  const dots = letters.slice(0, column).map((letter) => (letter.codePointAt(0)! > 127 ? '．' : '.'));
  const mark = (letters[column]?.codePointAt(0) ?? 0) > 127 ? '＾' : '^';
  const picture = `\n | ${letters.join('')}\n | ${dots.join('')}${mark}`;
  return `ERROR: <input>:${before.length}:${column + 1}: ${message}${picture}`;
}

/** Thrown by an evaluation that fails. */
export class EvaluationError extends Error {}

/** Thrown by an evaluation that exceeds its cost limit. */
export class CostLimitError extends EvaluationError {
  constructor() {
    super('operation cancelled: actual cost limit exceeded');
  }
}
