import { bool, type CommandSpec, defineCommand, string, UsageError } from '@wherry/command-line';
import { withPlainErrors } from '../../checks/host-checks.ts';
import { down, previewDown } from '../../life-cycle/remove/tear-down.ts';

export const downCommand: CommandSpec = defineCommand({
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
  run: async ({ flags, args, changed, out }) => {
    // `wherry down dev` must not remove the cluster without a name.
    if (args.length > 0)
      throw new UsageError(`unexpected argument ${JSON.stringify(args[0])}; to remove a named cluster, use --name`);
    const { 'keep-data': keepData, 'delete-volumes': deleteVolumes } = flags;
    if (keepData && deleteVolumes) throw new UsageError('--keep-data and --delete-volumes cannot be used together');
    if (!changed('name')) {
      const options = { home: flags.home || undefined, keepData, deleteVolumes };
      return flags['dry-run'] ? out(previewDown(options)) : down(options);
    }
    if (flags.home !== '') throw new UsageError('--home and --name cannot be used together');
    const { downNamed, previewDownNamed } = await import('../../life-cycle/named-clusters/down-named.ts');
    const run = flags['dry-run'] ? previewDownNamed : downNamed;
    out(await withPlainErrors(async () => run({ name: flags.name, keepData, deleteVolumes })));
  },
});
