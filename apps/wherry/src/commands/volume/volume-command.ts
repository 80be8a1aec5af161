import type { CommandSpec } from '@wherry/command-line';
import { volumeListCommand } from './list-command.ts';
import { volumeMoveCommand, volumeRestoreCommand } from './move-commands.ts';
import { volumePruneCommand } from './prune-command.ts';

export const volumeCommand: CommandSpec = {
  name: 'volume',
  summary: 'Manage the data of persistent volumes',
  usage: 'SUBCOMMAND',
  flags: {},
  subcommands: [volumeListCommand, volumeMoveCommand, volumePruneCommand, volumeRestoreCommand],
};
