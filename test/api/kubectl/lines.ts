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
    if (head.startsWith('# ')) sections.push({ title: head.slice(2), files: {}, lines: [] });
    else if (head.startsWith('> ')) sections.at(-1)!.files[head.slice(2)] = input;
    else sections.at(-1)!.lines.push(...expand(head).map((text) => parseLine(text, input)));
  }
  return sections;
}

function expand(text: string): string[] {
  const [choice, inner] = /<([^<>]*\|[^<>]*)>/.exec(text) ?? [];
  return inner?.split('|').flatMap((one) => expand(text.replace(choice!, () => one))) ?? [text];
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
