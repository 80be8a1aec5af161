import type { CommandSpec } from '@wherry/command-line';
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
  ],
};
