import { bool, CliError, type CommandSpec, defineCommand, string, UsageError } from '@wherry/command-line';
import { lockAndRepair } from '../../checks/files/repair-files.ts';
import { withPlainErrors } from '../../checks/host-checks.ts';
import { requireHost } from '../../host/host.ts';
import { clusterPaths } from '../../host/paths.ts';
import { requireRoot } from '../../host/requirements.ts';
import { recover, replaceMember } from '../../life-cycle/restore/recover.ts';
import { homeFlag } from '../flags.ts';
import { confirm } from '../output.ts';
import { restoredStoreAdvice } from '../volume/volume-advice.ts';

export const recoverCommand: CommandSpec = defineCommand({
  name: 'recover',
  summary: 'Make this control plane a cluster again after the loss of the others, or copy the store from one of them',
  usage: '[flags]',
  description: `Make this host the only control plane of its cluster, after the store has lost its majority for good. The cluster gets
the newest data that this host has. The command refuses while a majority answers, and asks whether the others are gone.
If they return, they are rejected.

With --from, replace the store of this host by a copy from a control plane that works. Use it if the store of this host
is lost or damaged, or after "wherry recover" or "wherry restore --in-place" on another host.

Pods keep running. The old store is kept, and the command prints its path.`,
  examples: `# Two of three control planes are destroyed. On the third:
wherry recover

# The data disk of this control plane is new, and 10.0.0.2 is another control plane
wherry recover --from=10.0.0.2`,
  flags: {
    yes: bool('Confirm that the other control planes are gone for good, without a prompt', false, { short: 'y' }),
    from: string('IP address of a working control plane, whose store this host joins as a new member'),
    ...homeFlag,
  },
  run: async ({ flags, args, changed, io, out }) => {
    if (args.length > 0) throw new UsageError(`unexpected argument ${JSON.stringify(args[0])}`);
    requireRoot('wherry recover');
    const home = flags.home || undefined;
    const paths = clusterPaths(home);
    const ask = async (question: string): Promise<void> => {
      if (!flags.yes) await confirm(io, 'recover', question, 'use --yes if the other control planes are gone for good');
    };
    await withPlainErrors(async () => {
      const host = requireHost(paths);
      if (host.role === 'worker') throw new CliError('this host is a worker; run the command on a control plane');
      await lockAndRepair(paths);
      if (changed('from')) return out(await replaceMember(paths, host, flags.from));
      out(await recover(paths, host, { home, confirm: ask }));
      out(await restoredStoreAdvice(paths));
    });
  },
});
