import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Block } from '../harness/pages/markdown.ts';

/** Paths in the repository that commands and prose contain. */
const repositoryPath = /^\.?\/?((?:apps|docs|deploy|packages|scripts|test)\/[\w./-]*\w)/;
/** Flags that may come before the command, with their value as a separate word. */
const valueFlags = new Set(['--kubeconfig', '--context', '--namespace', '-n']);
const programs = new Set(['wherry', 'kubectl']);

/** Returns the flags of a command, such as ['rollout', 'status'], or undefined if the command does not exist. */
export type FlagsOf = (words: readonly string[]) => Promise<{ flags: ReadonlySet<string>; words: number } | undefined>;

/** Returns the errors in a block of commands that can be found without running it. */
export async function lintBlock(block: Block, root: string, flagsOf: FlagsOf): Promise<string[]> {
  const problems: string[] = [];
  const syntax = syntaxError(block.text);
  if (syntax !== undefined) problems.push(syntax);
  for (const words of commandsOf(block.text)) {
    for (const word of words) {
      const path = repositoryPath.exec(word.replace(/^[^=]*=/, ''))?.[1];
      if (path !== undefined && !existsSync(join(root, path))) problems.push(`${path} does not exist`);
    }
    const [program = '', ...rest] = words;
    if (programs.has(program.split('/').at(-1) ?? '')) problems.push(...(await unknownFlags(rest, flagsOf)));
  }
  return problems;
}

async function unknownFlags(args: readonly string[], flagsOf: FlagsOf): Promise<string[]> {
  const ours = args.includes('--') ? args.slice(0, args.indexOf('--')) : args;
  const operands = ours.filter((word, at) => !word.startsWith('-') && !valueFlags.has(ours[at - 1] ?? ''));
  const command = await flagsOf(operands);
  if (command === undefined) return [`there is no command: ${operands.slice(0, 2).join(' ')}`];
  const given = ours.filter((word) => /^--?[a-zA-Z]/.test(word)).map((word) => word.replace(/=.*/, ''));
  const name = operands.slice(0, command.words).join(' ');
  return given
    .filter((flag) => !command.flags.has(flag) && !command.flags.has(flag.slice(0, 2)))
    .map((flag) => `${name} has no flag ${flag}`);
}

function syntaxError(text: string): string | undefined {
  try {
    execFileSync('bash', ['-n'], { input: text, stdio: ['pipe', 'ignore', 'pipe'] });
    return undefined;
  } catch (error) {
    return (error as { stderr: Buffer }).stderr.toString().trim();
  }
}

/**
 * Splits a script into simple commands and their words. It only knows the shell syntax that documents use. Quoted words
 * keep their spaces, and commands in $( ) are returned separately.
 */
export function commandsOf(text: string): string[][] {
  const commands: string[][] = [];
  let words: string[] = [];
  let word = '';
  let quoted = false;
  const endWord = (): void => {
    if (word !== '' || quoted) words.push(word);
    word = '';
    quoted = false;
  };
  const endCommand = (): void => {
    endWord();
    // Skip assignments and keywords before the name of the program.
    while (/^\w+=|^(if|then|else|do|while|until|!|\{|exec|sudo|time)$/.test(words[0] ?? '')) words.shift();
    if (words[0] === 'timeout') words.splice(0, 2);
    if (words.length > 0) commands.push(words);
    words = [];
  };
  const joined = withoutHereDocuments(text.replaceAll('\\\n', ' '));
  for (let at = 0; at < joined.length; at++) {
    const char = joined[at] as string;
    if (char === "'") {
      const end = positionOf("'", joined, at + 1);
      word += joined.slice(at + 1, end);
      quoted = true;
      at = end;
    } else if (char === '"') {
      const end = closingQuote(joined, at);
      const inside = joined.slice(at + 1, end);
      word += inside;
      quoted = true;
      for (const [, inner = ''] of inside.matchAll(/\$\(([^()]*)\)/g)) commands.push(...commandsOf(inner));
      at = end;
    } else if (char === '#' && word === '' && !quoted) {
      at = positionOf('\n', joined, at) - 1;
    } else if (char === '$' && joined[at + 1] === '(') {
      const end = positionOf(')', joined, at);
      commands.push(...commandsOf(joined.slice(at + 2, end)));
      word += joined.slice(at, end + 1);
      at = end;
    } else if (char === '\\') word += joined[++at] ?? '';
    else if (/[\n;|&()]/.test(char)) endCommand();
    else if (/\s/.test(char)) endWord();
    else word += char;
  }
  endCommand();
  return commands;
}

/** Returns the length of the text if it does not contain the character, so that a search ends there. */
function positionOf(char: string, text: string, from: number): number {
  const found = text.indexOf(char, from);
  return found < 0 ? text.length : found;
}

function closingQuote(text: string, at: number): number {
  let end = at + 1;
  while (end < text.length && text[end] !== '"') end += text[end] === '\\' ? 2 : 1;
  return end;
}

function withoutHereDocuments(text: string): string {
  return text.replaceAll(/<<-?\s*'?(\w+)'?([^\n]*)\n[^]*?\n\s*\1(?=\n|$)/g, '$2');
}
