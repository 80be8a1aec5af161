/** The indexes of the printed lines that the lines of a pattern match, or the first of those that matches none. */
type Match = { readonly matched: readonly number[] } | { readonly missing: string };

/**
 * Compares the output of commands with a pattern. In the pattern, `...` stands for any text within a line, or for any
 * number of lines if it is a line of its own. Several spaces equal one, because the width of columns varies.
 */
export function matchOutput(pattern: string, printed: string): Match {
  const have = linesOf(printed);
  // Each key is a number of printed lines that the pattern so far can consume. Its value has the lines matched on the way.
  let reached = new Map<number, readonly number[]>([[0, []]]);
  for (const line of linesOf(pattern)) {
    const next = new Map<number, readonly number[]>();
    const expression = expressionOf(line);
    for (const [at, matched] of reached) {
      if (line === '...') {
        for (let end = at; end <= have.length; end++) next.set(end, matched);
        // The keys ascend, so the first one has covered all others.
        break;
      }
      const candidate = have[at];
      if (candidate !== undefined && expression.test(candidate)) next.set(at + 1, [...matched, at]);
    }
    if (next.size === 0) return { missing: line };
    reached = next;
  }
  const matched = reached.get(have.length);
  return matched === undefined ? { missing: '(end of output)' } : { matched };
}

/** Returns the first line of the pattern that was not printed, or undefined if the output matches. */
export function missingLine(pattern: string, printed: string): string | undefined {
  const match = matchOutput(pattern, printed);
  return 'missing' in match ? match.missing : undefined;
}

function linesOf(text: string): string[] {
  const lines = text.split('\n').map((line) => line.trim().replaceAll(/\s+/g, ' '));
  while (lines.at(-1) === '') lines.pop();
  return lines;
}

function expressionOf(line: string): RegExp {
  const parts = line.split(/\.{3}(?!\.)/).map((part) => part.replaceAll(/[.*+?^${}()|[\]\\]/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`);
}
