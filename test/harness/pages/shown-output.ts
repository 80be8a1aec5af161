/**
 * Compares the output of commands with that in a page. In the page, `...` stands for any text within a line, or for any
 * number of lines if it is a line of its own. Several spaces equal one, because the width of columns varies.
 * @returns undefined if they match, otherwise the first line of the page that was not printed
 */
export function missingLine(shown: string, printed: string): string | undefined {
  const want = linesOf(shown);
  const have = linesOf(printed);
  // `reached` contains the possible numbers of lines of `have` that the previous lines of `want` match.
  let reached = new Set([0]);
  for (const line of want) {
    const next = new Set<number>();
    if (line === '...') for (let at = Math.min(...reached); at <= have.length; at++) next.add(at);
    else {
      const pattern = patternOf(line);
      for (const at of reached) if (at < have.length && pattern.test(have[at] ?? '')) next.add(at + 1);
    }
    if (next.size === 0) return line;
    reached = next;
  }
  return reached.has(have.length) ? undefined : '(end of output)';
}

function linesOf(text: string): string[] {
  const lines = text.split('\n').map((line) => line.trim().replaceAll(/\s+/g, ' '));
  while (lines.at(-1) === '') lines.pop();
  return lines;
}

function patternOf(line: string): RegExp {
  const parts = line.split(/\.{3}(?!\.)/).map((part) => part.replaceAll(/[.*+?^${}()|[\]\\]/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`);
}
