import { buildInfo, describeBuild } from '@wherry/basics/build-info';
import { CliError, type CommandSpec, SilentExit, string, UsageError, withTypedName } from '@wherry/command-line';
import { clusterStatus, statusFromApi, statusProblems } from '../../checks/cluster/cluster-status.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import { mayReadHostFiles } from '../../host/find-clusters.ts';
import { clusterPaths } from '../../host/paths.ts';
import { noArguments } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';
import { asRoot } from '../needs/refusals.ts';
import { outputFlags } from '../output.ts';
import { formatClusterStatus } from './status-text.ts';

export const statusCommand: CommandSpec = defineClusterCommand({
  name: 'status',
  summary: 'Show the health of the cluster: daemons, apiservers, store members, leaders and nodes',
  usage: '[flags]',
  description: `Show the health of the cluster: the daemons of this host, the apiservers, the members of the store, the leaders of
the controller manager and scheduler, and the nodes. It also checks the certificates of this host, and tries the
cluster's DNS and the connections to the other nodes.

Components that do not respond within a few seconds are reported as a problem. The exit code is 1 if there is any
problem.

Without root, the command shows what the API knows. It needs a context of your kubeconfig that leads to this host.`,
  flags: { ...outputFlags, home: string('Directory of the cluster, if "up", "init" or "join" was run with --home') },
  // A script gets its JSON also on a host without a cluster.
  needs: ({ flags }) => (flags.output === 'json' ? ['host-files-or-context'] : ['host', 'host-files-or-context']),
  checkArguments: (invocation) => {
    noArguments(invocation);
    const { output } = invocation.flags;
    if (output !== '' && output !== 'json')
      throw new UsageError(`unable to match a printer suitable for the output format ${output}`);
  },
  run: async ({ flags, argv, session, commands, io, out, err }) => {
    const paths = clusterPaths(flags.home || undefined);
    const isComplete = mayReadHostFiles(paths);
    const status = isComplete
      ? await clusterStatus(paths, chooseDaemonManager(paths))
      : await statusFromApi((await session.settings()).config);
    const problems = statusProblems(status);
    const wherry = await buildInfo();
    if (flags.output === 'json') out(`${JSON.stringify({ wherry, ...status, troubles: problems }, null, 4)}\n`);
    else out(withTypedName(`Wherry ${describeBuild(wherry)}\n\n${formatClusterStatus(status)}`, commands, io));
    if (!isComplete)
      err(`\nRoot also sees the daemons, the store, the certificates and the backups of this host:\n${asRoot(argv)}\n`);
    if (status.apiservers.items === undefined && (status.services.items ?? []).length === 0)
      throw new CliError(
        `${status.apiservers.problem ?? 'no daemons are running on this host'}; run "wherry init" to create a cluster, or "wherry join" to join one`,
      );
    if (problems.length > 0) throw new SilentExit(1);
  },
});
