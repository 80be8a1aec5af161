import { type CommandSpec, type Flags, globalFlags } from '@wherry/command-line';
import { wherryCommands } from '../../apps/wherry/src/command-list.ts';
import type { FlagsOf } from './lint.ts';

/** Returns the flags of a `wherry` command. Those for objects are the flags of kubectl. */
export const flagsOf: FlagsOf = async (words) => {
  const entry = wherryCommands.find(({ name }) => name === words[0]);
  if (entry === undefined) return undefined;
  let spec: CommandSpec = await entry.load();
  let count = 1;
  const flags = new Set(['--help', '-h']);
  for (;;) {
    for (const flag of namesOf({ ...globalFlags, ...spec.flags })) flags.add(flag);
    const word = words[count];
    const next = spec.subcommands?.find(
      ({ name, aliases }) => word !== undefined && (name === word || aliases?.includes(word)),
    );
    if (next === undefined) break;
    spec = next;
    count++;
  }
  // The word should be a subcommand, but does not exist.
  if (spec.run === undefined && words[count] !== undefined) return undefined;
  return { flags, words: count };
};

function namesOf(flags: Flags): string[] {
  return Object.entries(flags).flatMap(([name, { short }]) => [
    `--${name}`,
    ...(short === undefined ? [] : [`-${short}`]),
  ]);
}
