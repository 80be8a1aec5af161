import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Block } from '../harness/pages/markdown.ts';
import { commandsOf, wordsOf } from './shell-syntax.ts';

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
  for (const word of wordsOf(block.text)) {
    const path = repositoryPath.exec(word.replace(/^[^=]*=/, ''))?.[1];
    if (path !== undefined && !existsSync(join(root, path))) problems.push(`${path} does not exist`);
  }
  for (const [program = '', ...rest] of commandsOf(block.text)) {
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

/** Asks bash, because readers run the commands with it. */
function syntaxError(text: string): string | undefined {
  try {
    execFileSync('bash', ['-n'], { input: text, stdio: ['pipe', 'ignore', 'pipe'] });
    return undefined;
  } catch (error) {
    return (error as { stderr: Buffer }).stderr.toString().trim();
  }
}
