import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** README.md describes the format. */
export interface Section {
  readonly title: string;
  readonly files: Record<string, string>;
  readonly lines: Line[];
}

export interface Line {
  readonly text: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly input: string;
  /** Whether the texts on standard error may differ. */
  readonly hasOwnWording: boolean;
  /** Whether the order of the output's lines, and its empty fields, may differ. */
  readonly hasOwnLayout: boolean;
}

export function readSections(name: string): Section[] {
  const sections: Section[] = [];
  const file = readFileSync(join(import.meta.dirname, 'lines', name), 'utf8');
  for (const [, head = '', block = ''] of file.matchAll(/^(\S.*)\n((?: {2}\|.*\n)*)/gm)) {
    const input = block.replaceAll(/^ {2}\| ?/gm, '');
    if (head.startsWith('# ')) {
      sections.push({ title: head.slice(2), files: {}, lines: [] });
      continue;
    }
    const section = sections.at(-1);
    if (section === undefined) throw new Error(`${name} must begin with a title`);
    if (head.startsWith('> ')) section.files[head.slice(2)] = input;
    else section.lines.push(...expand(head).map((text) => parseLine(text, input)));
  }
  return sections;
}

/** Returns one line for each combination of choices, such as `get <pods|nodes>`. */
function expand(text: string): string[] {
  const choice = /<[^<>]*\|[^<>]*>/.exec(text)?.[0];
  if (choice === undefined) return [text];
  const alternatives = choice.slice(1, -1).split('|');
  return alternatives.flatMap((one) => expand(text.replace(choice, () => one)));
}

function parseLine(text: string, input: string): Line {
  const words = [...text.replace(/^[~%]/, '').matchAll(/(?:[^\s']+|'[^']*')+/g)].map(([word]) =>
    word.replaceAll("'", ''),
  );
  const first = words.findIndex((word) => !/^[A-Z_]+=/.test(word));
  const env = Object.fromEntries(words.slice(0, first).map((word) => word.split(/=(.*)/, 2))) as Line['env'];
  return {
    text,
    args: words.slice(first),
    env,
    input,
    hasOwnWording: text.startsWith('~'),
    hasOwnLayout: text.startsWith('%'),
  };
}
