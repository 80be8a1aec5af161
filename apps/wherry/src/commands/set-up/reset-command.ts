import { bool, type CommandSpec, type Io, string } from '@wherry/command-line';
import { clusterPaths } from '../../host/paths.ts';
import { previewReset, reset } from '../../life-cycle/remove/reset.ts';
import { givenRuntime, runtimeFlags, rejectOtherTarget } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';
import { noteOnNamedClusters } from '../needs/refusals.ts';
import { confirm } from '../output.ts';

export const resetCommand: CommandSpec = defineClusterCommand({
  name: 'reset',
  summary: 'Remove this host from its cluster, and undo all changes that init or join made to it',
  usage: '[flags]',
  description: `Remove this host from its cluster, and undo all changes that "wherry init" or "wherry join" made to it.

A control plane first removes its member from the store. Then the daemons, containers, pod network, network rules,
kernel settings, certificates and files are removed. The data of PersistentVolumes is kept; the command lists the
directories with this data, and the claims that they belong to.

If no majority of the store answers, a control plane leaves a backup, or else its store and keys, and prints the path.

--container-runtime is only used if the record of this host is missing or damaged.

The Node object stays in the cluster. Delete it with "kubectl delete node NAME".`,
  flags: {
    force: bool('Reset the host without prompting for confirmation', false, { short: 'f' }),
    yes: bool('Do not ask for confirmation (same as --force)', false, { short: 'y' }),
    'delete-volumes': bool('Delete the data of PersistentVolumes as well'),
    'dry-run': bool('Only print what would be deleted and kept'),
    ...runtimeFlags,
    home: string('Directory of the cluster, if "init" or "join" was run with --home'),
  },
  needs: ['root'],
  checkArguments: (invocation) => rejectOtherTarget(invocation, 'the command resets the host on which it runs'),
  run: async ({ flags, io, out }) => {
    const paths = clusterPaths(flags.home || undefined);
    const options = {
      paths,
      customHome: flags.home !== '',
      runtimeEndpoint: givenRuntime(flags),
      deleteVolumes: flags['delete-volumes'],
    };
    const dryRun = flags['dry-run'] ? ['--dry-run'] : [];
    const note = noteOnNamedClusters(flags.home, (name) => ['down', '--name', name, ...dryRun]);
    if (flags['dry-run']) return out(previewReset(options) + note);
    if (!flags.force && !flags.yes) await confirmReset(io, paths.home, options.deleteVolumes);
    await reset(options);
    out(note);
  },
});

function confirmReset(io: Io, home: string, deleteVolumes: boolean): Promise<void> {
  const volumes = `${deleteVolumes ? 'deletes' : 'keeps'} the data of its PersistentVolumes`;
  const question = `This removes Wherry from this host (${home}) and ${volumes}. Continue?`;
  return confirm(io, 'reset', question, 'use --force to reset this host');
}
