import { bool, type CommandSpec, string } from '@wherry/command-line';
import { lockAndRepair } from '../../checks/files/repair-files.ts';
import { requireHost } from '../../host/host.ts';
import { clusterPaths } from '../../host/paths.ts';
import { recover, replaceMember } from '../../life-cycle/restore/recover.ts';
import { homeFlag, noArguments } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';
import { confirm } from '../output.ts';
import { restoredStoreAdvice } from '../volume/volume-advice.ts';

export const recoverCommand: CommandSpec = defineClusterCommand({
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
  needs: ['control-plane', 'root'],
  checkArguments: noArguments,
  run: async ({ flags, changed, io, out }) => {
    const home = flags.home || undefined;
    const paths = clusterPaths(home);
    const ask = async (question: string): Promise<void> => {
      if (!flags.yes) await confirm(io, 'recover', question, 'use --yes if the other control planes are gone for good');
    };
    const host = requireHost(paths);
    await lockAndRepair(paths);
    if (changed('from')) return out(await replaceMember(paths, host, flags.from));
    out(await recover(paths, host, { home, confirm: ask }));
    out(await restoredStoreAdvice(paths));
  },
});
