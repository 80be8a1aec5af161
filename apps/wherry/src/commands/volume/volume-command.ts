import type { CommandSpec } from '@wherry/command-line';
import { volumeListCommand } from './list-command.ts';

export const volumeCommand: CommandSpec = {
  name: 'volume',
  summary: 'Manage the data of persistent volumes',
  usage: 'SUBCOMMAND',
  flags: {},
  subcommands: [volumeListCommand],
};
