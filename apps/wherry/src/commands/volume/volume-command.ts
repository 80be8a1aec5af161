import type { CommandSpec } from '@wherry/command-line';
import { volumeImportCommand } from './import.ts';
import { volumeListCommand } from './list.ts';
import { volumeMoveCommand, volumeRestoreCommand } from './move.ts';
import { volumePruneCommand } from './prune.ts';

export const volumeCommand: CommandSpec = {
  name: 'volume',
  summary: 'Manage the data of persistent volumes',
  usage: 'SUBCOMMAND',
  flags: {},
  subcommands: [volumeImportCommand, volumeListCommand, volumeMoveCommand, volumePruneCommand, volumeRestoreCommand],
};
