import type { CommandSpec } from '@wherry/command-line';
import { globalFlags } from '../../../packages/command-line/src/global-flags.ts';
import { kubectlCommands } from '@wherry/kubectl';
import { kubectl } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';

/** The flags of each command, such as `--output` and `-o`. The global ones belong to the command `options`. */
export type Tree = Map<string, Set<string>>;

export async function treeOfKubectl(path: readonly string[] = [], tree: Tree = new Map()): Promise<Tree> {
  const help = await ok(kubectl, [...path, '--help']);
  tree.set(path.join(' ') || 'options', flagsIn(path.length > 0 ? help : await ok(kubectl, ['options'])));
  for (const [, section] of help.matchAll(/^\w.*Commands.*:\n((?: {2}.*\n)+)/gm))
    for (const [name] of section!.matchAll(/(?<=^ {2})[\w-]+/gm)) await treeOfKubectl([...path, name], tree);
  return tree;
}

export async function treeOfWherry(): Promise<Tree> {
  const tree: Tree = new Map();
  const add = (path: string, { flags, subcommands = [] }: Pick<CommandSpec, 'flags' | 'subcommands'>): void => {
    const names = Object.entries(flags).flatMap(([name, { short }]) => [`--${name}`, ...(short ? [`-${short}`] : [])]);
    tree.set(path, new Set(names));
    for (const command of subcommands) add(`${path} ${command.name}`, command);
  };
  add('options', { flags: globalFlags });
  for (const entry of kubectlCommands) add(entry.name, await entry.load());
  return tree;
}

/** Returns the flags in kubectl's help, which has lines such as `    -o, --output='':`. */
function flagsIn(help: string): Set<string> {
  const lines = [...help.matchAll(/^ {4}(?:(-\w), )?(--[\w-]+)=/gm)];
  return new Set(lines.flatMap(([, short, long]) => [long, short]).filter((flag) => flag !== undefined));
}
