import type { CommandSpec, Invocation } from '@wherry/command-line';
import { readValidate } from '../resources/write-options.ts';

/** Applies kubectl's rules for the flags that many commands have, to a command and its subcommands. */
export function withSharedFlagRules(command: CommandSpec): CommandSpec {
  const { run, subcommands } = command;
  return {
    ...command,
    ...(subcommands && { subcommands: subcommands.map(withSharedFlagRules) }),
    ...(run && { run: (invocation) => run({ ...invocation, flags: normalize(invocation) }) }),
  };
}

function normalize(invocation: Invocation): Invocation['flags'] {
  const flags = { ...invocation.flags };
  const { output, template, 'dry-run': dryRun } = flags;
  if (typeof flags['validate'] === 'string') readValidate(flags['validate']);
  if (template && !invocation.changed('output')) flags['output'] = 'go-template';
  else if (typeof output === 'string' && /^(json|k?yaml|name)$/i.test(output)) flags['output'] = output.toLowerCase();
  if (dryRun === 'unchanged' || dryRun === 'true' || dryRun === 'false') {
    const meant = dryRun === 'false' ? 'none' : 'client';
    const old = dryRun === 'unchanged' ? ' is deprecated' : `=${dryRun} is deprecated (boolean value)`;
    invocation.err(`Warning: --dry-run${old} and can be replaced with --dry-run=${meant}.\n`);
    flags['dry-run'] = meant;
  }
  return flags;
}
