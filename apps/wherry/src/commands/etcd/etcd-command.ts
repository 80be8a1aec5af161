import { CliError, type CommandSpec } from '@wherry/command-line';
import { apiRemedy } from '../../host/kubeconfigs/api-problem.ts';
import { StoreUnavailableError } from '../../store/etcd-client.ts';
import { alarmCommand, compactCommand, defragCommand, moveLeaderCommand, etcdStatusCommand } from './maintenance.ts';
import { memberCommand } from './members.ts';
import { rewriteCommand } from './rewrite.ts';
import { snapshotCommand } from './snapshot.ts';

export const etcdCommand: CommandSpec = {
  name: 'etcd',
  summary: 'Manage the data store of the cluster (etcd): members, backups and alarms',
  usage: 'SUBCOMMAND',
  description: `Manage the store in which the apiservers keep all API objects. Each apiserver runs one member of the store.

The commands use the store's etcd v3 API, by default with the client certificate pki/etcd/healthcheck-client.crt of this
host.`,
  flags: {},
  subcommands: [
    etcdStatusCommand,
    memberCommand,
    snapshotCommand,
    moveLeaderCommand,
    compactCommand,
    defragCommand,
    alarmCommand,
    rewriteCommand,
  ].map(withRemedy),
};

/** Adds the next step to the error of a command that finds no working store. */
function withRemedy(command: CommandSpec): CommandSpec {
  if (command.subcommands !== undefined) return { ...command, subcommands: command.subcommands.map(withRemedy) };
  return {
    ...command,
    run: async (invocation) => {
      try {
        await command.run?.(invocation);
      } catch (error) {
        throw error instanceof StoreUnavailableError ? new CliError(`${error.message}; ${apiRemedy}`) : error;
      }
    },
  };
}
