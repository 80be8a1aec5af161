import { bool, type CommandSpec, string, UsageError } from '@wherry/command-line';
import { down, previewDown } from '../../life-cycle/remove/tear-down.ts';
import { rejectOtherTarget } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';
import { noteOnNamedClusters } from '../needs/refusals.ts';

export const downCommand: CommandSpec = defineClusterCommand({
  name: 'down',
  summary: 'Stop and remove the cluster that "wherry up" started',
  usage: '[flags]',
  description: `Stop the cluster that "wherry up" started, and remove its containers, network, kernel settings, certificates, API
objects and logs from this host.

Installed packages and the data of PersistentVolumes are kept. The command lists the directories with this data, and the
claims that they belong to.

With --name, only the cluster of this name is removed. Without it, all named clusters keep running.`,
  flags: {
    name: string('Name of the cluster, if "up" was run with --name'),
    home: string('Directory of the cluster, if "up" was run with --home'),
    'keep-data': bool(
      'Keep the certificates and all API objects, so that the next "wherry up" continues with this cluster',
    ),
    'delete-volumes': bool('Delete the data of PersistentVolumes as well'),
    'dry-run': bool('Only print what would be deleted and kept'),
  },
  needs: ['root'],
  checkArguments: (invocation) => {
    const { flags, changed } = invocation;
    rejectOtherTarget(invocation, 'to remove a named cluster, use --name');
    if (flags['keep-data'] && flags['delete-volumes'])
      throw new UsageError('--keep-data and --delete-volumes cannot be used together');
    if (changed('name') && flags.home !== '') throw new UsageError('--home and --name cannot be used together');
  },
  run: async (invocation) => {
    const { flags, argv, changed, out } = invocation;
    const { 'keep-data': keepData, 'delete-volumes': deleteVolumes } = flags;
    if (!changed('name')) {
      const options = { home: flags.home || undefined, keepData, deleteVolumes };
      const note = noteOnNamedClusters(flags.home, (name) => [...argv, '--name', name]);
      if (flags['dry-run']) out(previewDown(options));
      else await down(options);
      return out(note);
    }
    const { downNamed, previewDownNamed } = await import('../../life-cycle/named-clusters/down-named.ts');
    const run = flags['dry-run'] ? previewDownNamed : downNamed;
    out(await run({ name: flags.name, keepData, deleteVolumes }));
  },
});
